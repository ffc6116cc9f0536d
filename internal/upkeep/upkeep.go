// Package upkeep marks the work that a node does by itself, such as finishing a removal or deleting what has expired.
//
// A restored board sends nothing to its backup until a person changes the board, because this may be a trial restore
// (ADR 0040). So each commit says whether it is only upkeep (store.Commit.Upkeep).
// Services learn that from the context.
package upkeep

import "context"

type key struct{}

// Mark returns a context whose writes are upkeep.
// Use it only for writes that a restored board would repeat or not miss.
func Mark(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Is reports whether the context comes from Mark.
func Is(ctx context.Context) bool { return ctx.Value(key{}) != nil }
