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

// resolveSpelling returns the user for a name, and whether the board knows them. It tries the exact spelling first, then the normalised one.
func (a *API) resolveSpelling(ctx context.Context, user board.UserID) (board.UserID, bool, error) {
	known, err := a.deps.Operations.KnownUser(ctx, user)
	normalised, invalid := names.Parse(string(user))
	if err != nil || known || invalid != nil || normalised == user {
		return user, known, err
	}
	known, err = a.deps.Operations.KnownUser(ctx, normalised)
	return normalised, known, err
}

// resolveUser resolves a name that an operator typed. It expands the short name of an anonymous user if that is unique. An unknown name is
// probably a typo: the error then wraps board.ErrRefused and suggests similar names.
func (a *API) resolveUser(ctx context.Context, user board.UserID) (board.UserID, error) {
	user, known, err := a.resolveSpelling(ctx, user)
	if err != nil || known {
		return user, err
	}
	prefix, short := anonymousPrefixOf(string(user))
	var candidates []board.UserID // anonymous users with this short name
	similar := similarNames{name: string(user), lookalikes: names.NewIndex(user), distance: map[board.UserID]int{}}
	if _, err = a.deps.Operations.FindUsers(ctx, func(other board.UserID) bool {
		if short && strings.HasPrefix(string(other), prefix) && !slices.Contains(candidates, other) {
			candidates = append(candidates, other)
		}
		similar.add(other)
		return len(candidates) >= suggestionsMax
	}, 1); err != nil {
		return user, err
	}
	if len(candidates) == 1 {
		return candidates[0], nil
	}
	if len(candidates) == 0 {
		candidates = similar.best()
	}
	if len(candidates) == 0 {
		return user, fmt.Errorf("%w: nobody called %q has placed anything or is here now; the name has to be exact", board.ErrRefused, user)
	}
	slices.Sort(candidates)
	quoted := make([]string, len(candidates))
	for i, other := range candidates {
		quoted[i] = fmt.Sprintf("%q", other)
	}
	return user, fmt.Errorf("%w: nobody called %q has placed anything or is here now; did you mean %s?", board.ErrRefused, user, strings.Join(quoted, " or "))
}

// similarNames collects the users whose names are most similar to name.
type similarNames struct {
	name       string
	lookalikes *names.Index         // finds lookalikes of name
	distance   map[board.UserID]int // spelling distance from name
}

// add records a user with a similar name. When there are many, it keeps only the closest.
func (l *similarNames) add(other board.UserID) {
	distance := spelling.Difference(l.name, string(other))
	if len(l.lookalikes.Like(other)) > 0 {
		distance = 0
	}
	if distance < 0 {
		return
	}
	l.distance[other] = distance
	if len(l.distance) > 10*suggestionsMax {
		best := l.best()
		maps.DeleteFunc(l.distance, func(name board.UserID, _ int) bool { return !slices.Contains(best, name) })
	}
}

func (l *similarNames) best() []board.UserID {
	users := slices.SortedFunc(maps.Keys(l.distance), func(a, b board.UserID) int {
		return cmp.Or(cmp.Compare(l.distance[a], l.distance[b]), cmp.Compare(a, b))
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

// banRequest is the body of POST /admin/v1/bans.
type banRequest struct {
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
	var body banRequest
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
	a.setBan(w, r, banRequest{User: auth.PathName(r, "user"), By: query.Get("by"), Why: query.Get("why")}, 0)
}

func (a *API) setBan(w http.ResponseWriter, r *http.Request, b banRequest, untilMs int64) {
	by, why, p := authorAndReason(r, b.By, b.Why)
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
		user, _, err = a.resolveSpelling(r.Context(), user)
	} else {
		user, err = a.resolveUser(r.Context(), user)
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
