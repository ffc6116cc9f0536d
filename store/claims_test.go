package store

import (
	"os"
	"regexp"
	"testing"
)

// The search for names would take such a row for a user. The test reads the source, so that it sees every new prefix.
func TestNoPrefixSortsAfterUsers(t *testing.T) {
	source, err := os.ReadFile("claims.go")
	prefixes := regexp.MustCompile(`Prefix += "(.+?)"`).FindAllSubmatch(source, -1)
	if len(prefixes) == 0 {
		t.Fatalf("found no prefixes: %v", err)
	}
	for _, match := range prefixes {
		if prefix := string(match[1]); prefix > UserPrefix {
			t.Errorf("%q sorts after %q", prefix, UserPrefix)
		}
	}
}
