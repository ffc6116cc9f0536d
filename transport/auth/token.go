package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"time"

	"github.com/placed-board/placed/board"
)

// Signer makes and checks session tokens: base64url of version, flags, expiry (Unix seconds), 8 random bytes, the user's
// name, and the HMAC-SHA256 of a fixed text and all of these. The key never leaves the node.
type Signer struct {
	key    []byte
	domain string
	cookie string // name of the cookie that holds the tokens: another key or way to sign in has another
}

// NewSigner returns the signer of boards with one way to sign in: a token of another way is not good after a change, or somebody
// who chose a name in the open would be the guest of that name.
func NewSigner(key []byte, mode Mode) *Signer {
	domain := tokenDomain
	if mode != Open {
		domain += string(mode) + "\n"
	}
	s := &Signer{key: append([]byte(nil), key...), domain: domain}
	s.cookie = CookieName + "_" + hex.EncodeToString(s.mac([]byte("cookie"))[:4])
	return s
}

// pass is what a token says.
type pass struct {
	user      board.UserID
	anonymous bool
	expires   time.Time
}

const (
	tokenVersion     = 1
	tokenAnonymous   = 1 << 0
	tokenHeaderBytes = 1 + 1 + 8 + 8
	tokenMacBytes    = sha256.Size
	// tokenTextMax is the longest token in characters.
	tokenTextMax = (tokenHeaderBytes + board.UserBytesMax + tokenMacBytes + 2) / 3 * 4
	// tokenLife is how long a token is good for.
	tokenLife = 180 * 24 * time.Hour
	// tokenDomain keeps signatures of this kind apart from any other use of the key.
	tokenDomain = "placed session token v1\n"
)

// Errors of signer.open.
var (
	errTokenForged  = errors.New("auth: the token was not made here")
	errTokenExpired = errors.New("auth: the token has expired")
)

func (s *Signer) mac(payload []byte) []byte {
	h := hmac.New(sha256.New, s.key)
	h.Write([]byte(s.domain))
	h.Write(payload)
	return h.Sum(nil)
}

// Seal makes a token for the user that ends at expires.
func (s *Signer) Seal(user board.UserID, anonymous bool, expires time.Time) string {
	b := make([]byte, tokenHeaderBytes, tokenHeaderBytes+len(user)+tokenMacBytes)
	b[0] = tokenVersion
	if anonymous {
		b[1] = tokenAnonymous
	}
	binary.BigEndian.PutUint64(b[2:], uint64(expires.Unix()))
	rand.Read(b[10:18])
	b = append(b, user...)
	return base64.RawURLEncoding.EncodeToString(append(b, s.mac(b)...))
}

// open checks a token and returns whose it is.
func (s *Signer) open(token string, now time.Time) (pass, error) {
	if len(token) > tokenTextMax {
		return pass{}, errTokenForged
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(token)
	if err != nil || len(b) <= tokenHeaderBytes+tokenMacBytes {
		return pass{}, errTokenForged
	}
	payload, mac := b[:len(b)-tokenMacBytes], b[len(b)-tokenMacBytes:]
	if !hmac.Equal(mac, s.mac(payload)) || payload[0] != tokenVersion {
		return pass{}, errTokenForged
	}
	expires := int64(binary.BigEndian.Uint64(payload[2:]))
	if now.Unix() >= expires {
		return pass{}, errTokenExpired
	}
	user, err := board.ParseUserID(string(payload[tokenHeaderBytes:]))
	if err != nil {
		return pass{}, errTokenForged
	}
	return pass{user: user, anonymous: payload[1]&tokenAnonymous != 0, expires: time.Unix(expires, 0)}, nil
}

// CookieName returns the name of the cookie that holds this signer's tokens.
func (s *Signer) CookieName() string { return s.cookie }
