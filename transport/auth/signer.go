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

// A domain precedes the signed bytes, so that a signature for one purpose is useless for another.
const (
	tokenDomain  = "placed session token v1\n"
	linkDomain   = "placed invite v1\n"
	passDomain   = "placed projector pass v1\n"
	deriveDomain = "placed derived v1\n"
)

// A token is base64url of these fields:
//
//	version   1 byte
//	flags     1 byte
//	expiry    8 bytes, in Unix seconds
//	extra     8 bytes, which the flags explain
//	user ID   the rest of the payload
//	MAC       an HMAC-SHA256 of the payload
const (
	versionOffset = 0
	flagsOffset   = 1
	expiryOffset  = 2
	extraOffset   = 10
	userOffset    = 18

	tokenVersion = 1
	macBytes     = sha256.Size
	// tokenCharsMax is the length of the longest token, in characters. Base64 has 4 for every 3 bytes, rounded up.
	tokenCharsMax = (userOffset + board.UserBytesMax + macBytes + 2) / 3 * 4
	// tokenTTL is how long a token is valid.
	tokenTTL = 180 * 24 * time.Hour
)

// The flags of a token. A reader ignores the flags that it does not know.
// A token with neither flagEntry nor flagArrival is name-only (Identity.nameOnly).
const (
	flagAnonymous = 1 << iota
	flagEntry     // extra is the ID of the user's entry
	flagArrival   // extra is the time of arrival in Unix milliseconds, and then the newcomer's wait in seconds
	flagByAddress // Identity.byAddress
	flagRoomCode  // Identity.gaveRoomCode
)

// waitBits is how many of the lowest bits of extra hold the newcomer's wait.
const waitBits = 20

// Errors of Signer.open.
var (
	errTokenForged  = errors.New("auth: the token was not made here")
	errTokenExpired = errors.New("auth: the token has expired")
)

// Signer holds the session key. It signs and checks tokens and links, and derives other secrets from the key.
type Signer struct {
	key        []byte
	domain     string // of tokens; it includes the sign-in mode
	cookieName string
}

// NewSigner returns the signer for one sign-in mode. Tokens of other modes are invalid.
// Otherwise somebody who chose a name on an open board would become the invited guest of that name.
func NewSigner(key []byte, mode Mode) *Signer {
	s := &Signer{key: bytes.Clone(key), domain: tokenDomain}
	if mode != Open {
		s.domain += string(mode) + "\n"
	}
	const suffixBytes = 4
	suffix := s.mac(s.domain, []byte("cookie"))[:suffixBytes]
	s.cookieName = CookieName + "_" + hex.EncodeToString(suffix)
	return s
}

// CookieName returns the name of the cookie that holds this signer's tokens.
func (s *Signer) CookieName() string { return s.cookieName }

func (s *Signer) mac(domain string, payload []byte) []byte {
	h := hmac.New(sha256.New, s.key)
	h.Write([]byte(domain))
	h.Write(payload)
	return h.Sum(nil)
}

// derive returns a secret of 32 bytes that all nodes agree on. Different purposes and values give unrelated secrets.
func (s *Signer) derive(purpose, value string) []byte {
	return s.mac(deriveDomain, []byte(purpose+"\n"+value))
}

// claimID returns the ID of the entry that an anonymous visitor gets by claiming a name. It is the same in each retry.
func (s *Signer) claimID(anonymous board.UserID) string {
	return hex.EncodeToString(s.derive("claim", string(anonymous))[:entryIDBytes])
}

// replacementID returns the ID of the entry that a player gets by replacing their link with a secret.
func (s *Signer) replacementID(secret string) string {
	return hex.EncodeToString(s.derive("replacement", secret)[:entryIDBytes])
}

// Seal makes the token of an identity. It holds no role, so a role can be removed at any time.
func (s *Signer) Seal(who Identity) string {
	payload := make([]byte, userOffset, userOffset+len(who.User)+macBytes)
	payload[versionOffset] = tokenVersion
	if who.Anonymous {
		payload[flagsOffset] = flagAnonymous
	}
	if who.byAddress {
		payload[flagsOffset] |= flagByAddress
	}
	if who.gaveRoomCode {
		payload[flagsOffset] |= flagRoomCode
	}
	binary.BigEndian.PutUint64(payload[expiryOffset:], uint64(who.Expires.Unix()))
	switch {
	case who.hasEntry():
		payload[flagsOffset] |= flagEntry
		entryID, _ := hex.DecodeString(who.entryID)
		copy(payload[extraOffset:], entryID)
	case who.sinceMs != 0:
		payload[flagsOffset] |= flagArrival
		waitSeconds := uint64(who.waitMs+999) / 1000
		binary.BigEndian.PutUint64(payload[extraOffset:], uint64(who.sinceMs)<<waitBits|waitSeconds)
	}
	payload = append(payload, who.User...)
	mac := s.mac(s.domain, payload)
	return base64.RawURLEncoding.EncodeToString(append(payload, mac...))
}

// open verifies a token and returns its identity.
func (s *Signer) open(token string, now time.Time) (Identity, error) {
	if len(token) > tokenCharsMax {
		return Identity{}, errTokenForged
	}
	raw, err := base64.RawURLEncoding.Strict().DecodeString(token)
	macOffset := len(raw) - macBytes
	if err != nil || macOffset <= userOffset {
		return Identity{}, errTokenForged
	}
	payload, mac := raw[:macOffset], raw[macOffset:]
	if !hmac.Equal(mac, s.mac(s.domain, payload)) || payload[versionOffset] != tokenVersion {
		return Identity{}, errTokenForged
	}
	expires := int64(binary.BigEndian.Uint64(payload[expiryOffset:]))
	if now.Unix() >= expires {
		return Identity{}, errTokenExpired
	}
	user, err := board.ParseUserID(string(payload[userOffset:]))
	if err != nil {
		return Identity{}, errTokenForged
	}

	flags := payload[flagsOffset]
	extra := payload[extraOffset:userOffset]
	who := Identity{User: user, Anonymous: flags&flagAnonymous != 0, Expires: time.Unix(expires, 0)}
	who.byAddress = flags&flagByAddress != 0
	who.gaveRoomCode = flags&flagRoomCode != 0
	switch {
	case flags&flagEntry != 0:
		who.entryID = hex.EncodeToString(extra)
	case flags&flagArrival != 0:
		arrival := binary.BigEndian.Uint64(extra)
		waitSeconds := arrival % (1 << waitBits)
		who.sinceMs = int64(arrival >> waitBits)
		who.waitMs = int64(waitSeconds) * 1000
	}
	return who, nil
}
