package jwt

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/services/people/names"
)

func init() {
	// Tokens may call EdDSA by its name in RFC 9864, which this parser does not know.
	jwt.RegisterSigningMethod("Ed25519", func() jwt.SigningMethod { return jwt.SigningMethodEdDSA })
}

// JWT is the Verifier for a Config. It reloads the key file when that changes.
type JWT struct {
	cfg  Config
	keys func() []key
}

// NewJWT reads the keys. onReload gets the result of each later reload.
// After a failed one, the previous keys stay in use.
func NewJWT(cfg Config, onReload func(error)) (*JWT, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	v := &JWT{cfg: cfg}
	path := cmp.Or(cfg.KeyFile, cfg.JWKSFile)
	if path == "" {
		keys, err := cfg.loadKeys()
		v.keys = func() []key { return keys }
		return v, err
	}
	cached, err := reload.Open(cfg.loadKeys, onReload, path)
	if err != nil {
		return nil, err
	}
	v.keys = cached.Get
	return v, nil
}

// Verify implements Verifier.
func (v *JWT) Verify(token string, now time.Time) (Person, error) {
	if len(token) > TokenBytesMax {
		return Person{}, refuse(ReasonLong, "the token is longer than %d bytes", TokenBytesMax)
	}
	if strings.ContainsAny(token, "\r\n") { // base64 decoders skip these, so one token would have many spellings
		return Person{}, refuse(ReasonMalformed, "the token has line breaks")
	}
	parser := jwt.NewParser(
		jwt.WithValidMethods([]string{v.cfg.Algorithm}),
		jwt.WithIssuer(v.cfg.Issuer),
		jwt.WithAudience(v.cfg.Audience),
		jwt.WithExpirationRequired(),
		jwt.WithIssuedAt(),
		jwt.WithLeeway(v.cfg.Leeway),
		jwt.WithStrictDecoding(),
		jwt.WithTimeFunc(func() time.Time { return now }),
	)
	claims := jwt.MapClaims{}
	parsed, err := parser.ParseWithClaims(token, claims, v.keyFor)
	if err != nil {
		return Person{}, v.refusal(parsed, err)
	}
	name, refusal := v.name(claims)
	if refusal != nil {
		return Person{}, refusal
	}
	expires, err := claims.GetExpirationTime()
	if err != nil || expires == nil {
		return Person{}, refuse(ReasonClaims, "the token has no exp claim")
	}
	return Person{Name: name, Expires: expires.Add(v.cfg.Leeway)}, nil
}

// keyFor returns the keys that may have signed the token: the one that it names, or all.
// The parser has already checked the algorithm.
func (v *JWT) keyFor(t *jwt.Token) (any, error) {
	if _, critical := t.Header["crit"]; critical {
		return nil, errors.New("the token asks for extensions (crit)")
	}
	id, named := t.Header["kid"].(string)
	set := jwt.VerificationKeySet{}
	for _, k := range v.keys() {
		if !named || k.id == "" || k.id == id {
			set.Keys = append(set.Keys, k.value)
		}
	}
	if len(set.Keys) == 0 {
		return nil, fmt.Errorf("no key has the id %.50q", id)
	}
	return set, nil
}

// name returns the user's name from the configured claim.
func (v *JWT) name(claims jwt.MapClaims) (string, *Refusal) {
	name, ok := claims[v.cfg.Claim].(string)
	if !ok {
		return "", refuse(ReasonClaims, "the token has no text in its claim %s", v.cfg.Claim)
	}
	if _, err := names.Parse(name); err != nil {
		return "", refuse(ReasonUser, "the token's claim %s, %.100q, cannot be a name here: %v", v.cfg.Claim, name, err)
	}
	return name, nil
}

// refusal converts a parser error to a Refusal. parsed may be nil.
func (v *JWT) refusal(parsed *jwt.Token, err error) *Refusal {
	if parsed == nil || errors.Is(err, jwt.ErrTokenMalformed) {
		return refuse(ReasonMalformed, "the token is not a JWT")
	}
	algorithm, _ := parsed.Header["alg"].(string)
	if algorithm == "" || strings.EqualFold(algorithm, "none") {
		return refuse(ReasonUnsigned, "the token is not signed")
	}
	if !v.cfg.isAlgorithm(algorithm) {
		return refuse(ReasonAlgorithm, "the token is not signed with %s", v.cfg.Algorithm)
	}
	for _, c := range []struct {
		is     error
		reason Reason
		detail string
	}{
		{jwt.ErrTokenSignatureInvalid, ReasonForged, "the token was not signed by this board's identity provider"},
		{jwt.ErrTokenUnverifiable, ReasonForged, "the token was not signed by a key that is known here"},
		{jwt.ErrTokenRequiredClaimMissing, ReasonClaims, "the token lacks a claim: iss, aud and exp are needed"},
		{jwt.ErrTokenExpired, ReasonExpired, "the token has expired"},
		{jwt.ErrTokenNotValidYet, ReasonEarly, "the token is not valid yet"},
		{jwt.ErrTokenUsedBeforeIssued, ReasonEarly, "the token was issued in the future"},
		{jwt.ErrTokenInvalidIssuer, ReasonIssuer, "the token is from another issuer"},
		{jwt.ErrTokenInvalidAudience, ReasonAudience, "the token is meant for somebody else"},
	} {
		if errors.Is(err, c.is) {
			return refuse(c.reason, "%s", c.detail)
		}
	}
	return refuse(ReasonClaims, "a claim of the token has the wrong type")
}
