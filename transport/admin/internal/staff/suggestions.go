package staff

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/internal/spelling"
)

const (
	// suggestionsMax is how many names are suggested for an unknown one.
	suggestionsMax = 5
	// similarNamesMax is how many similar names a scan collects. Then it drops all but the closest suggestionsMax.
	similarNamesMax = 10 * suggestionsMax
)

// Guess takes a name that the board does not know. If it is the short name of just one anonymous user, such as
// "anon xk67", Guess returns that user. Otherwise the error wraps board.ErrRefused, and suggests names.
func (f *UserFinder) Guess(ctx context.Context, name board.Name) (board.UserID, error) {
	similar := newSimilarNames(name)
	anonymous, err := f.scanUsers(ctx, name, similar)
	if err != nil {
		return "", err
	}
	if len(anonymous) == 1 {
		return anonymous[0].Short(), nil
	}
	if len(anonymous) > 1 {
		return "", f.suggest(ctx, name, anonymous)
	}
	f.scanRegistry(ctx, name, similar)
	return "", f.suggest(ctx, name, similar.closest())
}

// scanUsers reads the IDs of the users that the board has seen, and offers them to similar.
// It returns the anonymous users who have name as their short name.
func (f *UserFinder) scanUsers(ctx context.Context, name board.Name, similar *similarNames) ([]board.Name, error) {
	prefix, isShortName := names.AnonymousPrefixOf(string(name))
	var anonymous []board.Name
	visit := func(user board.UserID) (enough bool) {
		id := board.Name(user)
		if isShortName && strings.HasPrefix(string(id), prefix) && !slices.Contains(anonymous, id) {
			anonymous = append(anonymous, id)
		}
		if !f.Registry.Directory.IsErasedName(user, id) {
			similar.offer(id)
		}
		return len(anonymous) >= suggestionsMax
	}
	_, err := f.Users.FindUsers(ctx, visit, 1) // with a limit of 1, the scan ends when visit returns true
	return anonymous, err
}

// scanRegistry offers the names in the registry to similar, as far as it can read them within LookupTimeout.
func (f *UserFinder) scanRegistry(ctx context.Context, name board.Name, similar *similarNames) {
	ctx, cancel := context.WithTimeout(ctx, LookupTimeout)
	defer cancel()
	visit := func(entry *board.NameEntry) (matches bool) {
		if entry.User != "" {
			similar.offer(entry.FullName())
		}
		return false // so the search reads all entries
	}
	lookalikes, _ := f.Registry.Directory.Like(ctx, name) // first, because the search may time out
	for i := range lookalikes {
		visit(&lookalikes[i])
	}
	_, _, _ = f.Registry.Directory.Search(ctx, visit, "", 1)
}

// suggest returns the refusal of an unknown name, with the current names of the candidates.
func (f *UserFinder) suggest(ctx context.Context, name board.Name, candidates []board.Name) error {
	if len(candidates) == 0 {
		return fmt.Errorf("%w; the name has to be exact", nobodyCalled(name))
	}
	var quoted []string
	for _, candidate := range candidates {
		current := NameOf(ctx, f.Registry.Directory, candidate.Short()) // an ID may be a former name
		quoted = append(quoted, fmt.Sprintf("%q", current))
	}
	slices.Sort(quoted)
	quoted = slices.Compact(quoted)
	return fmt.Errorf("%w; did you mean %s?", nobodyCalled(name), strings.Join(quoted, " or "))
}

// similarNames collects the names that are most similar to a typed one.
type similarNames struct {
	typed      board.Name
	lookalikes *names.Index       // holds only typed
	distance   map[board.Name]int // of each collected name from typed
}

func newSimilarNames(typed board.Name) *similarNames {
	return &similarNames{typed: typed, lookalikes: names.NewIndex(typed), distance: map[board.Name]int{}}
}

// offer collects a name if it is similar.
func (s *similarNames) offer(other board.Name) {
	distance := spelling.Difference(string(s.typed), string(other))
	if len(s.lookalikes.Like(other)) > 0 {
		distance = 0
	}
	if distance < 0 { // the names are unrelated
		return
	}
	s.distance[other] = distance
	if len(s.distance) > similarNamesMax {
		closest := s.closest()
		maps.DeleteFunc(s.distance, func(name board.Name, _ int) bool { return !slices.Contains(closest, name) })
	}
}

// closest returns at most suggestionsMax names, the most similar first.
func (s *similarNames) closest() []board.Name {
	sorted := slices.SortedFunc(maps.Keys(s.distance), func(a, b board.Name) int {
		return cmp.Or(cmp.Compare(s.distance[a], s.distance[b]), cmp.Compare(a, b))
	})
	return sorted[:min(len(sorted), suggestionsMax)]
}
