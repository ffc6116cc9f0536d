package auth

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"net/http"

	"github.com/placed-board/placed/board"
)

// A claim carries proofs by which its owner can get the name again without a token. The registry of names stores only their hashes.

// passwordRounds is the cost of hashing a password. It is low, because programs sign in by the hundred. What protects a stolen backup is
// the salt, which comes from the session key.
const passwordRounds = 10_000

// proofs returns a claim with the proofs that a request has for a user.
func (a *Authenticator) proofs(r *http.Request, current Identity, user board.UserID, password string) board.Claim {
	c := board.Claim{Password: a.hashPassword(user, password), Address: a.programAddress(r)}
	switch {
	case current.Anonymous:
		c.ID = a.claimID(current.User)
	case current.formerAnonymous != "" && current.formerAnonymous == user:
		c.ID = a.claimID(user)
	}
	return c
}

// finishClaim signs in an anonymous visitor who has chosen a name, but never got the answer. A new identity would lose both name and tiles.
func (a *Authenticator) finishClaim(r *http.Request, visitor Identity) (Identity, bool) {
	user := visitor.formerAnonymous
	if user == "" {
		return Identity{}, false
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	entry, err := a.deps.Registry.EntryOf(ctx, user, "")
	if err != nil {
		return Identity{}, false
	}
	who, err := a.claim(r, identityOf(entry), board.Claim{ID: a.claimID(user)})
	return who, err == nil
}

// claimID returns the ID of an anonymous visitor's claim, which is the same in each retry.
func (a *Authenticator) claimID(anonymous board.UserID) string {
	return hex.EncodeToString(a.signer.derive("claim", string(anonymous))[:entryIDBytes])
}

// hashPassword returns the stored form of a password, or "" for none.
func (a *Authenticator) hashPassword(user board.UserID, password string) string {
	if password == "" {
		return ""
	}
	hash, err := pbkdf2.Key(sha256.New, password, a.signer.derive("password", string(user)), passwordRounds, sha256.Size)
	if err != nil {
		panic(err) // only invalid lengths of salt and hash fail
	}
	return hex.EncodeToString(hash)
}

// programAddress returns a keyed hash of the address that a program's request comes from. It returns "" for a browser, which always sends
// Origin here, and if an untrusted proxy hides the address.
func (a *Authenticator) programAddress(r *http.Request) string {
	peer := a.deps.Clients.Of(r)
	if r.Header.Get("Origin") != "" || !peer.Proxied() && r.Header.Get("X-Forwarded-For") != "" {
		return ""
	}
	const hashBytes = 16
	return hex.EncodeToString(a.signer.derive("address", peer.Prefix().String())[:hashBytes])
}

// isUnlimitedBot reports whether a request comes from a load test or a bot at an unlimited address.
// Such programs use free names without claiming them. This grants nothing, so it does no harm if a proxy makes a remote client look local.
func (a *Authenticator) isUnlimitedBot(r *http.Request) bool {
	return a.deps.Clients.Of(r).Unlimited && a.programAddress(r) != ""
}
