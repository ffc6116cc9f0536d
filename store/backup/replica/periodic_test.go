package replica

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
)

// clusterNode sends full copies of a server's store, which stands for the keyspace.
type clusterNode struct {
	*world
	*Periodic
	mayCopy, mayDelete bool
	skew               time.Duration // of its clock
}

func (s *server) addNode() *clusterNode {
	meta, err := s.store.Meta(s.t.Context())
	s.must(err)
	n := &clusterNode{world: s.world, mayCopy: true, mayDelete: true}
	n.Periodic = NewPeriodic(PeriodicConfig{
		Source: backup.Source{Store: s.store}, Meta: meta, RestoredAt: s.restoredAt, Bucket: s.world, Every: time.Hour,
		Keys: s.sender.config.Keys, Describe: func(context.Context) *Summary { return nil }, Log: quiet,
		MayCopy: func() bool { return n.mayCopy }, MayDelete: func() bool { return n.mayDelete },
		IsUnchanged: func(context.Context) (bool, error) { return s.store.Unchanged(), nil },
		Now:         func() time.Time { return s.clock().Add(n.skew) },
	})
	return n
}

func (n *clusterNode) workAfter(d time.Duration) {
	n.t.Helper()
	n.advance(d)
	n.must(n.Check(n.t.Context()))
	n.must(n.Round(n.t.Context()))
}

// newCluster returns a board with one commit, and a node that has copied it.
func newCluster(t *testing.T) (*server, *clusterNode) {
	w := newWorld(t)
	s := w.start(w.newDir())
	s.commit()
	n := s.addNode()
	n.workAfter(0)
	return s, n
}

func (w *world) namesWith(part string) []string {
	lacks := func(name string) bool { return !strings.Contains(name, part) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(w.objects)), lacks)
}

// wantWholeCopies checks that the bucket has this many full copies, all their files, and no other object.
func (w *world) wantWholeCopies(want int) {
	w.t.Helper()
	c, err := readCatalog(w.t.Context(), w, Patience{})
	w.must(err)
	bases, used := w.namesWith(".base"), 0
	for _, name := range bases {
		p, err := c.findParts(w.t.Context(), c.objects[name])
		w.must(err)
		used += len(c.objectsOf(p))
	}
	if len(bases) != want || used != len(w.objects) {
		w.t.Fatalf("got %d copies and %d leftovers, want %d and none", len(bases), len(w.objects)-used, want)
	}
}

func TestPeriodicScheduleSurvivesAFailover(t *testing.T) {
	s, first := newCluster(t)
	at := s.clock()
	s.commit()
	first.mayCopy = false
	second := s.addNode()
	s.advance(59 * time.Minute)
	s.must(second.Round(t.Context()))
	first.workAfter(time.Minute)
	s.wantWholeCopies(1)
	second.workAfter(0)
	first.workAfter(time.Minute)
	if got := first.Status(); got.Behind != time.Minute || got.Err != nil || got.Overdue || got.Others != nil {
		t.Errorf("got %+v, want the other node's copy", got)
	}
	s.wantRestored(RestoreOptions{}, 2, 2)
	s.wantRestored(RestoreOptions{At: at}, 1, 1)
}

func TestPeriodicKeepsADayAndAWeek(t *testing.T) {
	s, n := newCluster(t)
	for range 10 {
		n.workAfter(day)
	}
	s.wantWholeCopies(keepDays + 2)
	for range 26 {
		n.workAfter(time.Hour)
	}
	s.wantWholeCopies(24 + keepDays - 1) // the hourly copies cover yesterday too
}

// The node dies at each of its requests in turn, during a copy and the clean-up after it.
func TestPeriodicNodeDies(t *testing.T) {
	s, n := newCluster(t)
	n.workAfter(time.Hour)
	s.commit()
	objects, now := maps.Clone(s.objects), s.clock().Add(2*day)
	for request, hasDied := 1, true; hasDied; request++ {
		s.objects, s.now, s.calls, s.failFrom = maps.Clone(objects), now, 0, request
		_ = s.addNode().Round(t.Context())
		hasDied, s.failFrom = s.calls >= request, 0
		s.wantRestored(RestoreOptions{}, 1, 2)
		next := s.addNode()
		next.workAfter(time.Second)
		next.workAfter(leftoverAge)
		s.wantWholeCopies(3)
	}
}

