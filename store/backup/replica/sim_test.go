package replica

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/store/backup/bucket"
)

// simSeedsDefault keeps `go test` quick. PLACED_SIM_SEEDS sets another number, and PLACED_SIM_SEED replays one seed.
const simSeedsDefault = 60

// TestSim runs servers, clusters and their bucket in virtual time, and checks the rules in
// docs/contributing/backup-rules.md.
// A failure means that operators could trust a copy that they cannot restore, or get a large bill.
func TestSim(t *testing.T) {
	first, count := uint64(1), uint64(simSeedsDefault)
	if n, err := strconv.ParseUint(os.Getenv("PLACED_SIM_SEEDS"), 10, 64); err == nil {
		count = n
	}
	if seed, err := strconv.ParseUint(os.Getenv("PLACED_SIM_SEED"), 10, 64); err == nil {
		first, count = seed, 1
	}
	greens := 0
	run := func(seed uint64, play func(*simWorld)) {
		synctest.Test(t, func(t *testing.T) {
			w := newSimWorld(t, seed)
			play(w)
			greens += w.greens
			if w.violation != "" {
				t.Errorf("%s\nseed %d: %s", strings.Join(w.story, "\n"), seed, w.violation)
			}
		})
	}
	for seed := first; seed < first+count && !t.Failed(); seed++ {
		run(seed, (*simWorld).play)
		if seed%simClusterEvery == 0 {
			run(seed, playCluster)
		}
	}
	t.Logf("%d seeds, %d restores after a green status", count, greens)
	if count > 1 && greens < int(count) {
		t.Errorf("only %d green statuses were tested", greens)
	}
}

// simWorld is one seed of the simulation. It changes its servers only while all their goroutines wait.
type simWorld struct {
	t        *testing.T
	seed     uint64
	random   *rand.Rand
	every    time.Duration
	latency  time.Duration // the longest of a request
	paging   time.Duration // how long a listing goes on after it has seen the objects
	servers  []*simServer
	made     int            // servers
	families map[string]int // by epoch
	newest   tile
	greens   int

	mu              sync.Mutex // guards what follows, the disks and the processes
	objects         map[string]simObject
	tags            int
	fault           simFault
	touchedAt       time.Time // the end of the last fault or loss
	losses          int
	hasRivals       bool  // a disk was cloned or restored
	deletedOfOthers bool  // since the last check
	saved           tiles // a restore has had them, and nobody has given them up
	givenUp         tiles
	story           []string
	violation       string
}

func newSimWorld(t *testing.T, seed uint64) *simWorld {
	w := &simWorld{
		t: t, seed: seed, random: rand.New(rand.NewPCG(seed, 0)), objects: map[string]simObject{},
		touchedAt: time.Now().Add(-time.Hour), saved: tiles{}, givenUp: tiles{}, families: map[string]int{},
	}
	w.every = pick(w, 10*time.Second, 10*time.Second, time.Minute, 7*time.Minute)
	w.latency = pick(w, 50*time.Millisecond, time.Second)
	if seed%4 == 1 {
		w.paging = 3 * time.Second
	}
	return w
}

func pick[T any](w *simWorld, values ...T) T { return values[w.random.IntN(len(values))] }

func bucketObject(name string) bucket.Object { return bucket.Object{Name: name} }

func (w *simWorld) lock() (unlock func()) {
	w.mu.Lock()
	return w.mu.Unlock
}

func (w *simWorld) must(err error) {
	if err != nil {
		w.violate("panic", "%v", err)
	}
}

func (w *simWorld) tell(format string, args ...any) {
	w.story = append(w.story, time.Now().UTC().Format("01-02 15:04:05.000 ")+fmt.Sprintf(format, args...))
}

// violate records the first broken rule.
func (w *simWorld) violate(rule, format string, args ...any) {
	if w.violation == "" {
		w.violation = rule + ": " + fmt.Sprintf(format, args...)
		w.tell("the bucket has:\n\t%s", strings.Join(slices.Sorted(maps.Keys(w.objects)), "\n\t"))
	}
}

func (w *simWorld) touch(until time.Time) {
	if until.After(w.touchedAt) {
		w.touchedAt = until
	}
}

// pass lets time pass, and checks the rules afterwards.
func (w *simWorld) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	w.checkGreen()
}

func (w *simWorld) play() {
	w.addServer(w.newDisk())
	actions := w.chooseActions()
	for range 25 {
		if w.violation != "" {
			break
		}
		pick(w, actions...)()
		w.pass(pick(w, 0, time.Second, 4*time.Second, 30*time.Second, 2*time.Minute, 5*time.Minute+time.Second))
		w.checkSaved()
	}
	switch {
	case w.seed%200 == 50:
		w.waitLong(12 * day)
	case w.seed%20 == 10:
		w.waitLong(26 * time.Hour)
	}
	w.checkRecovery()
	for _, s := range w.running() {
		s.crash()
	}
}

// waitLong lets old copies expire.
func (w *simWorld) waitLong(d time.Duration) {
	w.tell("wait for %v", d)
	for end := time.Now().Add(d); time.Now().Before(end) && w.violation == ""; {
		w.pass(time.Hour)
		w.checkSaved()
		w.checkAge()
	}
}

