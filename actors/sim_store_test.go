package actors

import (
	"context"
	"errors"
	"iter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

const (
	simEpoch = 0xe90c4
	simSide  = 120 // tiles: four blocks, nine chunks
)

// createBoard makes the first version of the settings.
func (w *world) createBoard() {
	w.stored.Create(store.Meta{Format: store.FormatVersion, Epoch: simEpoch, Shards: board.UserShards})
	s := board.DefaultSettings()
	s.Width, s.Height, s.CooldownMs = simSide, simSide, []int64{0, 50, 400, 2500}[w.rand.IntN(4)]
	if w.scenario.skewsMs != nil {
		s.CooldownMs = 400 // long enough to end early, and short enough to end often
	}
	s.SavedTurns = w.drawSavedTurns()
	value, err := store.EncodeSettings(board.SettingsRecord{Settings: s, By: "sim", AtMs: w.nowMs})
	if err != nil {
		panic(err)
	}
	w.apply(&store.Commit{
		Partition: store.Settings(), Head: store.Head{Version: 1, Attempt: 1, Owner: store.Owner{SettingsVersion: 1}},
		Rows: []store.Row{{Value: value}},
	})
}

// apply lets a commit arrive at the store.
func (w *world) apply(c *store.Commit) store.Result {
	r := w.stored.Commit(c)
	w.log("store: %v version %d attempt %x by %s: applied %v", c.Partition, c.Head.Version, c.Head.Attempt, c.Head.Owner.Address, r.Applied)
	if r.Applied {
		w.check.applied(c)
	}
	return r
}

// simStore is a node's connection to the store. Its calls take simulated time, and fail.
type simStore struct {
	store.Store
	n *simNode
}

var errInjected = errors.New("injected fault")

func (s simStore) Capabilities() store.Capabilities {
	return store.Capabilities{Slots: s.n.w.scenario.slotsMax}
}

// Commit makes the commit arrive on time, late or never, or loses its answer. It can arrive after its node has ended.
func (s simStore) Commit(_ context.Context, c *store.Commit) (store.Result, error) {
	w, t := s.n.w, s.n.w.task
	if !s.n.up {
		w.fail("simulation", "%s has ended and commits %v", s.n.node.Address, c.Partition)
	}
	if t.sealer.core == nil { // not a retry
		t.sealer = w.running.sealer(c.Partition)
		w.check.sealed(s.n, t.sealer, c)
	}
	switch {
	case w.storeDown:
	case w.faultHappens(w.scenario.storeUnknown):
		if w.chance(0.5) {
			w.after(w.delay(), "commit arrives, the answer is lost", func() { w.apply(c) })
		}
	case w.faultHappens(w.scenario.storeLate):
		w.after(w.between(200, 5000), "commit arrives late", func() { w.apply(c) })
	default:
		var r store.Result
		w.after(w.storeDelay(), "commit arrives", func() {
			if c.Partition.Class != store.ClassSettings && w.faultHappens(w.scenario.storeRival) {
				w.apply(w.rival(c.Partition))
			}
			r = w.apply(c)
			s.n.later(w.delay(), "store answers", func() { w.resume(t) })
		})
		t.wait()
		w.check.conflict(t.sealer, c.Head.Attempt, r)
		return r, nil
	}
	s.n.sleep(w.between(0, 1000), "commit times out")
	return store.Result{}, store.ErrUnknown
}

// sealer identifies the core of the actor that commits to a partition.
func (a *simActor) sealer(p store.Partition) coreInstance {
	switch shell := a.shell.(type) {
	case *shardActor:
		return coreInstance{shell.core, shell.core.Generation()}
	case *regionActor:
		b := shell.byID[board.BlockID(p.Index)]
		return coreInstance{b, b.Generation()}
	}
	return coreInstance{core: a.shell}
}

// rival commits as an unknown other owner. The commit changes only the version.
func (w *world) rival(p store.Partition) *store.Commit {
	n := w.nodes[w.rand.IntN(len(w.nodes))]
	owner := store.Owner{Address: n.node.Address, Incarnation: 1, SettingsVersion: w.stored.Head(p).Owner.SettingsVersion}
	return w.stored.Rival(p, owner, w.rand.Uint64()|1)
}

func (w *world) storeDelay() int64 {
	if w.faultHappens(w.scenario.storeSlow) {
		return w.between(20, 2000)
	}
	return w.between(0, 6)
}

// roundTrip delays a call and its answer, so that the answer may be outdated. The call may also fail.
func roundTrip[T any](n *simNode, what string, call func() (T, error)) (result T, err error) {
	w := n.w
	if w.task == nil || n.sys.store.Planning() {
		// Answer at once during startup, and while a rollback is planned. Suspending a task that holds the mutex would deadlock the simulation.
		return call()
	}
	n.sleep(w.storeDelay(), what)
	if w.storeDown || w.faultHappens(w.scenario.storeFail) {
		n.sleep(w.delay(), "store fails")
		return result, errInjected
	}
	result, err = call()
	n.sleep(w.storeDelay(), "store answers")
	return result, err
}

func (s simStore) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	return roundTrip(s.n, "read head", func() (store.Head, error) { return s.Store.Head(ctx, p) })
}

func (s simStore) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	return roundTrip(s.n, "read row", func() ([]byte, error) { return s.Store.Row(ctx, p, key) })
}

// Rows delays only the scans of users' rows.
func (s simStore) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	if p == store.Shard(board.OpsShard) {
		return s.Store.Rows(ctx, p, after)
	}
	return func(yield func(store.Row, error) bool) {
		rows, err := roundTrip(s.n, "scan rows", func() (rows []store.Row, _ error) {
			for row, err := range s.Store.Rows(ctx, p, after) {
				if err != nil {
					return nil, err
				}
				rows = append(rows, row)
			}
			return rows, nil
		})
		if err != nil {
			yield(store.Row{}, err)
			return
		}
		for _, row := range rows {
			if !yield(row, nil) {
				return
			}
		}
	}
}

// Journal delays only the settings. The load of a block has already waited for its head.
func (s simStore) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	if p == store.Settings() {
		if _, err := s.Head(ctx, p); err != nil {
			return func(yield func(store.JournalEntry, error) bool) { yield(store.JournalEntry{}, err) }
		}
	}
	return s.Store.Journal(ctx, p, from)
}

// PutSnapshot damages some snapshots.
func (s simStore) PutSnapshot(_ context.Context, id board.BlockID, snapshot store.Snapshot) error {
	w := s.n.w
	w.check.snapshot(id, snapshot)
	t, err := w.task, errInjected
	w.after(w.storeDelay(), "snapshot arrives", func() {
		if !w.storeDown && !w.faultHappens(w.scenario.storeFail) {
			err = nil
			w.stored.PutSnapshot(id, snapshot)
			if w.faultHappens(0.1) {
				w.stored.CorruptSnapshot(id, snapshot.Version)
			}
		}
		s.n.later(0, "store answers", func() { w.resume(t) })
	})
	t.wait()
	return err
}

// replay rebuilds a block with the product's code.
func (w *world) replay(id board.BlockID) *store.BlockState {
	state, _, err := store.ReplayBlock(context.Background(), mem.NewShared(w.stored), id)
	if err != nil {
		w.fail("I6", "replay of block %v: %v", id, err)
	}
	return state
}
