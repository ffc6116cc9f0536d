package auth

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

var testKey = []byte("a-session-key-for-tests-of-32-by")

// TestTokenExpiry checks the expiry to the second.
func TestTokenExpiry(t *testing.T) {
	s := NewSigner(testKey, Open)
	at := time.Unix(2_000_000_000, 0)
	token := s.Seal(Identity{User: "ann", Anonymous: true, Expires: at})
	if got, err := s.open(token, at.Add(-time.Second)); got != (Identity{User: "ann", Anonymous: true, Expires: at}) || err != nil {
		t.Errorf("a second before: %+v %v", got, err)
	}
	if _, err := s.open(token, at); err != errTokenExpired {
		t.Errorf("at its end: %v, want %v", err, errTokenExpired)
	}
	long := board.UserID(strings.Repeat("ä", board.UserBytesMax/2))
	if got, err := s.open(s.Seal(Identity{User: long, Expires: at}), at.Add(-time.Hour)); got.User != long || err != nil {
		t.Errorf("the longest name: %+v %v", got, err)
	}
}

func FuzzToken(f *testing.F) {
	s := NewSigner(testKey, Open)
	at := time.Unix(2_000_000_000, 0)
	f.Add(s.Seal(Identity{User: "ann", Anonymous: true, Expires: at}))
	f.Add("")
	f.Fuzz(func(t *testing.T, token string) {
		if got, err := s.open(token, at.Add(-time.Hour)); err == nil && got != (Identity{User: "ann", Anonymous: true, Expires: at}) {
			t.Fatalf("a forged token was accepted as %+v", got)
		}
	})
}

func FuzzInviteCode(f *testing.F) {
	s := NewSigner(testKey, Invite)
	good := s.LinkCode("0123456789abcdef")
	f.Add(good)
	f.Add(strings.Repeat("A", linkCodeChars))
	f.Add(strings.Repeat("A", 8) + strings.Repeat("\n", linkCodeChars-8))
	f.Fuzz(func(t *testing.T, code string) {
		if id, ok := s.EntryOfLink(code); ok && (!strings.HasSuffix(code, good) || id != "0123456789abcdef") {
			t.Fatalf("a forged code was accepted as invite %s", id)
		}
	})
}

// TestReplacedSetIsBounded retires more identities than the set can hold.
func TestReplacedSetIsBounded(t *testing.T) {
	g := newReplacedSet()
	for i := range 3 * replacedMax {
		if !g.add(board.UserID(fmt.Sprint(i))) {
			t.Fatalf("identity %d was already in the set", i)
		}
		if len(g.recent)+len(g.older) > 2*replacedMax {
			t.Fatalf("%d are remembered", len(g.recent)+len(g.older))
		}
	}
	for i := 2 * replacedMax; i < 3*replacedMax; i++ {
		if !g.has(board.UserID(fmt.Sprint(i))) || g.add(board.UserID(fmt.Sprint(i))) {
			t.Fatalf("recent identity %d was evicted", i)
		}
	}
}

func TestStepCookiesExpireAndCannotBeSwapped(t *testing.T) {
	s, now := NewSigner(testKey, Accounts), time.Unix(2_000_000_000, 0)
	sealed := s.sealStep(stepAttempt, "secret", now.Add(stepTTL))
	if got := s.openStep(stepAttempt, sealed, now.Add(stepTTL-time.Second)); got != "secret" {
		t.Errorf("in time: %q, want secret", got)
	}
	if s.openStep(stepAttempt, sealed, now.Add(stepTTL)) != "" || s.openStep(stepAccount, sealed, now) != "" {
		t.Error("a cookie was accepted too late, or for another step")
	}
	for n := range len(sealed) {
		if got := s.openStep(stepAttempt, sealed[:n], now); got != "" {
			t.Errorf("cut to %d characters: %q", n, got)
		}
	}
}
