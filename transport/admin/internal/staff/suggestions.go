package staff

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/spelling"
	"github.com/placed-board/placed/services/people/names"
)

const (
	// suggestionsMax is how many names are suggested for an unknown one.
	suggestionsMax = 5
	// similarNamesMax is how many similar names a scan collects. Then it drops all but the closest suggestionsMax.
	similarNamesMax = 10 * suggestionsMax
)

// Guess takes a name that the board does not know. If it is the abbreviation of just one anonymous user, such as
// "anon xk67", Guess returns that user. Otherwise the error wraps board.ErrRefused, and suggests names.
func (f *UserFinder) Guess(ctx context.Context, name board.Name) (board.UserID, error) {
	similar := newSimilarNames(name)
	anonymous, err := f.scanUsers(ctx, name, similar)
	if err != nil {
		return "", err
	}
	if len(anonymous) == 1 {
		return anonymous[0].Short(), nil // converts it back to an ID
	}
	if len(anonymous) > 1 {
		return "", f.suggest(ctx, name, anonymous)
	}
	f.scanRegistry(ctx, name, similar)
	return "", f.suggest(ctx, name, similar.closest())
}

// scanUsers reads the IDs of the users that the board has seen, and offers them to similar.
// It returns the IDs of the anonymous users whose abbreviation is name.
func (f *UserFinder) scanUsers(ctx context.Context, name board.Name, similar *similarNames) ([]board.Name, error) {
	prefix, isAbbreviation := names.AnonymousPrefixOf(string(name))
	var anonymous []board.Name
	visit := func(user board.UserID) (enough bool) {
		id := board.Name(user)
		if isAbbreviation && strings.HasPrefix(string(id), prefix) && !slices.Contains(anonymous, id) {
			anonymous = append(anonymous, id)
		}
		if !f.Registry.Directory.IsErasedName(user, id) {
			similar.offer(id)
		}
		return len(anonymous) >= suggestionsMax
	}
	const matchesMax = 1 // FindUsers takes true for a match, so the scan ends when visit has enough
	_, err := f.Users.FindUsers(ctx, visit, matchesMax)
	return anonymous, err
}

// scanRegistry offers the names in the registry to similar, as far as it can read them within LookupTimeout.
func (f *UserFinder) scanRegistry(ctx context.Context, name board.Name, similar *similarNames) {
	ctx, cancel := context.WithTimeout(ctx, LookupTimeout)
	defer cancel()
	offer := func(entry *board.NameEntry) {
		if entry.User != "" { // an invite may have no user yet
			similar.offer(entry.FullName())
		}
	}
	lookalikes, _ := f.Registry.Directory.Like(ctx, name) // first, because the search may time out
	for i := range lookalikes {
		offer(&lookalikes[i])
	}

	// The search serves only to visit entries. None matches, so its page never fills.
	const firstPage, pageSize = "", 1
	visit := func(entry *board.NameEntry) (matches bool) {
		offer(entry)
		return false
	}
	_, _, _ = f.Registry.Directory.Search(ctx, visit, firstPage, pageSize)
}

// suggest returns the refusal of an unknown name, with the current names of the candidates.
func (f *UserFinder) suggest(ctx context.Context, name board.Name, candidates []board.Name) error {
	if len(candidates) == 0 {
		return fmt.Errorf("%w; the name has to be exact", nobodyCalled(name))
	}
	var quoted []string
	for _, candidate := range candidates {
		current := NameOf(ctx, f.Registry.Directory, candidate.Short()) // the user may have been renamed
		quoted = append(quoted, fmt.Sprintf("%q", current))
	}
	slices.Sort(quoted)
	quoted = slices.Compact(quoted)
	return fmt.Errorf("%w; did you mean %s?", nobodyCalled(name), strings.Join(quoted, " or "))
}

// similarNames collects the names that are most similar to a typed one.
type similarNames struct {
	typed      board.Name
	typedIndex *names.Index       // holds only the typed name; tells whether another looks like it
	distance   map[board.Name]int // of each collected name from typed
}

func newSimilarNames(typed board.Name) *similarNames {
	return &similarNames{typed: typed, typedIndex: names.NewIndex(typed), distance: map[board.Name]int{}}
}

// offer collects a name if it is similar.
func (s *similarNames) offer(other board.Name) {
	distance := spelling.Difference(string(s.typed), string(other))
	looksTheSame := len(s.typedIndex.Like(other)) > 0
	if looksTheSame {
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
