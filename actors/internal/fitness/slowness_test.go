package fitness

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// delaysAt returns a node's timer lag and store latency in one second.
type delaysAt func(random *rand.Rand, node int) (timerMs, storeMs int64)

// playOverload lets nodes decide once a second. From the 10th second to the 70th, they measure the given delays, and
// hear each other up to two seconds late. It calls check after each decision, for 90 seconds.
func playOverload(seed uint64, nodes int, delays delaysAt, check func(second, node int, f *Facts, c Condition)) {
	random := rand.New(rand.NewPCG(seed, 1))
	deciders := make([]Decider, nodes)
	timers, probes := make([][5]int64, nodes), make([][5]int64, nodes)
	conditions := make([][90]Condition, nodes)
	summary := func(samples [5]int64) Delays {
		slices.Sort(samples[:])
		return Delays{samples[0], samples[2], samples[4]}
	}
	for second := 2; second < 90; second++ {
		for n := range nodes {
			timers[n][second%5], probes[n][second%5] = 0, 0
			if second >= 10 && second < 70 {
				timers[n][second%5], probes[n][second%5] = delays(random, n)
			}
			f := Facts{
				NowMs: int64(second) * 1000, Address: fmt.Sprint(n), ExpectedMembers: nodes - 1,
				TimerLag: summary(timers[n]), StoreLatency: summary(probes[n]),
			}
			for peer := range nodes {
				if peer != n {
					f.Peers = append(f.Peers, OtherNode{Condition: conditions[peer][second-1-random.IntN(2)]})
				}
			}
			conditions[n][second] = deciders[n].Decide(&f)
			check(second, n, &f, conditions[n][second])
		}
	}
}

// If one node blamed itself for an overload, its work and its viewers would overload the others even more (I11).
func TestSharedOverloadIsNobodysFault(t *testing.T) {
	for name, c := range map[string]struct {
		delays delaysAt
		named  board.Resource // in the middle of the overload; "" if the status may or may not name one
	}{
		"full cores":   {func(r *rand.Rand, _ int) (int64, int64) { return 200 + r.Int64N(900), 900 }, "processors"},
		"slow store":   {func(r *rand.Rand, _ int) (int64, int64) { return 0, 200 + r.Int64N(900) }, "store"},
		"uneven cores": {delays: func(r *rand.Rand, _ int) (int64, int64) { return r.Int64N(800), 0 }},
		"uneven store": {delays: func(r *rand.Rand, _ int) (int64, int64) { return 0, r.Int64N(10) / 7 * 700 }},
	} {
		for seed := range uint64(150) {
			nodes := []int{2, 3, 7}[seed%3]
			playOverload(seed, nodes, c.delays, func(second, node int, f *Facts, found Condition) {
				if lost := duty.All &^ found.Duties(); lost != 0 {
					t.Fatalf("%s, seed %d, second %d: node %d of %d gives up %q", name, seed, second, node, nodes, lost)
				}
				got := f.Overloaded(found)
				isCalm := second < 10 || second > 80
				if isCalm && got != nil ||
					second == 40 && c.named != "" && !slices.Equal(got, []board.Resource{c.named}) {
					t.Fatalf("%s, seed %d, second %d: the status calls %q overloaded", name, seed, second, got)
				}
			})
		}
	}
}

func TestOneSlowNodeIsNoOverload(t *testing.T) {
	for _, timerMs := range []int64{0, 700} {
		delays := func(r *rand.Rand, node int) (int64, int64) {
			if node == 0 {
				return timerMs, 700
			}
			return r.Int64N(150), r.Int64N(150)
		}
		playOverload(1, 3, delays, func(second, node int, f *Facts, found Condition) {
			if second >= 16 && second < 70 && found.HasAny(Slow) != (node == 0) || f.Overloaded(found) != nil {
				t.Fatalf("second %d: node %d may %q, and calls %q overloaded",
					second, node, found.Duties(), f.Overloaded(found))
			}
		})
	}
}