// One node stalls before its base, while another sends a copy and cleans up.
func TestPeriodicWithTwoJobsNodes(t *testing.T) {
	for _, stall := range []time.Duration{time.Millisecond, copyTimeout} {
		t.Run(stall.String(), func(t *testing.T) {
			s, slow := newCluster(t)
			twin := s.start(s.newDir()) // an embedded store makes one checkpoint at a time
			s.must(twin.store.Renew(t.Context(), slow.config.Meta.Epoch))
			for twin.commit() < 3 {
			}
			s.commit()
			s.beforeSlowCall = func(string) {
				s.beforeSlowCall = nil
				twin.addNode().workAfter(stall)
			}
			at := s.clock().Add(time.Hour)
			slow.workAfter(time.Hour)
			s.wantWholeCopies(3)
			s.wantRestored(RestoreOptions{}, 3, 3)
			s.wantRestored(RestoreOptions{At: at}, 2, 2)
		})
	}
}

func TestPeriodicReplacesADamagedCopy(t *testing.T) {
	for name, damage := range map[string]func(*world, string){
		"missing": func(w *world, name string) { delete(w.objects, name) },
		"cut":     func(w *world, name string) { w.objects[name] = w.objects[name][:20] },
	} {
		t.Run(name, func(t *testing.T) {
			s, n := newCluster(t)
			good := s.clock()
			s.commit()
			n.workAfter(time.Hour)
			damage(s.world, slices.Max(s.namesWith(".sst")))
			n.mayCopy = false
			n.workAfter(30 * day)
			if got := n.Status(); !isDamage(got.Err) || !got.Newest.Equal(good) {
				t.Errorf("got %+v, want the damage and the earlier copy", got)
			}
			s.wantRestored(RestoreOptions{At: good}, 1, 1)
			n.mayCopy, n.config.Every = true, 100*day
			n.workAfter(time.Second)
			s.must(n.Status().Err)
			s.wantRestored(RestoreOptions{}, 2, 2)
		})
	}
}

func TestPeriodicWithAWrongClock(t *testing.T) {
	s, n := newCluster(t)
	n.workAfter(time.Hour)
	wrong := s.addNode()
	wrong.skew, wrong.mayDelete = 365*day, false
	wrong.workAfter(0)
	s.wantWholeCopies(3)
	n.workAfter(time.Hour)
	s.wantWholeCopies(4)
	s.must(s.Delete(t.Context(), n.Status().Future)) // as the warning says
	n.workAfter(0)
	if got := n.Status(); got.Future != "" || !got.Newest.Equal(s.clock()) {
		t.Errorf("got %+v, want the copy with the right time", got)
	}
}

func TestPeriodicLeavesAnotherBoardAlone(t *testing.T) {
	s, n := newCluster(t)
	empty := s.start(s.newDir())
	early := empty.addNode()
	if err := early.Round(t.Context()); !errors.Is(err, ErrEmptyBoard) {
		t.Errorf("got %v, want ErrEmptyBoard", err)
	}
	s.wantWholeCopies(1)
	empty.commit()
	early.workAfter(time.Hour)
	early.workAfter(30 * day)
	if others := early.Status().Others; len(others) != 1 {
		t.Errorf("got %+v, want the real board", others)
	}
	s.wantRestored(RestoreOptions{Board: n.Status().Board}, 1, 1)
}

// The board goes to a new keyspace, to the embedded store, and back. Each step may be a trial while the real board
// is stopped. So the earlier board stays, and a restore asks, until the operator deletes one board.
func TestPeriodicRestoredBoardReplacesNoOther(t *testing.T) {
	s, n := newCluster(t)
	for _, isCluster := range []bool{true, false, true} {
		boards, err := List(t.Context(), s.world, Patience{})
		s.must(err)
		s.advance(time.Minute)
		s = s.takeOver()
		work := func(d time.Duration) { s.must(s.roundAfter(d)) }
		if isCluster {
			n = s.addNode()
			work = n.workAfter
		}
		work(time.Minute)
		old, err := s.restore(RestoreOptions{}) // an unchanged board sends nothing
		s.must(err)
		s.commit()
		work(time.Minute)
		work(30 * day)
		_, err = s.restore(RestoreOptions{})
		if _, asks := errors.AsType[*ChoiceError](err); !asks {
			t.Fatalf("got %v, want a choice of boards", err)
		}
		s.wantRestored(RestoreOptions{Board: boards[0].ID}, old, old)
		confirm := func(Board, int) error { return nil }
		s.must(Delete(t.Context(), s.world, DeleteOptions{Board: boards[0].ID, Confirm: confirm}))
		s.wantRestored(RestoreOptions{}, old+1, old+1)
	}
	n.workAfter((keepDays + 1) * day)
	s.wantWholeCopies(2)
}

