package contract

import (
	"slices"
	"testing"
)

// TestMissing: a broken promise is reported, and something new is allowed.
func TestMissing(t *testing.T) {
	const list = "# What is promised.\n--a\n--c\n"
	if got := missing(list, []string{"--d", "--c", "--b"}); !slices.Equal(got, []string{"--a"}) {
		t.Errorf("missing: %q, want --a", got)
	}
}

// TestUpdateKeepsWhatTheManualShows: a list promises what readers of the manual can rely on, and nothing else.
func TestUpdateKeepsWhatTheManualShows(t *testing.T) {
	const manual = "Run `placed --data-dir DIR` or `go run ./bench storm` on a board. Watch placed_wait_seconds_bucket."
	lines := []string{
		"placed_wait_seconds histogram", "placed_wait counter",
		"placed --data-dir VALUE", "placed --data-dir VALUE", "placed --data VALUE",
		"bench storm", "bench board",
	}
	const want = "# A comment.\nbench storm\nplaced --data-dir VALUE\nplaced_wait_seconds histogram\n"
	if got := rewritten("# A comment.\nplaced --old\n", shownIn(manual, lines)); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}
