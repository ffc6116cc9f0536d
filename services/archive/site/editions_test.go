package site

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/services/people/groups/artwork"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// slowGroups makes each replay take a minute.
type slowGroups struct {
	fakeGroups
	begun, running atomic.Int32
}

func (g *slowGroups) TemplatesAt(ctx context.Context, _ int64) ([]artwork.Version, map[board.UserID]board.GroupID, error) {
	g.begun.Add(1)
	g.running.Add(1)
	defer g.running.Add(-1)
	select {
	case <-time.After(time.Minute):
	case <-ctx.Done():
	}
	return nil, nil, ctx.Err()
}

// party is a board in its first event. Use it in a synctest bubble.
type party struct {
	*Library
	t        *testing.T
	writer   *storetest.Writer
	groups   slowGroups
	settings atomic.Pointer[board.SettingsRecord]
	round    func(context.Context) error
}

func startParty(t *testing.T) *party {
	st := mem.New()
	p := &party{t: t, writer: storetest.NewWriter(t, st)}
	p.settings.Store(&board.SettingsRecord{})
	p.setClosed(false)
	settings := func(ctx context.Context) ([]board.SettingsRecord, error) { return store.ReadSettings(ctx, st, 1) }
	p.Library = NewLibrary(Config{
		Dir: t.TempDir(), Store: st,
		Past:        replay.New(st, history.NewRuleCache(st), settings, "", 0, slog.New(slog.DiscardHandler)),
		Corrections: corrections{}, Groups: &p.groups,
		Settings: func() board.SettingsRecord { return *p.settings.Load() },
	})
	p.round = p.ClosingWorker().Round
	t.Cleanup(p.Close)
	return p
}

func (p *party) setClosed(closed bool) {
	time.Sleep(time.Millisecond)
	r := board.SettingsRecord{Settings: board.DefaultSettings(), AtMs: time.Now().UnixMilli()}
	r.Version, r.Width, r.Height, r.Frozen = p.settings.Load().Version+1, 10, 10, closed
	p.writer.Commit(store.Settings(), store.Row{Value: encode(p.t, r)})
	p.settings.Store(&r)
}

func (p *party) paint(kind board.Kind) {
	p.writer.Add(board.Placement{User: "ann", Kind: kind, Colour: red, AtMs: time.Now().UnixMilli()}, board.Point{})
}

// work runs the closing worker for some time.
func (p *party) work(d time.Duration) {
	for range d / closedEvery {
		if err := p.round(p.t.Context()); err != nil {
			p.t.Fatal(err)
		}
		time.Sleep(closedEvery)
	}
	synctest.Wait()
}

// hasPage fails the test if the page needs a replay first.
func (p *party) hasPage() bool {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Millisecond)
	defer cancel()
	page, err := p.OpenEvent(ctx, 1, false)
	if errors.Is(err, os.ErrNotExist) {
		return false
	}
	if err != nil {
		p.t.Fatal(err)
	}
	page.Close()
	return true
}

// When this fails, the first visitors wait for the atlas, or a host who changes her mind keeps a core busy for minutes.
func TestTheAtlasIsBuiltAtTheLastClosing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startParty(t)
		p.paint(board.KindUser)
		for range 5 {
			p.setClosed(true)
			p.work(2 * closedEvery)
			p.setClosed(false)
			p.work(closedEvery)
			if p.groups.running.Load() > 0 || p.hasPage() {
				t.Fatal("the board has reopened, but its atlas is still being built or served")
			}
		}
		p.setClosed(true)
		p.work(10 * time.Minute)
		files, _ := filepath.Glob(filepath.Join(p.cfg.Dir, "*"))
		if !p.hasPage() || p.groups.begun.Load() != 6 || len(files) != 1 {
			t.Errorf("six closings made %d replays, and left %q", p.groups.begun.Load(), files)
		}
		p.setClosed(false)
		if p.hasPage() {
			t.Error("the atlas is not withdrawn")
		}
	})
}

// When this fails, visitors wait minutes for an atlas that has not changed, or get one with a removed drawing.
func TestOnlyAChangeCausesAnotherReplay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startParty(t)
		jobs := historytest.NewEvent(t, p.cfg.Store)
		jobs.Writer = p.writer
		all := board.Rect{Width: 10, Height: 10}
		run := func(j store.Job) func() {
			return func() {
				jobs.NowMs = time.Now().UnixMilli()
				jobs.Run(j)
			}
		}
		rollBack := func(user board.UserID) func() {
			return run(store.Job{Rect: all, SinceMs: 1, Users: []board.UserID{user}})
		}
		p.paint(board.KindUser)
		var picture []byte
		for _, step := range []struct {
			name   string
			do     func()
			replay bool
		}{
			{"the closing", func() { p.setClosed(true) }, true},
			{"a rollback of nothing", rollBack("bob"), false},
			{"a later closing", func() { p.setClosed(false); p.setClosed(true) }, true},
			{"the next event", run(store.Job{Rect: all, Clears: true, EndsEvent: 1}), false},
			{"another rollback of nothing", rollBack("cy"), false},
			{"a rollback of the painter", rollBack("ann"), true},
		} {
			replays := p.groups.begun.Load()
			step.do()
			time.Sleep(2 * history.RuleMaxAge)
			page, err := p.OpenEvent(t.Context(), 1, false)
			if err != nil {
				t.Fatalf("%s: %v", step.name, err)
			}
			page.Close()
			earlier := picture
			err = readFile(page.Name(), "board.png", func(file io.Reader) (err error) {
				picture, err = io.ReadAll(file)
				return err
			})
			replayed := p.groups.begun.Load() > replays
			if err != nil || replayed != step.replay || !replayed && !bytes.Equal(picture, earlier) {
				t.Errorf("%s: replayed is %v, want %v; or the copy differs (%v)", step.name, replayed, step.replay, err)
			}
		}
	})
}

// A visitor who waits for the atlas while the board reopens must hear that there is none, and not get an error.
func TestAWaitingVisitorLearnsOfAReopening(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startParty(t)
		p.paint(board.KindUser)
		p.setClosed(true)
		answer := make(chan error)
		go func() {
			_, err := p.OpenEvent(t.Context(), 1, false)
			answer <- err
		}()
		time.Sleep(2 * replayDelay)
		p.setClosed(false)
		if err := <-answer; !errors.Is(err, os.ErrNotExist) {
			t.Errorf("got %v", err)
		}
	})
}

// Hosts close a new board to prepare it. That must neither cost a replay nor publish an atlas.
func TestAnEventWithoutPaintersHasNoAtlas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startParty(t)
		p.paint(board.KindStamp)
		p.setClosed(true)
		p.work(time.Minute)
		if p.hasPage() || p.groups.begun.Load() > 0 {
			t.Errorf("it has a page, or took %d replays", p.groups.begun.Load())
		}
	})
}
