package main

import (
	"testing"

	"github.com/placed-board/placed/test/kit/testport"
)

// test/system/demo_linux_test.go and the browser tests run the demo's cluster.

// TestDemoClusterFailsCleanly: a cluster that cannot start names the cause, and leaves no folder.
func TestDemoClusterFailsCleanly(t *testing.T) {
	taken, temp, ctx := testport.Listen(t).Addr().String(), useTempDir(t), t.Context()
	const free = "--listen=127.0.0.1:0"
	failsWith(t, runPlaced(ctx, "demo", "--nodes=3", "--listen", taken), taken+" is in use", "with --listen")
	failsWith(t, runPlaced(ctx, "demo", "--nodes=3", free, "--admin-listen", taken), "with --admin-listen")
	failsWith(t, runPlaced(ctx, "demo", free, "--cassandra-hosts", testport.Command.Free(t)), "Is Cassandra running?")
	wantExit(t, runPlaced(ctx, "demo", "--nodes=3", "--listen=8080"), 2, "--listen")
	wantExit(t, runPlaced(ctx, "demo", "--nodes=0"), 2, "use 1 to 9")
	wantExit(t, runPlaced(ctx, "demo", "--nodes=10"), 2, "use 1 to 9")
	wantExit(t, runPlaced(ctx, "demo", "--nodes=3", "--troll-after=1s"), 2, "no troll")
	wantExit(t, runPlaced(ctx, "demo", "--store=temporary", "--cassandra-slots=4"), 2, "--cassandra-slots")
	wantEmptyDir(t, temp)
}