// Release 0.6.0 let a restored keyspace continue the old one. Such a backup stays one board, whose old copies expire.
func TestPeriodicKeepsAReleasedLineage(t *testing.T) {
	s, old := newCluster(t)
	s.advance(time.Minute)
	s = s.takeOver()
	s.commit()
	n := s.addNode()
	n.workAfter(0)
	n.rewriteAsReleased(pebble.Ancestor{Run: old.run, End: uint64(s.clock().UnixMilli())})
	n = s.addNode()
	n.workAfter((keepDays + 1) * day)
	s.wantWholeCopies(2)
	s.wantRestored(RestoreOptions{}, 2, 2)
}

// rewriteAsReleased gives the node's newest copy the manifest that release 0.6.0 would have written.
func (n *clusterNode) rewriteAsReleased(lineage ...pebble.Ancestor) {
	c, err := readCatalog(n.t.Context(), n.world, Patience{})
	n.must(err)
	base := c.run(n.run).newestCopy()
	m, err := c.manifest(n.t.Context(), base)
	n.must(err)
	content, err := json.Marshal(manifest{Format: 1, Lineage: lineage, Keys: m.Keys, Files: m.Files})
	n.must(err)
	_, err = put(n.t.Context(), n.world, base.name, bytes.NewReader(content), int64(len(content)))
	n.must(err)
}

// A trial restore must not take over the backup of a stopped cluster. A real restore sends from its first change on.
func TestPeriodicWaitsForTheFirstChange(t *testing.T) {
	for name, endWait := range map[string]func(*server, *clusterNode){
		"a change": func(s *server, _ *clusterNode) { s.commit() },
		"an empty bucket": func(s *server, n *clusterNode) {
			clear(s.objects)
			s.must(n.Check(s.t.Context()))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := newCluster(t)
			s.advance(time.Minute)
			before, spare := s.namesWith(""), s.takeOver()
			n := spare.addNode()
			s.must(n.Round(t.Context())) // before the first check
			n.workAfter(30 * day)
			calls := s.calls
			s.must(n.Round(t.Context()))
			if got := n.Status(); !got.NeedsChange || !slices.Equal(s.namesWith(""), before) || s.calls != calls {
				t.Errorf("got %+v and the objects %q, want an untouched bucket", got, s.namesWith(""))
			}
			endWait(spare, n)
			s.must(n.Round(t.Context()))
			if got := n.Status(); got.HeldUnchanged || got.NeedsChange || !got.Newest.Equal(s.clock()) {
				t.Errorf("got %+v, want a new copy", got)
			}
			if others := n.Status().Others; (others == nil) != (name == "an empty bucket") {
				t.Errorf("got the other boards %+v, want the old board only if the bucket has it", others)
			}
		})
	}
}

// Nobody changes a finished event after its restore. It still needs a backup if the bucket cannot bring it back.
func TestPeriodicWaitsOnlyBesideAWholeCopyOfItsBoard(t *testing.T) {
	const createdMs = 7
	for name, c := range map[string]struct {
		copyCreatedMs int64
		damagedCopies int // of two, from the newest on
		wantHeld      bool
	}{
		"whole copies":     {createdMs, 0, true},
		"one whole copy":   {createdMs, 1, true},
		"damaged copies":   {createdMs, 2, false},
		"another board":    {createdMs + 1, 0, false},
		"an older release": {0, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			s, old := newCluster(t)
			old.config.Meta.CreatedAtMs = c.copyCreatedMs
			old.workAfter(time.Hour)
			s.advance(time.Minute)
			n := s.takeOver().addNode()
			n.config.Meta.CreatedAtMs = createdMs
			listed, err := readCatalog(t.Context(), s.world, Patience{})
			s.must(err)
			for _, base := range listed.run(old.run).bases[2-c.damagedCopies:] {
				m, err := listed.manifest(t.Context(), base)
				s.must(err)
				for _, f := range m.Files {
					delete(s.objects, f.Object)
				}
			}
			n.workAfter(time.Minute)
			if got := n.Status(); got.HeldUnchanged != c.wantHeld || got.Newest.IsZero() != c.wantHeld {
				t.Errorf("got %+v, want waiting %t, or else a copy", got, c.wantHeld)
			}
		})
	}
}

