// Package idempotency identifies a change across the repeats of its request, so that a lost answer costs nothing.
//
// A client sends the same key with each repeat. The server turns the key into a request ID, which travels in the
// context. Whoever stores the change stores that ID in the same write. A repeat finds the ID, on any node and after a
// restart, and returns the stored result. So there is no separate record that a crash could leave out.
//
// The journals of people and groups keep the ID in an event's attempt (see Attempt). A job has it as its own ID.
//
// Begin with With.
package idempotency

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
)

// Header is the HTTP header that carries the key.
const Header = "Idempotency-Key"

// idBytes is the size of a request ID before it is written in hexadecimal. It equals the size of a job's ID.
const idBytes = 8

// separator stands between the request ID and the random part of an attempt.
const separator = "-"

type contextKey struct{}

// With returns a context that has the request ID for a key. Without a key, it returns ctx.
// scope names the caller and the route, so that nobody gets the result of another caller's request.
func With(ctx context.Context, key string, scope ...string) context.Context {
	if key == "" {
		return ctx
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", key, scope))
	return context.WithValue(ctx, contextKey{}, hex.EncodeToString(sum[:idBytes]))
}

// Part returns the context for one of several changes that a request may store.
func Part(ctx context.Context, name string) context.Context { return With(ctx, ID(ctx), name) }

// ID returns the request ID in 16 hexadecimal digits, or "" if the request has no key.
func ID(ctx context.Context) string {
	id, _ := ctx.Value(contextKey{}).(string)
	return id
}

// Attempt returns the text that identifies one attempt to append an event. id may be "".
// random must consist of letters and digits.
func Attempt(id, random string) string {
	if id == "" {
		return random
	}
	return id + separator + random
}

// OfAttempt returns the request ID in a result of Attempt, if it has one.
func OfAttempt(attempt string) (id string, ok bool) {
	id, _, ok = strings.Cut(attempt, separator)
	return id, ok
}
