// Package jwt verifies tokens (JWT, RFC 7519) that an external identity provider has signed. Begin with JWT.Verify.
//
// The node's configuration fixes the algorithm. A token that names another one is rejected, whatever its signature.
package jwt

import (
	"fmt"
	"time"
)

// Verifier verifies the tokens of an identity provider.
type Verifier interface {
	// Verify checks the token at the time now. It returns a *Refusal for an invalid token.
	Verify(token string, now time.Time) (Person, error)
}

// Person is the subject of a valid token.
type Person struct {
	Name    string    // as the token spells it; names.Parse accepts it
	Expires time.Time // when the token expires, including the leeway
}

// Reason is why a token was refused: a label for counters.
type Reason string

// The reasons.
const (
	ReasonLong      Reason = "too_long"  // longer than TokenBytesMax
	ReasonMalformed Reason = "malformed" // not a JWT at all
	ReasonUnsigned  Reason = "unsigned"  // alg is "none" or missing
	ReasonAlgorithm Reason = "algorithm" // alg is not the configured one
	ReasonForged    Reason = "forged"    // not signed by a key of the provider
	ReasonExpired   Reason = "expired"
	ReasonEarly     Reason = "not_yet"  // nbf or iat is in the future
	ReasonIssuer    Reason = "issuer"   // from another provider
	ReasonAudience  Reason = "audience" // meant for somebody else
	ReasonClaims    Reason = "claims"   // a claim is missing, or has another type
	ReasonUser      Reason = "user"     // the claim's text cannot be a name on the board
)

// Reasons lists every Reason.
var Reasons = []Reason{
	ReasonLong, ReasonMalformed, ReasonUnsigned, ReasonAlgorithm, ReasonForged, ReasonExpired, ReasonEarly,
	ReasonIssuer, ReasonAudience, ReasonClaims, ReasonUser,
}

// Refusal is the error for an invalid token. Its text is shown to users, and reveals only the name in the token.
type Refusal struct {
	Reason Reason
	Detail string
}

// Error returns the sentence for people.
func (r *Refusal) Error() string { return r.Detail }

func refuse(reason Reason, format string, a ...any) *Refusal {
	return &Refusal{Reason: reason, Detail: fmt.Sprintf(format, a...)}
}
