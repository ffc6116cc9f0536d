package ctl

import (
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// If a flag overrides a variable, a suggested command must repeat the flag. Otherwise the operator would change another board.
func TestSuggestedCommandsAddressTheSameNode(t *testing.T) {
	t.Setenv("PLACED_ADMIN", "http://other:8081")
	t.Setenv("PLACED_DATA_DIR", "other")
	c := Command{Admin: DefaultAdminURL, DataDir: kong.ExpandPath("./placed-data")}
	if got := c.CommandLine("status"); !strings.Contains(got, "--admin ") || !strings.Contains(got, "--data-dir ") {
		t.Errorf("got %q, want --admin and --data-dir", got)
	}
}
