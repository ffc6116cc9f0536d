package pastcache

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport/internal/picture"
)

// node is a Cache on the real past of an event. It must be made in a synctest bubble.
type node struct {
	*historytest.Event
	*replay.Past
	cache    *Cache
	settings board.Settings

	dir         string
	lowSpace    bool
	busy        bool
	blocksDrawn int
	afterBlock  func()
}

func newNode(t *testing.T) *node {
	n := &node{Event: historytest.NewEvent(t, mem.New()), settings: board.DefaultSettings(), dir: filepath.Join(t.TempDir(), "boards"), afterBlock: func() {}}
	n.settings.Width, n.settings.Height = 640, 230 // the last blocks are cut
	n.restart()
	return n
}

func (n *node) restart() {
	settings := func(context.Context) ([]board.SettingsRecord, error) {
		return []board.SettingsRecord{{Settings: n.settings}}, nil
	}
	log := slog.New(slog.DiscardHandler)
	n.Past = replay.New(n.Event.Store, history.NewRuleCache(n.Event.Store), settings, "", 1, log)
	n.cache = New(n, n, func() uint64 { return 1 }, log)
}

func (n *node) BoardsDir() string             { return n.dir }
func (n *node) HasSpace(context.Context) bool { return !n.lowSpace }

func (n *node) BlocksAt(ctx context.Context, atMs int64, ids []board.BlockID, visit func(board.BlockID, uint64, []board.PastChunk)) error {
	return n.Past.BlocksAt(ctx, atMs, ids, func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk) {
		n.blocksDrawn++
		visit(id, fingerprint, chunks)
		n.afterBlock()
	})
}

// paintEverywhere paints every chunk, also beyond the board's edge. The troll paints in two blocks.
func (n *node) paintEverywhere() Key {
	for i := range 14 * 6 {
		n.Paint("ann", board.Point{X: i % 14 * 50, Y: i / 14 * 50}, board.Colour(1+i%15))
	}
	n.Paint("troll", board.Point{X: 1, Y: 51}, 3)
	n.Paint("troll", board.Point{X: 351, Y: 101}, 3)
	return Key{AtMs: n.NowMs, Format: Packed}
}

const paintedBlocks = 7 * 3

func (n *node) run(j store.Job) {
	n.Run(j)
	time.Sleep(history.RuleMaxAge + 1)
}

func (n *node) removeTroll() {
	n.run(store.Job{Rect: board.Everywhere(), SinceMs: 1, Users: []board.UserID{"troll"}})
}

// get returns a board as a request does, and compares it with one that is drawn without a cache.
func (n *node) get(key Key) Info {
	n.T.Helper()
	ctx := n.T.Context()
	var body []byte
	info, ok := n.cache.Find(key, historytest.Must(n.RuleVersion(ctx)))
	file, err := io.ReadCloser(nil), os.ErrNotExist
	if ok {
		file, err = n.cache.Open(key, info)
	}
	if err == nil {
		body = historytest.Must(io.ReadAll(file))
		file.Close()
	} else {
		drawn := historytest.Must(n.cache.Draw(ctx, key))
		info, body = drawn.Info, drawn.Body
	}
	if key.Format.Gzipped() {
		body = historytest.Must(io.ReadAll(historytest.Must(gzip.NewReader(bytes.NewReader(body)))))
	}
	canvas := picture.NewCanvas(historytest.Must(key.Format.ViewWithin(key.View, &n.settings)))
	historytest.Must(n.BoardAt(ctx, key.AtMs, canvas.Rect, canvas.Add))
	if want := historytest.Must(key.Format.Encode(canvas, &n.settings, 1)); !bytes.Equal(body, want) {
		n.T.Fatalf("%+v differs from the past", key)
	}
	return info
}

func (n *node) wantDrawn(what string, blocks int) {
	n.T.Helper()
	if n.blocksDrawn != blocks {
		n.T.Errorf("%s: %d blocks were drawn, want %d", what, n.blocksDrawn, blocks)
	}
	n.blocksDrawn = 0
}

func (n *node) sweep() error {
	return n.cache.Worker(func() bool { return n.busy }).Round(n.T.Context())
}

func (n *node) files() []string { return historytest.Must(filepath.Glob(n.dir + "/*")) }

func inBubble(t *testing.T, test func(t *testing.T, n *node)) {
	synctest.Test(t, func(t *testing.T) { test(t, newNode(t)) })
}

func TestOnlyWhatARemovalTouchesIsDrawnAgain(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		key := n.paintEverywhere()
		earlier := Key{AtMs: key.AtMs - 2, Format: Packed}
		first, firstEarlier := n.get(key), n.get(earlier)
		n.wantDrawn("two boards", 2*paintedBlocks)
		n.restart()
		n.Paint("ann", board.Point{}, 9)
		if n.get(key) != first {
			t.Error("a restart has changed the board's name")
		}
		n.wantDrawn("after a restart", 0)

		n.removeTroll()
		if n.get(key).Hash == first.Hash || n.get(earlier) != firstEarlier {
			t.Error("only the board with the troll may get a new name, and must")
		}
		n.wantDrawn("after a removal", 2)
		n.run(store.Job{Undoes: 1, Rect: board.Everywhere()})
		if n.get(key) != first || len(n.files()) != 2 {
			t.Errorf("after an undo, the board lacks its first name, or old files are left: %v", n.files())
		}
	})
}

