package main

import (
	"runtime/pprof"
	"strings"
	"testing"
)

// Without Past.Run, the first visitor to a past board waits while the node reads all new commits. Its first round starts only after a
// minute, so this test looks for its goroutine.
func TestNodeUpdatesCheckpoints(t *testing.T) {
	running := func() bool {
		var stacks strings.Builder
		_ = pprof.Lookup("goroutine").WriteTo(&stacks, 1)
		return strings.Contains(stacks.String(), "archive.(*Past).Run")
	}
	s := serve(t, "--store", "mem")
	await(t, "Past.Run to start", running)
	s.stop()
	await(t, "Past.Run to stop with the node", func() bool { return !running() })
}
