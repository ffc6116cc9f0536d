//go:build integration

package main

import "testing"

func TestAnEarlierCopyKeepsNewerProtectionsInCassandra(t *testing.T) {
	folder, at := lostServer(t)
	keyspace := newKeyspace(t)
	output := restoreOutput(t, append([]string{folder, "--at", at, "--create-schema"}, keyspace...)...)
	wantContains(t, output, "  erasures: 1\n", "  removals: 1\n", "  being private\n")
	wantLacks(t, output, mayLackProtections)
	serve(t, keyspace...).wantProtections(true, true)
}
