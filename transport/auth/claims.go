package auth

import (
	"context"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/limit"
)

const (
	// passwordRounds is the cost of hashing a password. It is low, because programs sign in by the hundred.
	// What protects a stolen backup is the salt, which comes from the session key.
	passwordRounds = 10_000
	// addressHashBytes is the length of the stored hash of a program's address.
	addressHashBytes = 16
)

// claims asks the registry to make users the owners of their names.
//
// A claim carries proofs, by which its owner can get the name again without a token: a password, a program's address,
// or the earlier token of an anonymous visitor. The registry stores only their hashes.
type claims struct {
	queryTimeout   time.Duration
	signer         *Signer
	registry       *people.Service
	registryErrors *RegistryErrors
	clients        *limit.Clients
}

func newClaims(cfg Config, deps Deps, signer *Signer, registryErrors *RegistryErrors) *claims {
	return &claims{
		queryTimeout:   cfg.QueryTimeout,
		signer:         signer,
		registry:       deps.Registry,
		registryErrors: registryErrors,
		clients:        deps.Clients,
	}
}

// submit records who as the owner of their name. claim needs to hold only the proofs; submit fills in the rest.
// If the name has an owner, the registry checks the proofs against that entry.
func (c *claims) submit(ctx context.Context, who Identity, claim board.Claim) (Identity, error) {
	ctx, cancel := context.WithTimeout(ctx, c.queryTimeout)
	defer cancel()
	claim.User = who.User
	claim.Name = board.UserID(who.Name)
	claim.SinceMs = who.sinceMs
	claim.WaitMs = who.waitMs
	entry, byAddress, err := c.registry.Names.ClaimWithProof(ctx, claim)
	if err != nil {
		return Identity{}, c.registryErrors.forSignIn(err)
	}
	owner := identityOfOwner(entry)
	owner.byAddress = byAddress
	return owner, nil
}

// proofs returns a claim with the proofs that a request has for a user. current is who the request comes from.
func (c *claims) proofs(r *http.Request, current Identity, user board.UserID, password string) board.Claim {
	var claim board.Claim
	if password != "" {
		claim.Password = c.hashPassword(user, password)
	}
	if c.isProgram(r) {
		claim.Address = c.hashAddress(r)
	}
	// An anonymous visitor's proof is the entry's ID, which derives from the user ID in their token.
	switch {
	case current.Anonymous:
		claim.ID = c.signer.claimID(current.User)
	case current.formerAnonymous != "" && current.formerAnonymous == user:
		claim.ID = c.signer.claimID(user)
	}
	return claim
}

// recoverLost returns the identity of an anonymous visitor who has claimed a name, but never got the answer.
// A new identity would cost them both their name and their tiles. refused is what Identify made of their old token.
func (c *claims) recoverLost(ctx context.Context, refused Identity) (Identity, bool) {
	user := refused.formerAnonymous
	if user == "" {
		return Identity{}, false
	}
	readCtx, cancel := context.WithTimeout(ctx, c.queryTimeout)
	defer cancel()
	entry, err := c.registry.Directory.EntryOf(readCtx, user, "")
	if err != nil {
		return Identity{}, false
	}
	who, err := c.submit(ctx, identityOfOwner(entry), board.Claim{ID: c.signer.claimID(user)})
	return who, err == nil
}

// isProgram reports whether a request comes from a program whose address this node knows.
// A browser always sends Origin with a POST.
func (c *claims) isProgram(r *http.Request) bool {
	isBrowser := r.Header.Get("Origin") != ""
	behindUntrustedProxy := !c.clients.Of(r).Proxied() && r.Header.Get("X-Forwarded-For") != ""
	return !isBrowser && !behindUntrustedProxy
}

// hashAddress returns the stored form of the address that a request comes from.
func (c *claims) hashAddress(r *http.Request) string {
	address := c.clients.Of(r).Prefix().String()
	return hex.EncodeToString(c.signer.derive("address", address)[:addressHashBytes])
}

// hashPassword returns the stored form of a password.
func (c *claims) hashPassword(user board.UserID, password string) string {
	salt := c.signer.derive("password", string(user))
	hash, err := pbkdf2.Key(sha256.New, password, salt, passwordRounds, sha256.Size)
	if err != nil {
		panic(err) // only invalid lengths of salt and hash fail
	}
	return hex.EncodeToString(hash)
}