// checkAge checks that test-backup --max-age would not take an idle board for a dead one.
func (w *simWorld) checkAge() {
	for _, s := range w.running() {
		status := s.sender.Status()
		if !isGreen(status) || status.HeldUnchanged || time.Since(w.touchedAt) < 2*time.Hour {
			continue
		}
		to := &simTarget{files: map[string][]byte{}}
		restored, err := restoreInto(context.Background(), simBucket{world: w}, RestoreOptions{Board: status.Board}, to)
		if age := time.Since(restored.CurrentAt); err == nil && age > idleEvery+time.Hour {
			w.violate("green", "the copy of %v looks %v old", s, age)
		}
	}
}

// running returns the servers that have a process. Some may be frozen.
func (w *simWorld) running() []*simServer {
	return slices.DeleteFunc(slices.Clone(w.servers), func(s *simServer) bool { return s.process == nil })
}

func (w *simWorld) awake() []*simServer {
	return slices.DeleteFunc(w.running(), func(s *simServer) bool { return time.Now().Before(s.process.frozenUntil) })
}

// restore restores a board. Without a process, it sees the bucket without faults.
func (w *simWorld) restore(p *simProcess, o RestoreOptions) (*simTarget, error) {
	to := &simTarget{files: map[string][]byte{}}
	_, err := restoreInto(context.Background(), simBucket{w, p}, o, to)
	return to, err
}

func (w *simWorld) boards() []Board {
	boards, err := List(context.Background(), simBucket{world: w}, Patience{})
	if !errors.Is(err, ErrNoCopy) {
		w.must(err)
	}
	return boards
}

func isGreen(s Status) bool { return s.Behind == 0 && s.Err == nil }

// restoreProblem says why the board with this ID does not have a server's tiles, or returns nil.
func (w *simWorld) restoreProblem(s *simServer, id string) error {
	restored, err := w.restore(nil, RestoreOptions{Board: id})
	if err != nil {
		return fmt.Errorf("the board %q of %v cannot be restored: %w", id, s, err)
	}
	isOlder := s.disk.wentBack && s.disk.unchanged // its copy is an earlier one
	if lost := restored.tiles.lacking(s.disk.tiles()); lost != 0 && !isOlder {
		return fmt.Errorf("the board %q of %v lacks the tile %d", id, s, lost)
	}
	return nil
}

// wantRestorable checks that some board has a server's tiles. A clone may have taken its ID since its last check.
func (w *simWorld) wantRestorable(rule string, s *simServer) {
	err := w.restoreProblem(s, s.sender.Status().Board)
	if err != nil && !slices.ContainsFunc(w.boards(), func(b Board) bool { return w.restoreProblem(s, b.ID) == nil }) {
		w.violate(rule, "%v", err)
	}
}

// checkGreen checks that a green status means a restore with every change, once the bucket has been left alone.
func (w *simWorld) checkGreen() {
	rule := "green"
	if w.deletedOfOthers {
		rule, w.deletedOfOthers = "others", false
	}
	if time.Since(w.touchedAt) <= checkValidFor {
		return
	}
	for _, s := range w.running() {
		if isGreen(s.sender.Status()) {
			w.greens++
			w.wantRestorable(rule, s)
		}
	}
}

// restorable returns the tiles in the newest copies of all boards.
func (w *simWorld) restorable() tiles {
	all := tiles{}
	for _, b := range w.boards() {
		if restored, err := w.restore(nil, RestoreOptions{Board: b.ID}); err == nil {
			maps.Copy(all, restored.tiles)
		}
	}
	return all
}

// checkSaved checks that no server hides or damages what a restore has had. A bucket that loses objects can do that.
func (w *simWorld) checkSaved() {
	if w.losses > 0 {
		return
	}
	now := w.restorable()
	maps.DeleteFunc(w.saved, func(t tile, _ bool) bool { return w.givenUp[t] })
	if lost := now.lacking(w.saved); lost != 0 {
		w.violate("others", "no restore has the tile %d any more", lost)
	}
	w.saved = now
}

// checkRecovery ends all faults. Then every running server must get a copy, and must warn of exactly the other boards.
func (w *simWorld) checkRecovery() {
	w.tell("the faults end")
	w.fault = simFault{}
	for _, s := range w.running() {
		w.touch(s.process.frozenUntil)
	}
	w.pass(max(time.Until(w.touchedAt), 0))
	for range 15 { // a repair may wait for half an hour, and so may the answer to a clone
		w.pass(checkValidFor + time.Second)
		if w.describeUnsettled() == "" {
			break
		}
	}
	if problem := w.describeUnsettled(); problem != "" {
		w.violate("recovery", "%s", problem)
	}
	w.checkSaved()
}

func (w *simWorld) describeUnsettled() string {
	boards, senders := w.boards(), map[string]*simServer{}
	for _, s := range w.running() {
		status := s.sender.Status()
		if errors.Is(status.Err, ErrEmptyBoard) && len(s.disk.tiles()) == 0 {
			continue
		}
		if !isGreen(status) || status.CleanErr != nil || time.Since(w.touchedAt) <= checkValidFor {
			return fmt.Sprintf("%v has the status %+v", s, status)
		}
		if len(status.Others) != len(boards)-1 {
			return fmt.Sprintf("%v warns of %d other boards, and the bucket has %d in all", s, len(status.Others), len(boards))
		}
		if err := w.restoreProblem(s, status.Board); err != nil {
			return err.Error()
		}
		if other := senders[status.Board]; other != nil && !status.HeldUnchanged {
			return fmt.Sprintf("%v and %v both claim the board %s", other, s, status.Board)
		}
		if !status.HeldUnchanged {
			senders[status.Board] = s
		}
	}
	return ""
}
