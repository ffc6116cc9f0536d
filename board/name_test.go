package board

import (
	"errors"
	"strings"
	"testing"
)

// A name has 48 characters in every script, and programs that expect 48 bytes get a readable beginning.
func TestLongNames(t *testing.T) {
	const thai = "สมชาย รักเรียนเก่งมาก"
	for text, short := range map[string]UserID{
		strings.Repeat("x", 48):             UserID(strings.Repeat("x", 48)),
		strings.Repeat("山", 48):             UserID(strings.Repeat("山", 16)),
		thai:                                "สมชาย รักเรียนเ",
		strings.Repeat("ก", 16) + "\u0e48":  UserID(strings.Repeat("ก", 15)), // the tone mark stays with its letter
		strings.Repeat("山", 15) + "\u3000山": UserID(strings.Repeat("山", 15)),
		"x" + strings.Repeat("\u0301", 40):  UserID("x" + strings.Repeat("\u0301", 23)),
	} {
		name, err := ParseName(text)
		if err != nil || name.Short() != short || (name.Long() == "") != (text == string(short)) {
			t.Errorf("%q: short %q, long %q, %v; want the short form %q", text, name.Short(), name.Long(), err, short)
		}
	}
	if _, err := ParseName(strings.Repeat("山", 50)); !errors.Is(err, ErrNameLong) || !strings.Contains(err.Error(), "remove 2") {
		t.Errorf("50 characters: %v", err)
	}
}
