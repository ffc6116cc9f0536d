package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// startNode returns the Past of a node that has the event's clock.
func startNode(e *historytest.Event, step int, cacheDir string) *Past {
	p := pastWithFiles(e.Store, step, cacheDir)
	p.now = func() time.Time { return time.UnixMilli(e.NowMs) }
	return p
}

func filesIn(cacheDir string) []string { return must(filepath.Glob(cacheDir + "/past/*/*/*")) }

// spoilFile deletes or damages one file of a cache folder, or puts back what it or another file held earlier.
// earlier has the first content that spoilFile has seen of each file.
func spoilFile(r *rand.Rand, cacheDir string, earlier map[string][]byte) error {
	files := filesIn(cacheDir)
	if len(files) == 0 {
		return nil
	}
	path := files[r.IntN(len(files))]
	if r.IntN(2) == 0 {
		path = filepath.Join(filepath.Dir(path), "index")
	}
	content, _ := os.ReadFile(path)
	if earlier[path] == nil {
		earlier[path] = slices.Clone(content)
	}
	switch n := r.IntN(6); {
	case n == 0 || len(content) == 0:
		return os.RemoveAll(path)
	case n == 1:
		content = content[:r.IntN(len(content))]
	case n == 2:
		content[len(content)-1] ^= 1
	case n == 3:
		content = must(os.ReadFile(files[r.IntN(len(files))]))
	default:
		content = earlier[path]
	}
	return os.WriteFile(path, content, 0o600)
}

func stageOf(b *board.PastBoard) []board.Colour {
	p := history.NewPicture(stage)
	for _, c := range b.Chunks {
		for _, at := range historytest.TilesOf(stage) {
			if at.Chunk() == c.Chunk {
				p.Set(at, c.Tiles[at.Tile()])
			}
		}
	}
	return p.Colours
}

// check compares past boards, the film and the heat map with the model.
func check(e *historytest.Event, past *Past, atMs int64) error {
	ctx, public := e.T.Context(), e.Public()
	want := historytest.ReplayOf(public, atMs)
	if got := stageOf(must(publicAt(ctx, past, atMs))); !slices.Equal(got, want) {
		return fmt.Errorf("the board at %d is %v, want %v", atMs, got, want)
	}
	if got, want := stageOf(must(wholeAt(ctx, past, past.UnfilteredBoardAt, atMs))), must(history.BoardAt(ctx, e.Store, stage, atMs)); !slices.Equal(got, want.Colours) {
		return fmt.Errorf("the staff's board at %d is %v, want %v", atMs, got, want.Colours)
	}
	film := history.NewPicture(stage)
	for p, err := range history.PublicPlacements(ctx, e.Store, history.Span{ToMs: atMs + 1}, nil) {
		p = must(p, err)
		film.Set(p.Point(), p.Colour)
	}
	if !slices.Equal(film.Colours, want) {
		return fmt.Errorf("the film at %d shows %v, want %v", atMs, film.Colours, want)
	}
	const windowMs = 5 * hourMs
	heat := must(past.Heat(ctx, e.NowMs+1-windowMs, e.NowMs+1, board.Rect{Width: 200, Height: 200}, 1))
	for _, l := range historytest.ByPlayers(public) {
		if l.AtMs > e.NowMs-windowMs {
			heat.Counts[l.At.Y*heat.Width+l.At.X]--
		}
	}
	if i := slices.IndexFunc(heat.Counts, func(n uint32) bool { return n != 0 }); i >= 0 {
		return fmt.Errorf("tile %d of the heat map is off by %d", i, int32(heat.Counts[i]))
	}
	return nil
}

// seenPictures has the chunks that each fingerprint stood for, by time and block.
type seenPictures map[int64]map[[2]uint64][]board.PastChunk

