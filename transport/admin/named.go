package admin

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/naming"
)

// The board records users by ID, and the staff sees their current names. If the store fails, an ID stands in for a name.
// Routes accept an ID wherever they accept a name.

// replaceIDs replaces the IDs that visit passes to its Namer by names.
func (a *API) replaceIDs(ctx context.Context, visit func(naming.Namer)) {
	_ = naming.Apply(ctx, a.deps.Registry, visit)
}

// withNames returns a value with names. replace is a method of naming.Namer.
func withNames[T any](ctx context.Context, a *API, replace func(naming.Namer, *T), value T) T {
	return listWithNames(ctx, a, replace, []T{value})[0]
}

// listWithNames is withNames for a list. It returns a copy, which is never nil.
func listWithNames[T any](ctx context.Context, a *API, replace func(naming.Namer, *T), list []T) []T {
	list = append([]T{}, list...)
	a.replaceIDs(ctx, func(n naming.Namer) { naming.Each(list, func(value *T) { replace(n, value) }) })
	return list
}

// nameOf returns the short form of a user's name.
func (a *API) nameOf(ctx context.Context, user board.UserID) board.UserID {
	return withNames(ctx, a, naming.Namer.User, user)
}

// settingsWithNames returns the newest settings with names. It does not wait long, because hosts need them while the store is down.
func (a *API) settingsWithNames(ctx context.Context) board.SettingsRecord {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	return withNames(ctx, a, naming.Namer.Settings, a.deps.Board.Settings())
}
