package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store"
)

// pageFormat is part of each file's name. Raise it when the page or its film changes, so that nodes build them again.
const pageFormat = 8

// Config is what a Library needs.
type Config struct {
	Dir         string // only a cache
	Epoch       uint64
	Store       store.Store
	Rules       *history.RuleCache // the node's; optional
	Past        *replay.Past       // draws the films
	Corrections history.Corrections
	Groups      Groups
	Settings    func() board.SettingsRecord // the node's
	Memory      memlimit.Limit              // makes builds wait while it is short
	Log         *slog.Logger                // optional
}

// Library has the record of each finished event. It keeps their pages as ZIP files, and also the page of the current
// event while that is closed. It builds a file again whenever its content has to change.
// A file's name has its history.Origin. The Library is safe for concurrent use.
type Library struct {
	cfg      Config
	ctx      context.Context // ends at Close
	cancel   context.CancelFunc
	rules    *history.RuleCache
	current  *history.CurrentEvent
	bans     *banList
	files    *fileChecker
	warnings *filewarn.Warnings
	records  sync.Map // the records that the node has read, by history.Event.EndJob

	lastClosed   atomic.Pointer[checkedEdition]
	lastSettings atomic.Pointer[closedSettings]

	mu   sync.Mutex    // guards last
	last [steps]*build // only one build of each step runs at a time

	indexing sync.Mutex     // guards indexes
	indexes  map[int]*index // by the number of the event
}

// NewLibrary returns the library of a board. It deletes the files of boards that a reset or a restore has replaced.
func NewLibrary(cfg Config) *Library {
	files, _ := filepath.Glob(filepath.Join(cfg.Dir, "event-*-????????????????-*.zip"))
	for _, file := range files {
		if !strings.Contains(filepath.Base(file), fmt.Sprintf("-%016x-", cfg.Epoch)) {
			_ = os.Remove(file) // the next start tries again
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	log := cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	warnings := filewarn.New(log, "cannot write the files of an atlas, so this node does not serve it")
	return &Library{
		cfg: cfg, ctx: ctx, cancel: cancel,
		rules:    cmp.Or(cfg.Rules, history.NewRuleCache(cfg.Store)),
		current:  history.NewCurrentEvent(cfg.Store, cfg.Settings),
		bans:     newBanList(ctx, cfg.Store),
		files:    &fileChecker{warnings: warnings, byRole: map[fileRole]*checkedFile{}},
		warnings: warnings,
		indexes:  map[int]*index{},
	}
}

// Close interrupts running builds, and waits until they have removed their files.
func (l *Library) Close() {
	l.cancel()
	l.mu.Lock()
	last := l.last
	l.mu.Unlock()
	for _, b := range last {
		if b != nil {
			<-b.done
		}
	}
	l.bans.wait()
}

// Warnings returns what is wrong with the files of this node's atlases.
func (l *Library) Warnings() []string { return l.warnings.Current() }

// FinishedEvents returns the events before the current one, oldest first. It includes hidden ones.
func (l *Library) FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error) {
	rule, err := l.rules.Latest(ctx)
	if err != nil {
		return nil, err
	}
	list := []board.FinishedEvent{}
	for _, e := range rule.FinishedEvents() {
		r, err := l.record(ctx, e)
		if err != nil {
			return nil, err
		}
		list = append(list, board.FinishedEvent{
			Number: r.Number, Title: l.correctedTitle(e, r.Title), Path: fmt.Sprintf("archive/%d/", r.Number),
			StartMs: r.StartMs, EndMs: r.EndMs, Hidden: e.Hidden(l.cfg.Corrections),
			X: r.X, Y: r.Y, Width: r.Width, Height: r.Height,
		})
	}
	return list, nil
}

// correctedTitle returns the title that a host has given a finished event, or else the recorded one.
func (l *Library) correctedTitle(e history.Event, recorded string) string {
	title := l.cfg.Corrections.EventCorrection(e.EndJob).Title
	if title == nil {
		return recorded
	}
	return *title
}

// HiddenAt reports whether the board may show a hidden event at a time in Unix milliseconds.
func (l *Library) HiddenAt(ctx context.Context, atMs int64) (bool, error) {
	v, err := l.rules.Visibility(ctx)
	if err != nil {
		return false, err
	}
	return v.Hiding(l.cfg.Corrections).HiddenAt(atMs), nil
}

// OpenEvent returns the ZIP file of an event. The file's name changes whenever its content does.
// If ctx ends first, the build continues in the background.
//
// The error wraps os.ErrNotExist if the event has no page. A finished event has one, but if it is hidden, only the
// staff gets it. The current event has one while it is closed, if somebody has painted.
func (l *Library) OpenEvent(ctx context.Context, number int, forStaff bool) (*os.File, error) {
	for {
		e, err := l.edition(ctx, number)
		if err != nil {
			return nil, err
		}
		if !forStaff && e.Hidden(l.cfg.Corrections) {
			return nil, noPage(number)
		}
		page, err := l.openEdition(ctx, e)
		if !errors.Is(err, errOutdated) {
			return page, err
		}
	}
}

func noPage(number int) error { return fmt.Errorf("site: event %d: %w", number, os.ErrNotExist) }

// openEdition opens the page of an edition. It returns errOutdated if the edition was replaced meanwhile.
func (l *Library) openEdition(ctx context.Context, e edition) (*os.File, error) {
	pictures, err := l.open(ctx, l.picturesJob(e))
	if err != nil {
		return nil, err
	}
	defer pictures.Close()
	page, err := l.openPage(ctx, e, pictures.Name())
	if err != nil && ctx.Err() == nil && !exists(pictures.Name()) {
		return nil, errOutdated
	}
	return page, err
}

// openPage opens the file with an event's pictures and its current index.
func (l *Library) openPage(ctx context.Context, e edition, pictures string) (*os.File, error) {
	x, err := l.index(ctx, e, pictures)
	if err != nil {
		return nil, buildError(e, err)
	}
	if e.isCurrent() && !x.manifest.painted() {
		return nil, noPage(e.Number)
	}
	return l.open(ctx, job{
		step: pageStep, edition: e,
		path:     l.path(e.Number, fmt.Sprintf("page-%s-%x", e.version, x.sum[:8])),
		replaces: l.path(e.Number, "page-*"),
		write:    func(_ context.Context, out *folder) error { return x.writePage(out) },
	})
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, os.ErrNotExist)
}
