//go:build integration

package cassandra

import (
	"fmt"
	"testing"
	"time"
)

// Nodes that gossip cannot see find each other here. A node that has stopped must not stay listed.
func TestRoster(t *testing.T) {
	t.Parallel()
	cfg := freshSchema(t)
	writer, reader := mustOpen(t, cfg), mustOpen(t, cfg)
	for _, put := range [][2]string{{"a:1", "old"}, {"[::1]:2", "two\nlines"}, {"c:3", "gone"}, {"a:1", "new"}, {"c:3", ""}} {
		if err := writer.PutRosterEntry(t.Context(), put[0], []byte(put[1])); err != nil {
			t.Fatal(err)
		}
	}
	beforeMs := time.Now().UnixMilli()
	entries, nowMs, err := reader.RosterEntries(t.Context())
	if nowMs < beforeMs-1000 || nowMs > time.Now().UnixMilli()+1000 {
		t.Errorf("the store's time is %v", time.UnixMilli(nowMs))
	}
	if got := fmt.Sprintf("%s", entries); err != nil || got != "map[[::1]:2:two\nlines a:1:new]" {
		t.Errorf("got %q, %v", got, err)
	}
}
