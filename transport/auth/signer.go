package auth

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"time"

	"github.com/placed-board/placed/board"
)

// Signer makes and checks session tokens. A token is base64url of version, flags, expiry (Unix seconds), 8 bytes that the flags explain,
// the user's ID, and an HMAC-SHA256 of all these. Older nodes ignore the newer flags, so tokens work during a rolling upgrade.
type Signer struct {
	key    []byte
	domain string
	cookie string // the cookie's name, derived from the key and the sign-in mode
}

// NewSigner returns the signer for one sign-in mode. Tokens of other modes are invalid: otherwise somebody who chose a name on an open
// board would become the invited guest of that name.
func NewSigner(key []byte, mode Mode) *Signer {
	domain := tokenDomain
	if mode != Open {
		domain += string(mode) + "\n"
	}
	s := &Signer{key: bytes.Clone(key), domain: domain}
	s.cookie = CookieName + "_" + hex.EncodeToString(s.mac([]byte("cookie"))[:4])
	return s
}

// Flags of a token. One with neither flagEntry nor flagArrival is name-only (see Identity.nameOnly).
const (
	flagAnonymous = 1 << iota
	flagEntry     // the 8 bytes are the ID of the name's entry
	flagArrival   // the 8 bytes hold the time of arrival (high 44 bits, Unix milliseconds) and the newcomers' wait (low 20 bits, seconds)
)

const (
	tokenVersion     = 1
	tokenWaitBits    = 20
	tokenHeaderBytes = 1 + 1 + 8 + 8
	tokenMacBytes    = sha256.Size
	// tokenCharsMax is the longest token in characters.
	tokenCharsMax = (tokenHeaderBytes + board.UserBytesMax + tokenMacBytes + 2) / 3 * 4
	// tokenTTL is how long a token is valid.
	tokenTTL = 180 * 24 * time.Hour
	// tokenDomain keeps signatures of this kind apart from any other use of the key.
	tokenDomain = "placed session token v1\n"
)

// Errors of Signer.open.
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

// derive returns a secret that all nodes agree on. Different purposes and values give unrelated secrets.
func (s *Signer) derive(purpose, value string) []byte {
	h := hmac.New(sha256.New, s.key)
	h.Write([]byte("placed derived v1\n" + purpose + "\n" + value))
	return h.Sum(nil)
}

// Seal makes the token of an identity. It holds no role, so a role can be removed at any time.
func (s *Signer) Seal(who Identity) string {
	b := make([]byte, tokenHeaderBytes, tokenHeaderBytes+len(who.User)+tokenMacBytes)
	b[0] = tokenVersion
	if who.Anonymous {
		b[1] = flagAnonymous
	}
	binary.BigEndian.PutUint64(b[2:], uint64(who.Expires.Unix()))
	switch {
	case who.entry != "":
		b[1] |= flagEntry
		id, _ := hex.DecodeString(who.entry)
		copy(b[10:], id)
	case who.sinceMs != 0:
		b[1] |= flagArrival
		binary.BigEndian.PutUint64(b[10:], uint64(who.sinceMs)<<tokenWaitBits|uint64(who.waitMs+999)/1000)
	}
	b = append(b, who.User...)
	return base64.RawURLEncoding.EncodeToString(append(b, s.mac(b)...))
}

// open verifies a token and returns its identity.
func (s *Signer) open(token string, now time.Time) (Identity, error) {
	if len(token) > tokenCharsMax {
		return Identity{}, errTokenForged
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(token)
	if err != nil || len(b) <= tokenHeaderBytes+tokenMacBytes {
		return Identity{}, errTokenForged
	}
	payload, mac := b[:len(b)-tokenMacBytes], b[len(b)-tokenMacBytes:]
	if !hmac.Equal(mac, s.mac(payload)) || payload[0] != tokenVersion {
		return Identity{}, errTokenForged
	}
	expires := int64(binary.BigEndian.Uint64(payload[2:]))
	if now.Unix() >= expires {
		return Identity{}, errTokenExpired
	}
	user, err := board.ParseUserID(string(payload[tokenHeaderBytes:]))
	if err != nil {
		return Identity{}, errTokenForged
	}
	who := Identity{User: user, Anonymous: payload[1]&flagAnonymous != 0, Expires: time.Unix(expires, 0)}
	switch extra := payload[10:tokenHeaderBytes]; {
	case payload[1]&flagEntry != 0:
		who.entry = hex.EncodeToString(extra)
	case payload[1]&flagArrival != 0:
		n := binary.BigEndian.Uint64(extra)
		who.sinceMs, who.waitMs = int64(n>>tokenWaitBits), int64(n%(1<<tokenWaitBits))*1000
	}
	return who, nil
}

// CookieName returns the name of the cookie that holds this signer's tokens.
func (s *Signer) CookieName() string { return s.cookie }