// check checks that no fingerprint of this time, or of an earlier call's, has got another picture.
func (seen seenPictures) check(ctx context.Context, past *Past, atMs int64) (err error) {
	if seen[atMs] == nil {
		seen[atMs] = map[[2]uint64][]board.PastChunk{}
	}
	for atMs, pictures := range seen {
		fingerprints, _, readErr := past.Fingerprints(ctx, atMs, stage)
		ids := slices.Collect(maps.Keys(must(fingerprints, readErr)))
		must(0, past.BlocksAt(ctx, atMs, ids, func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk) {
			key := [2]uint64{uint64(id), fingerprint}
			if earlier := pictures[key]; fingerprint != fingerprints[id] || earlier != nil && !reflect.DeepEqual(earlier, chunks) {
				err = fmt.Errorf("block %d at %d has the fingerprint of another picture", id, atMs)
			}
			pictures[key] = chunks
		}))
	}
	return err
}

// Whatever people place and moderators take back, the public past is a replay without the hidden placements.
// One node keeps running. Another restarts, without files or with some that may be damaged or old.
// When this fails, visitors see what was rolled back, or miss honest work.
func TestPublicPastAgreesWithANaiveReplay(t *testing.T) {
	people := []board.UserID{"ann", "bob", "cyd", "dan", "eve", "fay"}
	for seed := range uint64(25) {
		synctest.Test(t, func(t *testing.T) {
			r, e := rand.New(rand.NewPCG(seed, 1)), historytest.NewEvent(t, mem.New())
			running, cacheDir, earlier := startNode(e, 4, ""), t.TempDir(), map[string][]byte{}
			if seed%2 == 1 { // only a node with files finds anchors
				running = startNode(e, 4, t.TempDir())
			}
			seen := seenPictures{}
			for step := range 25 {
				if step > 0 && r.IntN(3) == 0 {
					e.PaintLate(r)
				}
				for range 1 + r.IntN(8) {
					e.NowMs += []int64{0, 0, 2 * history.ClockMarginMs, hourMs}[r.IntN(4)]
					e.Paint(people[r.IntN(len(people))], historytest.TilesOf(stage)[r.IntN(stage.Width*stage.Height)], board.Colour(r.IntN(4)))
				}
				if e.NowMs += r.Int64N(2) * 2 * history.ClockMarginMs; r.IntN(3) > 0 {
					before := len(historytest.ByPlayers(e.Public()))
					e.Run(e.RandomJob(r, people))
					changed := before - len(historytest.ByPlayers(e.Public()))
					if got := must(history.CountChanged(t.Context(), e.Store, e.Jobs[:len(e.Jobs)-1], e.Jobs)).Placements; got != max(changed, -changed) {
						t.Fatalf("seed %d, step %d: the job changes %d placements, want %d", seed, step, got, changed)
					}
				}
				time.Sleep(history.RuleMaxAge + 1)
				restarted := []string{"", cacheDir, cacheDir}[r.IntN(3)]
				if err := errors.Join(
					check(e, running, e.SomeTime(r)), check(e, running, e.NowMs), seen.check(t.Context(), running, e.SomeTime(r)),
					spoilFile(r, cacheDir, earlier), check(e, startNode(e, 4, restarted), e.SomeTime(r)),
				); err != nil {
					t.Fatalf("seed %d, step %d: %v\njobs: %+v", seed, step, err, e.Jobs)
				}
			}
		})
	}
}

// Moderators usually roll back a troll's whole history. That must not make the node replay everybody's: not for
// past boards, not for the heat map, and not after a restart.
func TestRollbackReadsOnlyWhatItAffects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const placements = 2000
		st, cacheDir := &storetest.CountingStore{Store: mem.New()}, t.TempDir()
		e := historytest.NewEvent(t, st)
		e.Paint("troll", board.Point{X: stage.X, Y: stage.Y}, 15)
		firstMs, past := e.NowMs, startNode(e, 16, cacheDir)
		for i := range placements {
			e.NowMs += 60_000
			e.Paint("ann", historytest.TilesOf(stage)[1+i%11], board.Colour(i%5))
		}
		heat := func() *board.Heat { return must(past.Heat(t.Context(), 0, 2*placements*60_000, stage, 1)) }
		cheap := func(what string, limit int, right func() bool) {
			if st.Reads = 0; !right() || st.Reads > limit {
				t.Errorf("%s after job %d: wrong, or %d reads are more than %d", what, len(e.Jobs), st.Reads, limit)
			}
		}
		boards := func() bool {
			return !slices.ContainsFunc([]int64{firstMs, e.NowMs}, func(atMs int64) bool {
				return !slices.Equal(stageOf(must(publicAt(t.Context(), past, atMs))), historytest.ReplayOf(e.Public(), atMs))
			})
		}
		for _, j := range []store.Job{{Rect: stage, SinceMs: 1, Users: []board.UserID{"troll"}}, {Rect: stage, SinceMs: e.NowMs - hourMs}} {
			boards()
			heat()
			e.Run(j)
			e.WriteSnapshots()
			time.Sleep(history.RuleMaxAge + 1)
			cheap("past boards", placements/8, boards)
			if len(j.Users) > 0 { // the troll's block has a tenth of the placements
				cheap("the heat map", placements/8, func() bool { return heat().Counts[0] == 0 })
			}
			past = startNode(e, 16, cacheDir)
			cheap("a restart", 4*16, boards)
		}
	})
}