// A trial restore with release 0.6.0, on which somebody paints, must not hide the cluster that still runs.
func TestPeriodicNoticesARehearsal(t *testing.T) {
	s, n := newCluster(t)
	s.advance(time.Minute)
	spare := s.takeOver()
	spare.commit()
	drill := spare.addNode()
	drill.workAfter(time.Second)
	s.commit()
	drill.rewriteAsReleased(pebble.Ancestor{Run: n.run, End: uint64(n.Status().Newest.UnixMilli())})
	n.workAfter(time.Minute)
	others := n.Status().Others
	if len(others) != 1 {
		t.Fatalf("got %+v, want the trial restore", others)
	}
	confirm := func(Board, int) error { return nil }
	s.must(Delete(t.Context(), s.world, DeleteOptions{Board: others[0].ID, Confirm: confirm}))
	s.wantWholeCopies(2)
	s.wantRestored(RestoreOptions{}, 2, 2)
}

// Copies of a keyspace that was dropped and created again must not take the place of the good ones.
func TestPeriodicRefusesARecreatedKeyspace(t *testing.T) {
	for name, recreate := range map[string]func(*clusterNode){
		"no board":      func(n *clusterNode) { n.config.Source.Store = mem.New() },
		"another board": func(n *clusterNode) { n.config.Source.Store = n.start(n.newDir()).store },
		"during the copy": func(n *clusterNode) {
			n.config.Describe = func(context.Context) *Summary {
				n.config.Source.Store = n.start(n.newDir()).store
				return nil
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, n := newCluster(t)
			recreate(n)
			s.advance(30 * day)
			if err := n.Round(t.Context()); !errors.Is(err, errBoardGone) {
				t.Errorf("got %v, want errBoardGone", err)
			}
			s.wantWholeCopies(1)
			s.wantRestored(RestoreOptions{}, 1, 1)
		})
	}
}

// A restore must not bring back a session key that was replaced. Nodes that disagree must not fill the bucket.
func TestPeriodicCopiesANewKeyOnce(t *testing.T) {
	s, first := newCluster(t)
	second := s.addNode()
	second.config.Keys = map[string][]byte{"session-key": []byte("a new key")}
	for range 3 {
		second.workAfter(time.Second)
		first.workAfter(time.Second)
		s.wantWholeCopies(2)
	}
}

// With a short interval, a host must still be able to go back to any hour of the last day.
func TestPeriodicKeepsACopyOfEachHour(t *testing.T) {
	s, n := newCluster(t)
	n.config.Every = 6 * time.Minute
	start := s.clock()
	for range 40 {
		s.commit()
		n.workAfter(n.config.Every)
	}
	s.wantRestored(RestoreOptions{At: start.Add(time.Hour)}, 2, 11)
	s.wantWholeCopies(1 + 3 + 11) // the first copy, one for each of three hours, and all of the last hour
}

// A host who goes back to the second before an attack must not get the attack's first tiles.
func TestPeriodicRestoreHasNothingAfterItsTime(t *testing.T) {
	s, n := newCluster(t)
	n.config.Describe = func(context.Context) *Summary { // runs during the copy
		s.advance(2 * time.Second)
		s.commit()
		return nil
	}
	n.workAfter(time.Hour)
	s.wantRestored(RestoreOptions{At: s.clock().Add(-time.Second)}, 1, 1)
	boards, err := List(t.Context(), s.world, Patience{})
	s.must(err)
	s.wantRestored(RestoreOptions{At: boards[0].Copies[1].At}, 2, 2)
	if got := n.Status().Behind; got != 2*time.Second {
		t.Errorf("the status is %v behind, want the time since the copy began", got)
	}
}
