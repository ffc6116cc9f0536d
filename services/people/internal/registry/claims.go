package registry

import (
	"crypto/subtle"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/rows"
)

// claimRetryMs is how long a claim can be retried after a lost response.
const claimRetryMs = 10 * 60 * 1000

// Proof says how a claim shows that it comes from the person who has an entry.
type Proof uint8

// The kinds of proof.
const (
	NoProof   Proof = iota
	BySecret        // a password, an account, or the ID of the claim that made the entry
	ByAddress       // a network address, which other people may share
)

// ProofOf returns how a claim shows that it comes from a person.
func (reg *Registry) ProofOf(c *board.Claim, p Person, nowMs int64) Proof {
	entry := reg.EntryOf(p)
	if entry == nil {
		return NoProof
	}
	password := reg.passwordHash(p, entry)
	if c.Password != "" && subtle.ConstantTimeCompare([]byte(password), []byte(c.Password)) == 1 {
		return BySecret
	}
	mayRetry := nowMs <= entry.UsedMs+claimRetryMs
	if p.Claim == nil { // an entry that DecideClaim has made has the claim's own ID
		if mayRetry && entry.ID == c.ID && !entry.HadRole {
			return BySecret
		}
		return NoProof
	}
	if reg.byUser[p.User] != nil { // after a role, a revocation or a new link, the row's other proofs no longer count
		return NoProof
	}
	switch {
	case c.Account != "" && p.Claim.Account == rows.AccountKey(c.Account).Key:
		return BySecret
	case mayRetry && entry.ID == rows.LinkID(c) && p.Claim.Name == board.Name(c.Name):
		return BySecret
	case c.Address != "" && p.Claim.Address == c.Address:
		return ByAddress
	}
	return NoProof
}

// passwordHash returns the hash of the password with which an entry was claimed, or "".
func (reg *Registry) passwordHash(p Person, entry *board.NameEntry) string {
	if p.Claim != nil && p.Claim.Link == entry.ID {
		return p.Claim.Password
	}
	return reg.passwordHashes[entry.ID]
}

// AlreadyNamedError returns the error for a user who claims a second name.
func AlreadyNamedError(name board.Name) error {
	return refused("you have already chosen the name %q", name)
}
