package backup

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testwait"
)

// These tests run a real node in virtual time. Each call to its store takes a random time, so the copy reads every partition at another moment.

const stormUsers, stormSide = 24, 300

var await = testwait.Within(time.Minute)

func stormUser(n int) board.UserID { return board.UserID(fmt.Sprint("user", n)) }

// slowStore returns a store over data whose calls take up to limit.
func slowStore(data *mem.Data, limit time.Duration) *mem.Store {
	st := mem.NewShared(data)
	st.SetScript(func(mem.Call) mem.Outcome { return mem.Normal().After(rand.N(limit)) })
	return st
}

// memLoader loads parts into a store in memory, because the embedded store cannot run in virtual time.
type memLoader struct{ *mem.Store }

func (l memLoader) Load(_ context.Context, part *store.Part) error {
	p, data := part.Partition, l.Data()
	commit := func(head store.Head, rows []store.Row) {
		data.Commit((&store.Commit{Partition: p, Head: head, Rows: rows}).Clone())
	}
	switch {
	case p.Class == store.ClassClaims:
		commit(store.Head{}, part.Rows)
	case p.IsJournal():
		for i := range part.Rows {
			commit(copiedHead(data.Head(p).Version+1), part.Rows[i:i+1])
		}
	default:
		next := part.Head
		next.Attempt = 1
		for next.Version = data.Head(p).Version + 1; ; next.Version++ {
			if commit(next, part.Rows); next.Version >= part.Head.Version {
				break
			}
		}
	}
	return nil
}

func startNode(t *testing.T, st store.Store) *actors.System {
	t.Helper()
	c := actors.DefaultConfig()
	c.Node, c.Store, c.Metrics, c.Logger = actors.Node{ID: 1, Address: "alone", Incarnation: rand.Uint64()}, st, prometheus.NewRegistry(), discardLog
	c.Board.Width, c.Board.Height, c.Board.CooldownMs, c.Board.SavedTurns = stormSide, stormSide, 20, 3
	node, err := actors.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	await(t, "the node to be ready", func() bool { return node.Reader.Readiness().Ready })
	return node
}

func stopNode(node *actors.System) {
	node.Stop(context.Background())
	time.Sleep(5 * time.Second) // protoactor's timers must end before the bubble does
}

// placeAnywhere makes one attempt, and returns its nonce if the placement was recorded.
func placeAnywhere(ctx context.Context, node *actors.System, user board.UserID) (nonce uint64, recorded bool) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	r := board.PlaceRequest{User: user, Nonce: rand.Uint64(), At: board.Point{X: rand.N(stormSide), Y: rand.N(stormSide)}, Colour: 5}
	verdict := node.Sessions.Place(ctx, r, player.Sender{}).Verdict
	return r.Nonce, ctx.Err() == nil && (verdict == board.VerdictAccepted || verdict == board.VerdictCharged)
}

// storm lets users place, while an operator rolls tiles back and changes the settings. It runs until ctx ends.
func storm(ctx context.Context, node *actors.System, running *sync.WaitGroup) {
	every := func(pause time.Duration, do func()) {
		running.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(pause) {
				do()
			}
		})
	}
	for n := range stormUsers {
		every(20*time.Millisecond, func() { placeAnywhere(ctx, node, stormUser(n)) })
	}
	every(700*time.Millisecond, func() {
		_, _ = node.Operator.Rollback(ctx, board.Job{By: "op", Rect: board.Rect{Width: 200, Height: 100}, SinceMs: 1})
	})
	every(300*time.Millisecond, func() {
		now := node.Reader.Settings()
		now.CooldownMs ^= 1
		_, _ = node.Operator.ChangeSettings(ctx, now.Version, now.Settings, "op", "")
	})
}

// placements counts the placements in the journals by nonce. A job's placements have its number as their nonce.
func placements(t *testing.T, data *mem.Data) (ofUsers, ofJobs map[uint64]int) {
	ofUsers, ofJobs = map[uint64]int{}, map[uint64]int{}
	for _, b := range data.Blocks() {
		for commit, err := range store.Commits(t.Context(), mem.NewShared(data), b, 1) {
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range commit.Placements {
				if p.Kind == board.KindUser {
					ofUsers[p.Nonce]++
				} else {
					ofJobs[p.Nonce]++
				}
			}
		}
	}
	return ofUsers, ofJobs
}

// recorded returns the nonces of the users' placements that are on the board or in an outbox.
func recorded(t *testing.T, data *mem.Data) map[uint64]int {
	nonces, _ := placements(t, data)
	for shard := range board.UserShards {
		state, _ := store.DecodeShardState(shard, data.Head(store.Shard(shard)).State)
		for _, r := range state.Outbox {
			nonces[r.Nonce]++
		}
	}
	return nonces
}

// TestCopyDuringAStorm: every copy of a busy board has all that was recorded before it began, keeps the invariants, and takes new placements.
func TestCopyDuringAStorm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := mem.NewData()
		node := startNode(t, slowStore(source, 20*time.Millisecond))
		ctx, endStorm := context.WithCancel(t.Context())
		var running, copying sync.WaitGroup
		storm(ctx, node, &running)
		copies, before := make([]*mem.Store, 8), make([]map[uint64]int, 8)
		for i := range copies {
			time.Sleep(150 * time.Millisecond)
			copies[i], before[i] = mem.New(), recorded(t, source)
			from := mem.NewShared(source)
			from.SetScript(func(c mem.Call) mem.Outcome {
				if c.Op == mem.OpHead && c.Partition.Class == store.ClassBlock {
					return mem.Normal().After(rand.N(200 * time.Millisecond)) // users place in several blocks meanwhile
				}
				return mem.Normal().After(rand.N(10 * time.Millisecond))
			})
			copying.Go(func() {
				if err := copyBoard(t.Context(), from, memLoader{copies[i]}, nil); err != nil {
					t.Error(err)
				}
			})
		}
		copying.Wait()
		endStorm()
		running.Wait()
		stopNode(node)
		for i, copied := range copies {
			checkCopy(t, copied, before[i])
		}
	})
}

