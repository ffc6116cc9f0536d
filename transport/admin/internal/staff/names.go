package staff

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/naming"
)

// The board records users by ID, but the staff sees their current names. If the store fails, an ID stands in for a
// name. That is safe, because routes accept an ID wherever they accept a name.

// ReplaceIDs replaces user IDs by names, in place. The function visit chooses them: it passes the address of each field
// with an ID to a method of the Namer, as in n.User(&ban.User).
func ReplaceIDs(ctx context.Context, names naming.Directory, visit func(naming.Namer)) {
	_ = naming.Apply(ctx, names, visit) // after an error, some IDs remain
}

// WithNames returns a value with names instead of user IDs.
// The function replace knows where a T has IDs. For a board.Job, for example, pass naming.Namer.Job.
func WithNames[T any](ctx context.Context, names naming.Directory, replace func(naming.Namer, *T), value T) T {
	ReplaceIDs(ctx, names, func(n naming.Namer) { replace(n, &value) })
	return value
}

// ListWithNames is WithNames for a list. It returns a copy, which is never nil.
func ListWithNames[T any](ctx context.Context, names naming.Directory, replace func(naming.Namer, *T), list []T) []T {
	named := append([]T{}, list...)
	ReplaceIDs(ctx, names, func(n naming.Namer) {
		for i := range named {
			replace(n, &named[i])
		}
	})
	return named
}

// NameOf returns a user's current name, cut to the length of an ID. It has the type of an ID, because answers show it
// in the ID's place.
func NameOf(ctx context.Context, names naming.Directory, user board.UserID) board.UserID {
	return WithNames(ctx, names, naming.Namer.User, user)
}
