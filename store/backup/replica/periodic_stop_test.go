package replica

import (
	"errors"
	"slices"
	"testing"
	"time"
)

// The restore may have been real, and may have kept bans that no copy has. So the node must not exit with 0.
func TestLastRoundOfARehearsalSendsNothing(t *testing.T) {
	s, _ := newCluster(t)
	s.advance(time.Minute)
	if err := s.takeOver().addNode().LastRound(t.Context(), true); !errors.Is(err, errHeldAtStop) {
		t.Errorf("got %v, want %v", err, errHeldAtStop)
	}
	s.wantWholeCopies(1)
}

func TestLastRoundReplacesOnlyADamagedCopyOfAnUnchangedBoard(t *testing.T) {
	s, n := newCluster(t)
	s.advance(time.Minute)
	s.must(n.LastRound(t.Context(), false)) // without a copy to send, the clock does not matter
	s.wantWholeCopies(1)
	delete(s.objects, slices.Max(s.namesWith(".sst")))
	s.must(n.LastRound(t.Context(), true))
	s.wantRestored(RestoreOptions{}, 1, 1)
}

// The node must not exit with 0 if a restore would choose a copy without the last change.
func TestLastRoundFailsWithWrongClocks(t *testing.T) {
	s, n := newCluster(t)
	s.commit()
	if err := n.sendUnlessCurrent(t.Context(), false); !errors.Is(err, errWrongClock) {
		t.Errorf("got %v, want errWrongClock", err)
	}
	s.wantWholeCopies(1)
	for _, n.skew = range []time.Duration{-time.Second, -time.Hour} {
		if err := n.sendUnlessCurrent(t.Context(), true); err == nil {
			t.Errorf("got no error with a clock that is off by %v", n.skew)
		}
	}
}

// A copy of release 0.6.0 does not say what it has. That causes no warning, and one new copy.
func TestPeriodicReplacesAReleasedCopyOnce(t *testing.T) {
	s, old := newCluster(t)
	old.rewriteAsReleased()
	n := s.addNode()
	for _, n.mayCopy = range []bool{false, false, true, true} {
		n.workAfter(5 * time.Minute)
		s.must(n.Watch(t.Context()))
		if got := n.Status(); got.UrgentLate || got.Lacks != (Lacks{}) {
			t.Errorf("got %+v, want no complaint", got)
		}
	}
	s.wantWholeCopies(2)
}