// Whatever moderators do, and whatever happens to the files, every board shows the public past.
func TestBoardsAgreeWithThePast(t *testing.T) {
	views := []picture.View{{}, {}, {Shrink: 2}, {Rect: board.Rect{Width: 500, Height: 500}}, {Rect: board.Rect{X: 500, Width: 500, Height: 500}}}
	people := []board.UserID{"ann", "bob", "cyd"}
	for seed := range uint64(5) {
		inBubble(t, func(t *testing.T, n *node) {
			r, tiles := rand.New(rand.NewPCG(seed, 1)), historytest.TilesOf(historytest.Stage)
			n.paintEverywhere()
			for range 40 {
				n.Paint(people[r.IntN(len(people))], tiles[r.IntN(len(tiles))], board.Colour(r.IntN(4)))
			}
			keys := []Key{{AtMs: n.NowMs, Format: PNG}, {AtMs: 0, Format: Packed}}
			for _, view := range views {
				keys = append(keys, Key{AtMs: n.NowMs - r.Int64N(20), View: view, Format: Packed})
			}
			for range 12 {
				for _, key := range keys {
					n.get(key)
				}
				n.run(n.RandomJob(r, people))
				if r.IntN(3) == 0 {
					n.restart()
				}
				if r.IntN(3) == 0 {
					historytest.Must(0, n.sweep())
				}
			}
		})
	}
}

func TestDamagedFilesAreReplaced(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		key := n.paintEverywhere()
		n.get(Key{AtMs: key.AtMs - 1, Format: Packed})
		other := historytest.Must(os.ReadFile(n.files()[0]))
		path := n.cache.path(key, n.get(key))
		good := historytest.Must(os.ReadFile(path))
		flipped := func(at int) []byte {
			content := slices.Clone(good)
			content[at] ^= 1
			return content
		}
		for _, content := range [][]byte{{}, good[:3], good[:len(good)/2], flipped(40), flipped(len(good) - 30), make([]byte, len(good)), other} {
			for _, restarts := range []bool{false, true} {
				historytest.Must(0, os.WriteFile(path, content, 0o600))
				if n.blocksDrawn = 0; restarts {
					n.restart()
				}
				n.get(key)
				n.get(key)
				n.wantDrawn("with a damaged file", paintedBlocks)
				if got := n.cache.Warnings(); len(got) != 1 || !strings.Contains(got[0], path+": the file is damaged") {
					t.Errorf("got the warnings %q, want one about the damage", got)
				}
				time.Sleep(filewarn.UnusableWarnedFor)
				n.get(key)
				if got := n.cache.Warnings(); got != nil {
					t.Errorf("long after the file was replaced: %q", got)
				}
			}
		}
	})
}

func TestRemovalWhileABoardIsDrawn(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		key := n.paintEverywhere()
		n.afterBlock = func() {
			if n.blocksDrawn == paintedBlocks {
				n.removeTroll()
			}
		}
		n.get(key)
		n.wantDrawn("the board, and then the troll's blocks", paintedBlocks+2)
	})
}

func TestJobsThatNeverEndGetNoOutdatedBoard(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.Paint("troll", board.Point{}, 3)
		key := Key{AtMs: n.NowMs, Format: Packed}
		n.removeTroll()
		n.afterBlock = func() { n.run(store.Job{Undoes: uint64(len(n.Jobs)), Rect: board.Everywhere()}) }
		if _, err := n.cache.Draw(t.Context(), key); !errors.Is(err, ErrChanging) || len(n.files()) > 0 {
			t.Errorf("got %v, and the files %v", err, n.files())
		}
	})
}

func TestNoFileKeepsShowingARemoval(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		popular := n.paintEverywhere()
		forgotten, untouched := Key{AtMs: popular.AtMs - 1, Format: Packed}, Key{AtMs: popular.AtMs - 2, Format: Packed}
		n.get(forgotten)
		kept := n.cache.path(untouched, n.get(untouched))
		time.Sleep(popularFor + time.Second)
		n.get(popular)
		historytest.Must(0, os.WriteFile(filepath.Join(n.dir, "left by a crash"), nil, 0o600))
		n.removeTroll()
		n.blocksDrawn = 0
		historytest.Must(0, n.sweep())
		n.wantDrawn("the worker", 2)
		files := n.files()
		if want := []string{kept, n.cache.path(popular, n.get(popular))}; !slices.Equal(files, want) {
			t.Errorf("got the files %v, want %v", files, want)
		}
		n.wantDrawn("a visitor afterwards", 0)

		n.busy = true
		n.run(store.Job{Undoes: 1, Rect: board.Everywhere()})
		historytest.Must(0, n.sweep())
		if n.wantDrawn("the worker of a busy node", 0); !slices.Equal(n.files(), []string{kept}) {
			t.Errorf("a busy node keeps %v, want only %s", n.files(), kept)
		}
	})
}