// A node that wakes up decides before it has read the statuses that wait for it. They must not count as missing.
func TestHiccupsAreNoFault(t *testing.T) {
	var d Decider
	f := Facts{ExpectedMembers: 2, Peers: []OtherNode{{}, {}}}
	for _, gapMs := range slices.Repeat([]int64{1000, 1000, 4000, 10}, 10) {
		f.NowMs += gapMs
		f.PeersSilentMs, f.StoreSilentMs = gapMs, gapMs
		if duties := d.Decide(&f).Duties(); duties != duty.All {
			t.Fatalf("after %d ms, the node may only %q", f.NowMs, duties)
		}
	}
}

// Under overload, a silent store proves no fault at first. The node must still hide what may have been removed.
func TestLateNodeHidesBeforeItIsBlamed(t *testing.T) {
	var d Decider
	f := Facts{Private: true, StoreSilentMs: 3000, Peers: []OtherNode{{Condition: Lagging}}}
	for ; f.NowMs <= longGraceMs; f.NowMs += 1000 {
		found := d.Decide(&f)
		_, blamed := found.Fault("")
		shows := found.Duties()&(duty.ShowTiles|duty.ShowRecords) != 0
		if shows != (f.NowMs < StoreGraceMs) || blamed != (f.NowMs == longGraceMs) {
			t.Errorf("after %d ms, the node may %q; it is blamed: %v", f.NowMs, found.Duties(), blamed)
		}
	}
}

// Repeated silence is the node's own fault only if its peers have noticed nothing.
func TestInterruptionsThatPeersExplainAreNoFault(t *testing.T) {
	for symptom, want := range map[Condition]bool{0: true, TimersLate: false, Interrupted: false} {
		var d Decider
		f, unstable := Facts{ExpectedMembers: 2}, false
		for _, silentMs := range slices.Repeat([]int64{1000, 2000, 3000, 0, 0, 0}, 2) {
			peer := OtherNode{Condition: symptom.If(silentMs == 0)} // the news comes after the silence
			f.NowMs, f.PeersSilentMs, f.Peers = f.NowMs+1000, silentMs, []OtherNode{peer, peer}
			unstable = d.Decide(&f).HasAny(Unstable) || unstable
		}
		if unstable != want {
			t.Errorf("with the peers' symptom %b: got unstable = %v", symptom, unstable)
		}
	}
}

// A starved node may read the roster before its peers' statuses. That must not cost it its viewers at once.
func TestStarvedNodeIsSlowToFindItselfCutOff(t *testing.T) {
	for lagMs, wantMs := range map[int64]int64{0: 0, 300: HiccupMs} {
		var d Decider
		f := Facts{Address: "a", TimerLag: always(lagMs)}
		d.Decide(&f)
		f.Outsiders = []OtherNode{{Side: []string{"b", "c"}}}
		for f.NowMs < 60_000 && !d.Decide(&f).HasAny(CutOff) {
			f.NowMs += 1000
		}
		if f.NowMs != wantMs {
			t.Errorf("with timers %d ms late: cut off after %d ms, want %d", lagMs, f.NowMs, wantMs)
		}
	}
}

// The settings that a late node lacks may have made the board private.
func TestLateNodeShowsAPublicBoardOnlyWithTheNewestSettings(t *testing.T) {
	for peersVersion, wantShown := range map[uint64]bool{7: true, 8: false} {
		var d Decider
		peer := OtherNode{SettingsVersion: peersVersion}
		f := Facts{SettingsVersion: 7, StoreSilentMs: 3000, Peers: []OtherNode{peer}}
		d.Decide(&f)
		f.NowMs += StoreGraceMs
		if shown := d.Decide(&f).Duties().Has(duty.ShowTiles); shown != wantShown {
			t.Errorf("a node with version 7 and a peer with version %d: it shows tiles: %v", peersVersion, shown)
		}
	}
}
