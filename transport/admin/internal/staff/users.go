package staff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/internal/spelling"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/problem"
)

// Users finds the users that the board has seen.
type Users interface {
	// KnownUser reports whether the board has ever seen a user.
	KnownUser(ctx context.Context, user board.UserID) (bool, error)
	// FindUsers returns at most limit users that match.
	FindUsers(ctx context.Context, match func(board.UserID) bool, limit int) ([]board.UserID, error)
}

// suggestionsMax is how many similar names are suggested for an unknown user.
const suggestionsMax = 5

// UserFinder finds the user for a name that the staff has typed.
type UserFinder struct {
	Registry   *people.Service
	Operations Users
}

// ResolveUser returns the user for a name that the staff has typed: a current or former name, or an ID. It expands the short name of an
// anonymous user if that is unique. An unknown name is probably a typo. Unless unseen is set, the error then wraps board.ErrRefused and
// suggests similar names.
func (a *UserFinder) ResolveUser(ctx context.Context, text string, unseen bool) (board.UserID, error) {
	name, err := names.Existing(text)
	if err != nil {
		return "", problem.New(problem.UserName, fmt.Sprintf("%.60q: %v", text, err))
	}
	user, known, err := a.UserCalled(ctx, name)
	if normalised, invalid := names.Parse(text); err == nil && !known && invalid == nil && normalised != name {
		name = normalised
		user, known, err = a.UserCalled(ctx, name)
	}
	if err != nil || known || unseen && user != "" {
		return user, err
	}
	return a.GuessUser(ctx, name)
}

// ResolveKnownUser is ResolveUser for requests that make no sense for somebody whom the board has not seen.
func (a *UserFinder) ResolveKnownUser(ctx context.Context, text string) (board.UserID, error) {
	return a.ResolveUser(ctx, text, false)
}

// ResolvePainter is for rollbacks and removals, whose users come from a list of painters. It calls resolve, unless the text is
// the ID of somebody who was erased a short while ago. Otherwise one troll's erasure would make the whole request fail.
func (a *UserFinder) ResolvePainter(ctx context.Context, text string, resolve func(context.Context, string) (board.UserID, error)) (board.UserID, error) {
	if id := board.UserID(text); a.Registry.RecentlyErased(id) {
		return id, nil
	}
	return resolve(ctx, text)
}

// UserCalled returns the user for exactly this name, and whether the board knows them. An erased name leads to nobody.
func (a *UserFinder) UserCalled(ctx context.Context, name board.Name) (user board.UserID, known bool, err error) {
	owner, err := a.Registry.Owner(ctx, name)
	switch {
	case a.Registry.IsErasedName(owner.User, name):
		return "", false, nil
	case owner.ID != "" || owner.User != "" && owner.FullName() != name || a.Registry.HasReported(owner.User):
		return owner.User, true, nil
	case owner.User != "":
		known, err = a.Operations.KnownUser(ctx, owner.User)
		return owner.User, known || owner.User != name.Short(), err
	case errors.Is(err, board.ErrEntryUnknown):
		return "", false, nil
	}
	return "", false, err
}

// GuessUser returns the one anonymous user with this short name, or else an error with suggestions.
func (a *UserFinder) GuessUser(ctx context.Context, name board.Name) (board.UserID, error) {
	prefix, short := names.AnonymousPrefixOf(string(name))
	var candidates []board.Name // anonymous users with this short name
	similar := similarNames{name: string(name), lookalikes: names.NewIndex(name), distance: map[board.Name]int{}}
	// FindUsers only scans here. With a limit of 1, returning true ends the scan.
	if _, err := a.Operations.FindUsers(ctx, func(user board.UserID) bool {
		if short && strings.HasPrefix(string(user), prefix) && !slices.Contains(candidates, board.Name(user)) {
			candidates = append(candidates, board.Name(user))
		}
		if !a.Registry.IsErasedName(user, board.Name(user)) {
			similar.add(board.Name(user))
		}
		return len(candidates) >= suggestionsMax
	}, 1); err != nil {
		return "", err
	}
	if len(candidates) == 1 {
		return candidates[0].Short(), nil
	}
	if len(candidates) == 0 {
		a.addOwnedNames(ctx, &similar)
		candidates = similar.best()
	}
	if len(candidates) == 0 {
		return "", fmt.Errorf("%w: nobody called %q has placed anything or is here now; the name has to be exact", board.ErrRefused, name)
	}
	var quoted []string
	for _, other := range candidates { // an ID may be a former name
		quoted = append(quoted, fmt.Sprintf("%q", NameOf(ctx, a.Registry, other.Short())))
	}
	quoted = slices.Compact(slices.Sorted(slices.Values(quoted)))
	return "", fmt.Errorf("%w: nobody called %q has placed anything or is here now; did you mean %s?", board.ErrRefused, name, strings.Join(quoted, " or "))
}

// addOwnedNames adds the names in the registry, as far as it can read them within LookupTimeout.
func (a *UserFinder) addOwnedNames(ctx context.Context, similar *similarNames) {
	ctx, cancel := context.WithTimeout(ctx, LookupTimeout)
	defer cancel()
	add := func(entry *board.NameEntry) bool {
		if entry.User != "" {
			similar.add(entry.FullName())
		}
		return false
	}
	alike, _ := a.Registry.Like(ctx, board.Name(similar.name))
	for i := range alike {
		add(&alike[i])
	}
	_, _, _ = a.Registry.Search(ctx, add, "", 1)
}

// similarNames collects the users whose names are most similar to name.
type similarNames struct {
	name       string
	lookalikes *names.Index       // finds lookalikes of name
	distance   map[board.Name]int // spelling distance from name
}

// add records a user with a similar name. When there are many, it keeps only the closest.
func (l *similarNames) add(other board.Name) {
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
		maps.DeleteFunc(l.distance, func(name board.Name, _ int) bool { return !slices.Contains(best, name) })
	}
}

func (l *similarNames) best() []board.Name {
	users := slices.SortedFunc(maps.Keys(l.distance), func(a, b board.Name) int {
		return cmp.Or(cmp.Compare(l.distance[a], l.distance[b]), cmp.Compare(a, b))
	})
	return users[:min(len(users), suggestionsMax)]
}