func TestTheWorkerGivesWayToVisitorsForALimitedTime(t *testing.T) {
	for visitors, want := range []time.Duration{0, giveWayMax} {
		inBubble(t, func(t *testing.T, n *node) {
			key := n.paintEverywhere()
			var callsDuringDraw int32
			n.afterBlock = func() { callsDuringDraw = n.cache.drawCalls.Load() }
			n.get(key)
			n.removeTroll()
			n.blocksDrawn = 0
			n.cache.drawCalls.Add(int32(visitors) * callsDuringDraw) // as if a visitor's board were always being drawn
			began := time.Now()
			historytest.Must(0, n.sweep())
			if waited := time.Since(began).Truncate(time.Second); waited != want {
				t.Errorf("with %d visitors, the worker has waited %v, want %v", visitors, waited, want)
			}
			n.wantDrawn("the worker", 2)
		})
	}
}

func TestFullDisk(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		key := n.paintEverywhere()
		n.get(key)
		n.lowSpace = true
		n.get(Key{AtMs: key.AtMs - 1, Format: Packed})
		if len(n.files()) != 1 {
			t.Errorf("a board was stored although placements need the space: %v", n.files())
		}
		if err := n.sweep(); err != nil || len(n.files()) != 0 {
			t.Errorf("the worker has not made room: %v, %v", n.files(), err)
		}

		n.lowSpace = false
		historytest.Must(0, errors.Join(os.Remove(n.dir), os.WriteFile(n.dir, nil, 0o600))) // no file can be written there
		n.get(key)
		if got := n.cache.Warnings(); len(got) != 1 || !strings.HasPrefix(got[0], "cannot save past boards") {
			t.Errorf("when the disk refuses files: %q", got)
		}
		historytest.Must(0, os.Remove(n.dir))
		n.get(key)
		if err := n.sweep(); err != nil || len(n.files()) != 1 || n.cache.Warnings() != nil {
			t.Errorf("when the disk works again: %v, %v, %q", n.files(), err, n.cache.Warnings())
		}
	})
}

func TestEverySecondStaysWithinTheBounds(t *testing.T) {
	for _, bound := range []string{"files", "bytes"} {
		inBubble(t, func(t *testing.T, n *node) {
			n.paintEverywhere()
			stop := Key{AtMs: 120_000, Format: Packed}
			if n.get(stop); bound == "files" {
				n.cache.filesMax = 5
			} else {
				n.cache.bytesMax = 5 * historytest.Must(os.Stat(n.files()[0])).Size()
			}
			for second := range int64(20) {
				time.Sleep(time.Second)
				n.get(Key{AtMs: 121_000 + second*1000, Format: Packed})
			}
			n.blocksDrawn = 0
			n.get(stop)
			n.get(Key{AtMs: 140_000, Format: Packed})
			if n.wantDrawn("the slider's stop, and the last second", 0); len(n.files()) != 5 {
				t.Errorf("bound on %s: got %d files, want 5", bound, len(n.files()))
			}
			time.Sleep(minuteBonus + time.Second)
			for second := range int64(5) {
				n.get(Key{AtMs: 150_000 + second*1000, Format: Packed})
			}
			if _, kept := n.cache.entry(stop); kept {
				t.Errorf("bound on %s: a stop that nobody uses keeps its place for ever", bound)
			}
		})
	}
}

// The bubble's clock advances only in the sleeps, so each block takes exactly a millisecond.
func TestDrawingRestsAQuarterAsLongAsItWorks(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		key, began := n.paintEverywhere(), time.Now()
		n.afterBlock = func() { time.Sleep(time.Millisecond) }
		historytest.Must(n.cache.Draw(t.Context(), key))
		historytest.Must(n.cache.Draw(t.Context(), key)) // it waits for the last rest
		if took, want := time.Since(began), paintedBlocks*1250*time.Microsecond; took != want {
			t.Errorf("took %v, want %v", took, want)
		}
	})
}

func TestSlowClientsHoldFewFiles(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		key := n.paintEverywhere()
		info := n.get(key)
		for range openFilesMax - 1 {
			defer historytest.Must(n.cache.Open(key, info)).Close()
		}
		last := historytest.Must(n.cache.Open(key, info))
		if _, err := n.cache.Open(key, info); !errors.Is(err, errTooManyOpen) {
			t.Errorf("got %v", err)
		}
		n.blocksDrawn = 0
		n.get(key)
		n.wantDrawn("a further visitor", 0)
		last.Close()
		historytest.Must(n.cache.Open(key, info)).Close()
	})
}
