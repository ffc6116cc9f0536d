package actors

import (
	"context"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
)

// TestRegionsAndNodes checks the reports of a single node.
func TestRegionsAndNodes(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		n.wantAccepted(n.place("ann", 0, 1, 250, 150))
		<-time.After(time.Second)
		regions := n.Regions(context.Background())
		if len(regions) != 9 {
			t.Fatalf("got %d regions, want 9", len(regions))
		}
		for i, r := range regions {
			want := uint64(0)
			if r.Col == 2 && r.Row == 1 {
				want = 1
			}
			if r.Owner != "alone" || r.Placements != want || r.PerSecond != float64(want)/RateSeconds || r.Rect.X != i%3*100 || r.Rect.Y != i/3*100 {
				t.Errorf("region %d = %+v, want %d placements on this node", i, r, want)
			}
		}
		report := n.Cluster(context.Background())
		if len(report.Members) != 1 || report.Members[0].Shards != board.Shards || !report.Members[0].Ready || report.Node != "alone" {
			t.Errorf("got %+v, want one ready member with all shards", report)
		}
	})
}