// checkCopy serves a copy, lets each user place, and checks the journals.
func checkCopy(t *testing.T, copied *mem.Store, before map[uint64]int) {
	node := startNode(t, copied)
	defer stopNode(node)
	for n := range stormUsers {
		await(t, "a new placement", func() bool {
			nonce, recorded := placeAnywhere(t.Context(), node, stormUser(n))
			if recorded {
				before[nonce]++
			}
			return recorded
		})
	}
	await(t, "all jobs to end", func() bool {
		jobs, err := node.Operator.Jobs(t.Context())
		return err == nil && !slices.ContainsFunc(jobs, func(j board.Job) bool { return !j.Done }) && node.Operator.Unfinished() == 0
	})
	if report, err := node.Operator.Verify(t.Context(), nil); err != nil || report.Count > 0 {
		t.Errorf("verify: got %+v, %v", report.Violations, err)
	}
	ofUsers, ofJobs := placements(t, copied.Data())
	for nonce := range before {
		if ofUsers[nonce] != 1 {
			t.Errorf("a recorded placement is on the board %d times", ofUsers[nonce])
		}
	}
	jobs, err := store.ReadJobs(t.Context(), copied)
	for _, job := range jobs {
		delete(ofJobs, job.Number)
	}
	if err != nil || len(ofJobs) > 0 {
		t.Errorf("the copy has placements of %d jobs that it does not know: %v", len(ofJobs), err)
	}
}

// TestCopyDuringClaims: each name in a copy is reserved there too. Otherwise a second person could claim it after the restore.
func TestCopyDuringClaims(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source, copied := mem.New(), mem.New()
		names, err := people.Open(t.Context(), people.Config{Store: source, Log: discardLog})
		if err != nil {
			t.Fatal(err)
		}
		defer names.Close()
		claim := func(n int) board.Claim {
			name := board.UserID(fmt.Sprintf("player %c%c", 'A'+n/26, 'A'+n%26))
			return board.Claim{User: board.UserID(fmt.Sprint("anon-", n)), Name: name, Account: fmt.Sprint("account", n)}
		}
		const players = 600
		claimed := 0
		var claiming sync.WaitGroup
		claiming.Go(func() {
			for n := range players {
				time.Sleep(3 * time.Millisecond)
				if _, err := names.Names.Claim(t.Context(), claim(n)); err == nil { // some names look alike
					claimed++
				}
			}
		})
		if err := copyBoard(t.Context(), slowStore(source.Data(), 20*time.Millisecond), memLoader{copied}, nil); err != nil {
			t.Fatal(err)
		}
		claiming.Wait()
		restored, err := people.Open(t.Context(), people.Config{Store: copied, Log: discardLog})
		if err != nil {
			t.Fatal(err)
		}
		defer restored.Close()
		found := 0
		for n := range players {
			name, _ := restored.Directory.NameOf(t.Context(), claim(n).User)
			if name == board.Name(claim(n).Name) {
				if found++; restored.Names.CheckFree(t.Context(), name) == nil {
					t.Errorf("%q has an owner, but is free", name)
				}
			} else if _, err := restored.Directory.ByAccount(t.Context(), claim(n).Account); err == nil {
				t.Errorf("the account of %q has no user", claim(n).Name)
			}
		}
		if found == 0 || found > claimed-100 {
			t.Errorf("the copy has %d of %d names, so it did not run during the claims", found, claimed)
		}
	})
}

// A ban that is written after its user's row was copied, but before the cut, is in the copy. The journal of people may record it.
func TestCopyHasABanBeforeTheCut(t *testing.T) {
	source, copied := mem.New(), mem.New()
	ban := store.Ban{BannedUntilMs: board.BannedForever}
	err := copyBoard(t.Context(), source, memLoader{copied}, func(phase string, done, total int64) {
		if phase == "users" && done == total {
			row := store.UserRow{Ban: ban}
			_, err := source.Commit(t.Context(), &store.Commit{
				Partition: store.Shard(board.UserID("eve").Shard()),
				Head:      store.Head{Version: 1, Attempt: 1, State: (&store.ShardState{}).AppendTo(nil)},
				Rows:      []store.Row{{Key: "eve", Value: row.AppendTo(nil)}},
			})
			if err := errors.Join(err, store.IndexBans(t.Context(), source, "eve")); err != nil {
				t.Error(err)
			}
		}
	})
	if row, _ := store.ReadUserRow(t.Context(), copied, "eve"); err != nil || row.Ban != ban {
		t.Errorf("got %+v, %v; want the ban", row, err)
	}
}

// A user who places after their row was copied, but before the cut, keeps their cooldown and their saved turns.
func TestCopyHasSavedTurnsBeforeTheCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source, copied := mem.New(), mem.New()
		node := startNode(t, source)
		defer stopNode(node)
		placeAndRest := func() {
			placeAnywhere(t.Context(), node, "ann")
			time.Sleep(time.Minute)
		}
		placeAndRest()
		err := copyBoard(t.Context(), source, memLoader{copied}, func(phase string, done, total int64) {
			if phase == "users" && done == total {
				placeAndRest()
			}
		})
		want, _ := store.ReadUserRow(t.Context(), source, "ann")
		if got, _ := store.ReadUserRow(t.Context(), copied, "ann"); err != nil || got.Turn != 2 || got.AtMs != want.AtMs || got.SavedMs != want.SavedMs || got.SavedMs == 0 {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	})
}
