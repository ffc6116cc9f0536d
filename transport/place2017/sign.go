package place2017

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"time"

	"github.com/placed-board/placed/board"
)

// urlTTL is how long a signed websocket URL is valid.
const urlTTL = time.Hour

// Prefixes for domain separation of signatures.
const (
	modhashDomain     = "placed 2017 modhash v1\n" // for open sign-in
	modhashDomainAuth = "placed 2017 modhash v2\n" // for other modes; the mode is appended
	urlDomain         = "placed 2017 websocket v1\n"
)

// openAuth is the result of Host.Auth for open sign-in.
const openAuth = "open"

// modhashBytes is half the number of hexadecimal digits of a modhash; those of 2017 had 50 characters too.
const modhashBytes = 25

func (api *API) mac(domain string, payload []byte) []byte {
	h := hmac.New(sha256.New, api.cfg.Key)
	h.Write([]byte(domain))
	h.Write(payload)
	return h.Sum(nil)
}

// Modhash returns a user's CSRF token, which other sites cannot read.
// It is valid for only one sign-in mode, because with open sign-in somebody else may have used the name.
func (api *API) Modhash(user board.UserID) string {
	domain := modhashDomain
	if auth := api.deps.Host.Auth(); auth != openAuth {
		domain = modhashDomainAuth + auth + "\n"
	}
	return hex.EncodeToString(api.mac(domain, []byte(user))[:modhashBytes])
}

func (api *API) validModhash(user board.UserID, modhash string) bool {
	return hmac.Equal([]byte(api.Modhash(user)), []byte(modhash))
}

// signURL returns the parameter m of a websocket URL: the expiry in Unix seconds, and its signature.
func (api *API) signURL(now time.Time) string {
	ends := binary.BigEndian.AppendUint64(nil, uint64(now.Add(urlTTL).Unix()))
	return base64.RawURLEncoding.EncodeToString(append(ends, api.mac(urlDomain, ends)...))
}

// checkURL returns why m is invalid, or "".
func (api *API) checkURL(m string, now time.Time) string {
	b, err := base64.RawURLEncoding.Strict().DecodeString(m)
	if err != nil || len(b) != 8+sha256.Size || !hmac.Equal(b[8:], api.mac(urlDomain, b[:8])) {
		return reasonSignature
	}
	if now.Unix() >= int64(binary.BigEndian.Uint64(b)) {
		return reasonExpired
	}
	return ""
}
