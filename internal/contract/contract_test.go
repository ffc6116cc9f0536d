package contract

import (
	"slices"
	"testing"
)

// TestListsOnlyGrow: a missing entry is reported, a new one is allowed, and -update adds without removing.
func TestListsOnlyGrow(t *testing.T) {
	const list = "# What is promised.\n--a\n--c\n"
	now := []string{"--d", "--c", "--b"}
	if got := missing(list, now); !slices.Equal(got, []string{"--a"}) {
		t.Errorf("missing: %q, want --a", got)
	}
	if got, want := merged(list, now), "# What is promised.\n--a\n--b\n--c\n--d\n"; got != want {
		t.Errorf("merged:\n%swant:\n%s", got, want)
	}
}
