package textfile

import (
	"testing"

	"pgregory.net/rapid"
)

// When this fails, the shortcut in EscapeCell lets a formula through.
func TestEscapeCellAgreesWithItsPattern(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cells := rapid.StringOfN(rapid.RuneFrom([]rune("a';,=+-@\t\r＝＋－＠")), 0, 4, -1)
		for _, text := range rapid.SliceOfN(cells, 20, 20).Draw(t, "cells") {
			if got, want := EscapeCell(text), formula.ReplaceAllString(text, "${1}'${2}"); got != want {
				t.Fatalf("%q becomes %q, want %q", text, got, want)
			}
		}
	})
}
