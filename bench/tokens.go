package main

import (
	"time"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/transport/auth"
)

// signedTokens returns the tokens of count anonymous users, who are numbered from first.
// The nodes that bench starts accept them without a sign-in.
func signedTokens(first, count int) []string {
	signer, expires := auth.NewSigner(target.SessionKey(), auth.Open), time.Now().Add(24*time.Hour)
	tokens := make([]string, count)
	for i := range tokens {
		tokens[i] = signer.Seal(auth.Identity{User: fill.User(first + i), Anonymous: true, Expires: expires})
	}
	return tokens
}
