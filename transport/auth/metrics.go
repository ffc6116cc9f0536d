package auth

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/auth/jwt"
)

// Labels of placed_sign_ins_total.
const (
	signInAnonymous = "anonymous"
	signInNamed     = "named"
	signInToken     = "token" // a token of the identity provider became a cookie
	signInInvite    = "invite"
	signInAccount   = "account"
)

// Labels of placed_bad_tokens_total.
const (
	tokenForged    = "forged"    // not signed by us, or malformed
	tokenExpired   = "expired"   // correctly signed, but too old
	tokenReplaced  = "given_up"  // of an anonymous identity whose owner chose a name instead
	tokenRevoked   = "revoked"   // its name was revoked, has expired, or has another owner
	tokenBadID     = "id_token"  // an account provider's ID token that failed a check
	tokenUntrusted = "untrusted" // a user header that is repeated, or not from a trusted proxy
)

type metrics struct {
	signIns   map[string]prometheus.Counter // by kind
	badTokens map[string]prometheus.Counter // by reason
}

func newMetrics(set *counters.Set) *metrics {
	return &metrics{
		signIns: set.Vec("placed_sign_ins_total", "Identities handed out, by kind.",
			"kind", signInAnonymous, signInNamed, signInToken, signInInvite, signInAccount),
		badTokens: set.Vec("placed_bad_tokens_total", "Refused tokens, user headers and invites, by reason.",
			"reason", badTokenReasons()...),
	}
}

// badTokenReasons lists our own reasons and those of tokens of an identity provider.
func badTokenReasons() []string {
	reasons := []string{tokenForged, tokenExpired, tokenReplaced, tokenRevoked, tokenUntrusted, tokenBadID}
	for _, r := range jwt.Reasons {
		if !slices.Contains(reasons, string(r)) {
			reasons = append(reasons, string(r))
		}
	}
	return reasons
}