// A removal covers a troll's whole history. It must not read all that others have painted on those tiles since.
func TestRemovalSkipsWhatWasPaintedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const placements = 2000
		st, at := &storetest.CountingStore{Store: mem.New()}, board.Point{X: stage.X, Y: stage.Y}
		e := historytest.NewEvent(t, st)
		for i := range placements {
			e.NowMs += 60_000
			e.Paint(cmp.Or(map[int]board.UserID{5: "troll", 1000: "vandal"}[i], "ann"), at, board.Colour(i%15))
		}
		past := startNode(e, 16, t.TempDir())
		for _, user := range []board.UserID{"vandal", "troll"} {
			must(publicAt(t.Context(), past, e.NowMs))
			e.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{user}})
			time.Sleep(history.RuleMaxAge + 1)
			st.Reads = 0
			must(publicAt(t.Context(), past, e.NowMs))
			if st.Reads > placements/20 {
				t.Errorf("the removal of %s took %d reads", user, st.Reads)
			}
		}
		for _, layer := range e.Layers {
			if layer.User == "ann" {
				continue
			}
			if err := check(e, past, layer.AtMs); err != nil {
				t.Error(err)
			}
		}
	})
}

// Few tiles get long histories with late placements, so most removals begin their walks at anchors.
func TestRemovalsFromLongHistoriesAgreeWithANaiveReplay(t *testing.T) {
	people := []board.UserID{"ann", "bob", "cyd", "dan"}
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			r, e := rand.New(rand.NewPCG(seed, 2)), historytest.NewEvent(t, mem.New())
			var times []int64
			for i := range 80 {
				user := people[r.IntN(len(people))]
				e.NowMs = (10 + int64(i)) * hourMs
				if r.IntN(5) == 0 { // it has waited in an outbox
					user, e.NowMs = board.UserID(fmt.Sprint("late-", i)), e.NowMs-r.Int64N(6*hourMs)
				}
				e.Paint(user, historytest.TilesOf(stage)[r.IntN(2)], board.Colour(r.IntN(16)))
				times = append(times, e.NowMs)
			}
			e.NowMs = 200 * hourMs
			past := startNode(e, 3, t.TempDir())
			for range 6 {
				must(publicAt(t.Context(), past, e.NowMs))
				one := e.Layers[r.IntN(len(times))]
				e.Run(store.Job{Rect: stage, SinceMs: one.AtMs, UntilMs: one.AtMs + r.Int64N(20*hourMs) + 1, Users: []board.UserID{one.User}})
				time.Sleep(history.RuleMaxAge + 1)
				public := e.Public()
				for _, atMs := range times {
					if got, want := stageOf(must(publicAt(t.Context(), past, atMs))), historytest.ReplayOf(public, atMs); !slices.Equal(got, want) {
						t.Fatalf("seed %d: the board at %d is %v, want %v\njobs: %+v", seed, atMs, got, want, e.Jobs)
					}
				}
			}
		})
	}
}

