package serve

import (
	"strings"
	"testing"
)

// TestJoinCommandOnWindows: each shell gets the variable and the arguments in its own syntax.
func TestJoinCommandOnWindows(t *testing.T) {
	got := strings.Join(windowsJoinNotes("s", []string{"--a=b,c", `--d='Tom'\''s key'`}), "\n")
	want := `In PowerShell: $env:PLACED_JOIN_SECRET='s'; placed '--a=b,c' '--d=Tom''s key'
In cmd: set "PLACED_JOIN_SECRET=s" && placed "--a=b,c" "--d=Tom's key"`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
