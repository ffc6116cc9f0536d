package actors

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
)

// TestRespawnedRegion spawns a region again while its predecessor still runs. The new actor needs its own name. It must also stay in the
// directory when the predecessor stops, or it would get no more ticks and never write a snapshot.
func TestRespawnedRegion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		a := net.start(t, "a:1", nil).node
		id := board.Region{Rect: board.BlockID(0).Rect()}
		first := a.router.Region(id)
		a.router.ForgetRegion(id, first)
		second := a.router.Region(id)
		if second.Id == first.Id {
			t.Errorf("both regions have the name %s", first.Id)
		}
		a.router.ForgetRegion(id, first)
		if got := a.router.Region(id); got.Id != second.Id {
			t.Errorf("the directory has %s, want %s", got.Id, second.Id)
		}
		a.Stop(context.Background())
		<-time.After(10 * time.Second)
	})
}