// An operator may put back an old copy of the store, which keeps its epoch. The files of the lost history must not be used.
func TestFilesOfAnotherHistoryAreIgnored(t *testing.T) {
	cacheDir := t.TempDir()
	for i, troll := range []board.UserID{"ann", "bob", "ann"} {
		e := historytest.NewEvent(t, mem.New())
		e.NowMs += int64(i / 2) // the second history differs only in its job, and the third also in its placements
		for n := range 10 {
			e.Paint([]board.UserID{"ann", "bob"}[n%2], historytest.TilesOf(stage)[n%3], board.Colour(n+i/2))
		}
		paintedMs := e.NowMs
		for _, at := range historytest.TilesOf(stage)[:3] { // so that the rollback writes nothing
			e.Paint("cyd", at, 15)
		}
		e.NowMs += int64(i % 2)
		e.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{troll}})
		for atMs := paintedMs - 10; atMs <= e.NowMs; atMs++ {
			if err := check(e, startNode(e, 4, cacheDir), atMs); err != nil {
				t.Fatalf("history %d: %v", i, err)
			}
		}
	}
}

// The page of a finished event is kept for ever. So its film must not miss a rollback, however recent.
func TestPicturesIncludeTheNewestJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := historytest.NewEvent(t, mem.New())
		e.Paint("troll", board.Point{X: stage.X, Y: stage.Y}, 15)
		past, paintedMs := startNode(e, 4, ""), e.NowMs
		must(publicAt(t.Context(), past, paintedMs))
		e.Run(store.Job{Rect: stage, SinceMs: 1})
		for picture, err := range past.Pictures(t.Context(), stage, []int64{paintedMs}) {
			if err != nil || slices.Max(picture.Colours) != 0 {
				t.Errorf("got %v, %v; want an empty picture", picture, err)
			}
		}
	})
}

// A node that cannot check for rollbacks must not fall back to what it knew before.
func TestNoPastWithoutTheRule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := &historytest.JobsDown{Store: mem.New()}
		e, past := historytest.NewEvent(t, st), pastWithStep(st, 4)
		e.Paint("troll", board.Point{X: stage.X, Y: stage.Y}, 15)
		paintedMs := e.NowMs
		must(publicAt(t.Context(), past, paintedMs))
		e.Run(store.Job{Rect: stage, SinceMs: 1})
		st.Down = true
		time.Sleep(history.RuleMaxAge + 1)
		_, boardErr := publicAt(t.Context(), past, paintedMs)
		_, heatErr := past.Heat(t.Context(), 0, e.NowMs, stage, 1)
		if !errors.Is(boardErr, board.ErrRollbacksUnknown) || !errors.Is(heatErr, board.ErrRollbacksUnknown) {
			t.Errorf("board: %v; heat map: %v", boardErr, heatErr)
		}
		st.Down = false
		if err := check(e, past, paintedMs); err != nil {
			t.Error(err)
		}
	})
}

// Otherwise every placement and every job would make the node draw its stored boards again.
func TestFingerprintsChangeOnlyWithThePicture(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, left, right := historytest.NewEvent(t, mem.New()), board.Point{X: 99}, board.Point{X: 100}
		e.Paint("ann", left, 1)
		e.Paint("ann", right, 1)
		earlyMs := e.NowMs
		e.Paint("troll", left, 2)
		lateMs, past := e.NowMs, startNode(e, checkpointStep, "")
		read := func(atMs int64) map[board.BlockID]uint64 {
			fingerprints, _, err := past.Fingerprints(t.Context(), atMs, board.Everywhere())
			return must(fingerprints, err)
		}
		early, late := read(earlyMs), read(lateMs)
		e.Paint("ann", right, 3)
		e.Paint("ann", board.Point{X: 500}, 3)
		e.Run(store.Job{Rect: board.Everywhere(), SinceMs: 1, Users: []board.UserID{"troll"}})
		time.Sleep(history.RuleMaxAge + 1)
		if now := read(earlyMs); !maps.Equal(now, early) {
			t.Errorf("before the troll came: got %v, want %v", now, early)
		}
		if now := read(lateMs); len(now) != 2 || now[left.Block()] == late[left.Block()] || now[right.Block()] != late[right.Block()] {
			t.Errorf("got %v after %v, but only the troll's block may change, and must", now, late)
		}
		e.Add(board.Placement{User: "bob", Colour: 4, AtMs: earlyMs}, right) // it has waited in an outbox
		if now := read(earlyMs); now[left.Block()] != early[left.Block()] || now[right.Block()] == early[right.Block()] {
			t.Errorf("got %v after %v, but only the block with the late placement may change, and must", now, early)
		}
	})
}
