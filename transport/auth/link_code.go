package auth

import (
	"crypto/hmac"
	"encoding/base64"
	"encoding/hex"
	"strings"
)

// A personal link is the page's address, LinkMark, and a code. The code is the ID of an entry, signed with the session
// key. So the IDs in a list or a backup are not enough to make a link.
// The code is in the URL's fragment, which stays in the browser. Logs, proxies and link previews never see it.

const (
	// LinkMark precedes the code in a link.
	LinkMark = "#invite="

	entryIDBytes = 8
	linkMacBytes = 16
	// linkCodeChars is the length of a code in characters.
	linkCodeChars = (entryIDBytes + linkMacBytes) / 3 * 4
)

// LinkCode returns the code of an entry's link, or "" for a malformed ID.
func (s *Signer) LinkCode(entryID string) string { return s.signEntry(linkDomain, entryID) }

// signEntry returns a code that has the ID of an entry and its signature for one purpose, or "" for a malformed ID.
func (s *Signer) signEntry(domain, entryID string) string {
	id, err := hex.DecodeString(entryID)
	if err != nil || len(id) != entryIDBytes {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(append(id, s.mac(domain, id)[:linkMacBytes]...))
}

// EntryOfLink returns the ID of the entry with this code or link.
func (s *Signer) EntryOfLink(code string) (entryID string, ok bool) {
	if _, afterMark, isLink := strings.Cut(code, LinkMark); isLink {
		code = afterMark
	}
	return s.openEntry(linkDomain, code)
}

// openEntry returns the ID in a code that signEntry has made for the same purpose.
func (s *Signer) openEntry(domain, code string) (entryID string, ok bool) {
	if len(code) != linkCodeChars {
		return "", false
	}
	raw, err := base64.RawURLEncoding.Strict().DecodeString(code)
	// The decoder skips line ends, so a code of the right length may hold fewer bytes.
	if err != nil || len(raw) != entryIDBytes+linkMacBytes {
		return "", false
	}
	id, mac := raw[:entryIDBytes], raw[entryIDBytes:]
	if !hmac.Equal(mac, s.mac(domain, id)[:linkMacBytes]) {
		return "", false
	}
	return hex.EncodeToString(id), true
}
