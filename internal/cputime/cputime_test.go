package cputime

import (
	"testing"
	"time"
)

// If the clock stood still, costly requests would be free.
func TestWorkAdvancesTheClock(t *testing.T) {
	before := Used()
	deadline := time.Now().Add(10 * time.Second)
	for Used() <= before {
		if time.Now().After(deadline) {
			t.Fatalf("the clock stays at %v", before)
		}
	}
}
