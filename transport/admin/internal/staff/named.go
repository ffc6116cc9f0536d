package staff

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/naming"
)

// The board records users by ID, and the staff sees their current names. If the store fails, an ID stands in for a name.
// Routes accept an ID wherever they accept a name.

// ReplaceIDs replaces the IDs that visit passes to its Namer by names.
func ReplaceIDs(ctx context.Context, names naming.Directory, visit func(naming.Namer)) {
	_ = naming.Apply(ctx, names, visit)
}

// WithNames returns a value with names. replace is a method of naming.Namer.
func WithNames[T any](ctx context.Context, names naming.Directory, replace func(naming.Namer, *T), value T) T {
	return ListWithNames(ctx, names, replace, []T{value})[0]
}

// ListWithNames is WithNames for a list. It returns a copy, which is never nil.
func ListWithNames[T any](ctx context.Context, names naming.Directory, replace func(naming.Namer, *T), list []T) []T {
	list = append([]T{}, list...)
	ReplaceIDs(ctx, names, func(n naming.Namer) { naming.Each(list, func(value *T) { replace(n, value) }) })
	return list
}

// NameOf returns the short form of a user's name.
func NameOf(ctx context.Context, names naming.Directory, user board.UserID) board.UserID {
	return WithNames(ctx, names, naming.Namer.User, user)
}
