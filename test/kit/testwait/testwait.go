// Package testwait lets tests wait for a condition that another goroutine or process brings about.
package testwait

import (
	"testing"
	"time"
)

// pollEvery is the pause between two checks of a condition.
const pollEvery = 2 * time.Millisecond

// Within returns a function that polls ok until it returns true, and stops the test if that takes longer than timeout.
// what describes the condition in the failure message. Inside a synctest bubble, the timeout is in virtual time.
func Within(timeout time.Duration) func(t testing.TB, what string, ok func() bool) {
	return func(t testing.TB, what string, ok func() bool) {
		t.Helper()
		tick := time.Tick(pollEvery)
		for deadline := time.Now().Add(timeout); !ok(); <-tick {
			if time.Now().After(deadline) {
				t.Fatalf("timed out after %v, waiting for: %s", timeout, what)
			}
		}
	}
}
