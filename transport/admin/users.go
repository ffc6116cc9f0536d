package admin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/internal/spelling"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// suggestionsMax is how many similar names are suggested for an unknown user.
const suggestionsMax = 5

// shortPartChars is how many random characters of an anonymous name the page shows.
const shortPartChars = 4

// spelled returns the user for a name, and whether the board knows them. It tries the exact spelling first, then the normalised one.
func (a *API) spelled(ctx context.Context, user board.UserID) (board.UserID, bool, error) {
	known, err := a.deps.Operations.KnownUser(ctx, user)
	usual, invalid := names.Parse(string(user))
	if err != nil || known || invalid != nil || usual == user {
		return user, known, err
	}
	known, err = a.deps.Operations.KnownUser(ctx, usual)
	return usual, known, err
}

// knownUser resolves a name that an operator typed. It expands the short name of an anonymous user if that is unique. An unknown name is
// probably a typo: the error then wraps board.ErrRefused and suggests similar names.
func (a *API) knownUser(ctx context.Context, user board.UserID) (board.UserID, error) {
	user, known, err := a.spelled(ctx, user)
	if err != nil || known {
		return user, err
	}
	prefix, short := anonymousPrefixOf(string(user))
	var meant []board.UserID // anonymous users with this short name
	alike := likeNames{name: string(user), looks: names.NewIndex(user), unlike: map[board.UserID]int{}}
	if _, err = a.deps.Operations.FindUsers(ctx, func(other board.UserID) bool {
		if short && strings.HasPrefix(string(other), prefix) && !slices.Contains(meant, other) {
			meant = append(meant, other)
		}
		alike.add(other)
		return len(meant) >= suggestionsMax
	}, 1); err != nil {
		return user, err
	}
	if len(meant) == 1 {
		return meant[0], nil
	}
	if len(meant) == 0 {
		meant = alike.best()
	}
	if len(meant) == 0 {
		return user, fmt.Errorf("%w: nobody called %q has placed anything or is here now; the name has to be exact", board.ErrRefused, user)
	}
	slices.Sort(meant)
	quoted := make([]string, len(meant))
	for i, other := range meant {
		quoted[i] = fmt.Sprintf("%q", other)
	}
	return user, fmt.Errorf("%w: nobody called %q has placed anything or is here now; did you mean %s?", board.ErrRefused, user, strings.Join(quoted, " or "))
}

// likeNames collects the users whose names are most similar to name.
type likeNames struct {
	name   string
	looks  *names.Index         // finds lookalikes of name
	unlike map[board.UserID]int // spelling distance from name
}

// add records a user with a similar name. When there are many, it keeps only the closest.
func (l *likeNames) add(other board.UserID) {
	unlike := spelling.Difference(l.name, string(other))
	if len(l.looks.Like(other)) > 0 {
		unlike = 0
	}
	if unlike < 0 {
		return
	}
	l.unlike[other] = unlike
	if len(l.unlike) > 10*suggestionsMax {
		best := l.best()
		maps.DeleteFunc(l.unlike, func(name board.UserID, _ int) bool { return !slices.Contains(best, name) })
	}
}

func (l *likeNames) best() []board.UserID {
	users := slices.SortedFunc(maps.Keys(l.unlike), func(a, b board.UserID) int {
		return cmp.Or(cmp.Compare(l.unlike[a], l.unlike[b]), cmp.Compare(a, b))
	})
	return users[:min(len(users), suggestionsMax)]
}

// anonymousPrefixOf converts an anonymous user's short name to a prefix of the full name.
// It accepts "anon xk67", "anon-xk67", and translations such as "anonym xk67".
func anonymousPrefixOf(name string) (string, bool) {
	lower := strings.ToLower(name)
	part, ok := strings.CutPrefix(lower, names.AnonymousPrefix)
	if !ok {
		var word string
		word, part, ok = strings.Cut(lower, " ")
		ok = ok && (strings.HasPrefix(word, "anon") || strings.HasPrefix(word, "anón"))
	}
	return names.AnonymousPrefix + part, ok && len(part) >= shortPartChars
}

// ban is the body of POST /admin/v1/bans.
type ban struct {
	User    string `json:"user"`
	UntilMs *int64 `json:"until_ms"` // Unix milliseconds; none: for ever
	By      string `json:"by"`
	Why     string `json:"why"`    // the moderators' own note
	Reason  string `json:"reason"` // what the banned user reads
	Unseen  bool   `json:"unseen"` // allow a user that the board has never seen
}

func (a *API) getBans(w http.ResponseWriter, r *http.Request) {
	bans, err := a.deps.Operations.Bans(r.Context())
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	problem.WriteJSON(w, http.StatusOK, append([]board.Ban{}, bans...))
}

func (a *API) postBan(w http.ResponseWriter, r *http.Request) {
	var body ban
	if p := problem.ReadJSON(w, r, BodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	until := board.BannedForever
	if body.UntilMs != nil {
		until = *body.UntilMs
	}
	if until <= time.Now().UnixMilli() || until > board.BannedForever {
		a.problems.Write(w, problem.New(problem.BadRequest, "until_ms is not in the future; leave it out to ban for ever, delete the ban to lift it"))
		return
	}
	a.setBan(w, r, body, until)
}

// deleteBan takes who and why from the query, because a DELETE has no body.
func (a *API) deleteBan(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	a.setBan(w, r, ban{User: auth.PathName(r, "user"), By: query.Get("by"), Why: query.Get("why")}, 0)
}

func (a *API) setBan(w http.ResponseWriter, r *http.Request, b ban, untilMs int64) {
	by, why, p := whoAndWhy(r, b.By, b.Why)
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	if fault := TextFault(b.Reason); fault != "" {
		a.problems.Write(w, problem.New(problem.BadRequest, "reason: "+fault))
		return
	}
	ban := board.Ban{UntilMs: untilMs, By: board.UserID(by), Why: why, Reason: b.Reason}
	if err := ban.CheckTexts(); err != nil {
		a.problems.Write(w, problem.New(problem.BadRequest, err.Error()))
		return
	}
	user, err := names.Existing(b.User)
	if err != nil {
		a.problems.Write(w, problem.New(problem.UserName, err.Error()))
		return
	}
	if b.Unseen {
		user, _, err = a.spelled(r.Context(), user)
	} else {
		user, err = a.knownUser(r.Context(), user)
	}
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	if p := a.checkMayBan(r, user); p != nil {
		a.problems.Write(w, p)
		return
	}
	ban.User = user
	if err := a.deps.Operations.Ban(r.Context(), ban); err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	a.recordBan(r, ban)
	problem.WriteJSON(w, http.StatusOK, map[string]any{"user": user, "until_ms": untilMs})
}
