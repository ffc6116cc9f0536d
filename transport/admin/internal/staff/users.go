package staff

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/problem"
)

// Users finds the users that the board has seen.
type Users interface {
	// KnownUser reports whether the board has ever seen a user.
	KnownUser(ctx context.Context, user board.UserID) (bool, error)
	// FindUsers returns at most limit users that match.
	FindUsers(ctx context.Context, match func(board.UserID) bool, limit int) ([]board.UserID, error)
}

// UserFinder finds the user for a text that the staff has typed: a current name, a former name, or an ID.
// If the text stands for nobody, the error wraps board.ErrRefused.
type UserFinder struct {
	Registry *people.Service
	Users    Users
	// ConnectedElsewhere reports whether a user has a session on another node. It is optional.
	ConnectedElsewhere func(context.Context, board.UserID) bool
}

// Match is the result of looking up one name.
type Match struct {
	Name  board.Name
	User  board.UserID // "" if the name can belong to nobody, such as an erased one
	Known bool         // the board has seen the user, or the registry knows them
}

// Resolve returns a known user. It also accepts the abbreviation of an anonymous user, if that is unique.
// An unknown name is probably a typo, so the error suggests similar names.
func (f *UserFinder) Resolve(ctx context.Context, text string) (board.UserID, error) {
	match, err := f.lookUpTyped(ctx, text)
	if err != nil || match.Known {
		return match.User, err
	}
	if match.User != "" && f.ConnectedElsewhere != nil && f.ConnectedElsewhere(ctx, match.User) {
		return match.User, nil
	}
	return f.Guess(ctx, match.Name)
}

// ResolveEvenUnseen is Resolve, but it also accepts somebody whom the board has not seen yet.
func (f *UserFinder) ResolveEvenUnseen(ctx context.Context, text string) (board.UserID, error) {
	match, err := f.lookUpTyped(ctx, text)
	if err != nil || match.Known || match.User != "" {
		return match.User, err
	}
	return f.Guess(ctx, match.Name)
}

// lookUpTyped looks up a name as it was typed. If the board does not know that, it tries the normalised spelling,
// and then the one without full-width characters.
func (f *UserFinder) lookUpTyped(ctx context.Context, text string) (Match, error) {
	name, err := parseName(text)
	if err != nil {
		return Match{}, err
	}
	match, err := f.LookUp(ctx, name)
	if err != nil || match.Known {
		return match, err
	}
	if normalised, err := names.Parse(text); err == nil && normalised != name {
		match, err = f.LookUp(ctx, normalised)
		if err != nil || match.Known {
			return match, err
		}
	}
	if narrow := names.Narrow(match.Name); narrow != match.Name {
		other, err := f.LookUp(ctx, narrow)
		if err != nil || other.Known {
			return other, err
		}
	}
	return match, nil
}

// LookUp finds the user for exactly this name.
func (f *UserFinder) LookUp(ctx context.Context, name board.Name) (Match, error) {
	nobody := Match{Name: name}
	// Owner also names the user when it returns an error for a missing or revoked entry, so that error comes last.
	// If the registry has no user with this name, Owner takes the name for an ID.
	owner, ownerErr := f.Registry.Directory.Owner(ctx, name)
	if f.Registry.Directory.IsErasedName(owner.User, name) {
		return nobody, nil
	}
	hasEntry := owner.ID != ""
	hasOtherName := owner.User != "" && owner.FullName() != name
	if hasEntry || hasOtherName || f.Registry.Reports.HasReported(owner.User) { // a reporter may have no tile
		return Match{Name: name, User: owner.User, Known: true}, nil
	}
	if owner.User != "" {
		seen, err := f.Users.KnownUser(ctx, owner.User)
		namedByRegistry := owner.User != name.Short() // the name is not the user's ID
		return Match{Name: name, User: owner.User, Known: seen || namedByRegistry}, err
	}
	if errors.Is(ownerErr, board.ErrEntryUnknown) {
		return nobody, nil
	}
	return nobody, ownerErr
}

// ResolvePainter is Resolve for a text from a list of painters. It also accepts the ID of somebody who was erased a
// short while ago. Otherwise the erasure of one troll would make a whole rollback fail.
func (f *UserFinder) ResolvePainter(ctx context.Context, text string) (board.UserID, error) {
	if id := board.UserID(text); f.Registry.Erasures.RecentlyErased(id) {
		return id, nil
	}
	return f.Resolve(ctx, text)
}

// lookupsAtOnce is how many names ResolveExactPainters looks up in parallel. The others wait.
const lookupsAtOnce = 32

// ResolveExactPainters is ResolvePainter for many texts, which must be exact names or IDs. Its error is about the first
// bad one. It suggests no names, because that takes a scan of all users.
func (f *UserFinder) ResolveExactPainters(ctx context.Context, texts []string) ([]board.UserID, error) {
	users := make([]board.UserID, len(texts))
	errs := make([]error, len(texts))
	lookups, groupCtx := errgroup.WithContext(ctx)
	lookups.SetLimit(lookupsAtOnce)
	for i, text := range texts {
		if groupCtx.Err() != nil { // a lookup has failed, or the request has ended
			break
		}
		lookups.Go(func() error {
			// Use ctx, so that a failure cancels no running lookup. One of them may have an earlier bad name.
			users[i], errs[i] = f.resolveExactPainter(ctx, text)
			return errs[i]
		})
	}
	_ = lookups.Wait() // errs has all errors, in the order of the texts
	if firstErr := cmp.Or(errs...); firstErr != nil {
		return nil, firstErr
	}
	return users, ctx.Err()
}

func (f *UserFinder) resolveExactPainter(ctx context.Context, text string) (board.UserID, error) {
	if id := board.UserID(text); f.Registry.Erasures.RecentlyErased(id) {
		return id, nil
	}
	name, err := parseName(text)
	if err != nil {
		return "", err
	}
	match, err := f.LookUp(ctx, name)
	if err != nil {
		return "", err
	}
	if !match.Known {
		return "", fmt.Errorf("%w. Give the exact name or the ID", nobodyCalled(name))
	}
	return match.User, nil
}

// parseName parses the name of an existing user. The error is a problem.
func parseName(text string) (board.Name, error) {
	name, err := names.Existing(text)
	if err != nil {
		return "", problem.New(problem.UserName, fmt.Sprintf("%.60q: %v", text, err))
	}
	return name, nil
}

// nobodyCalled returns the refusal of an unknown name. The caller adds advice.
func nobodyCalled(name board.Name) error {
	return fmt.Errorf("%w: nobody called %q has placed anything or is here now", board.ErrRefused, name)
}
