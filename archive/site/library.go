package site

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/past"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/store"
)

const (
	// pageFormat is part of each file's name. Raise it when the page or its film changes, so that nodes build them again.
	pageFormat = 5
)

// Library has the record of each finished event, and keeps its page as a ZIP file in a directory. The directory is only a cache.
// The Library builds a file on the first request, and again whenever its content has to change.
// A file's name has its history.Origin. The Library is safe for concurrent use.
type Library struct {
	// Memory makes builds wait while it is short. Set it before the first request.
	Memory memlimit.Limit

	ctx    context.Context // ends at Close
	cancel context.CancelFunc
	dir    string
	epoch  uint64
	store  store.Store
	past   *past.Past // draws the films
	rules  *history.RuleCache

	groups      Groups
	corrections history.Corrections
	records     sync.Map // the records that the node has read, by history.Event.EndJob

	mu   sync.Mutex    // guards last
	last [steps]*build // only one build of each step runs at a time

	indexing sync.Mutex     // guards indexes
	indexes  map[int]*index // by the number of the event
}

// NewLibrary returns the library of the board with this epoch.
// It deletes the files of boards that a reset or a restore has replaced.
func NewLibrary(
	dir string, epoch uint64, st store.Store, boards *past.Past, corrections history.Corrections, groups Groups,
) *Library {
	files, _ := filepath.Glob(filepath.Join(dir, "event-*-????????????????-*.zip"))
	for _, file := range files {
		if !strings.Contains(filepath.Base(file), fmt.Sprintf("-%016x-", epoch)) {
			_ = os.Remove(file) // the next start tries again
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	return &Library{
		ctx: ctx, cancel: cancel, dir: dir, epoch: epoch,
		store: st, past: boards, rules: history.NewRuleCache(st), corrections: corrections,
		groups: groups, indexes: map[int]*index{},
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
}

// FinishedEvents returns the events before the current one, oldest first. It includes hidden ones.
func (l *Library) FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error) {
	rule, err := l.rules.Latest(ctx)
	if err != nil {
		return nil, err
	}
	list := []board.FinishedEvent{}
	for _, e := range rule.FinishedEvents() {
		r, err := l.correctedRecord(ctx, e)
		if err != nil {
			return nil, err
		}
		list = append(list, board.FinishedEvent{
			Number: r.Number, Title: r.Title, StartMs: r.StartMs, EndMs: r.EndMs, Path: fmt.Sprintf("archive/%d/", r.Number),
			X: r.X, Y: r.Y, Width: r.Width, Height: r.Height, Hidden: e.Hidden(l.corrections),
		})
	}
	return list, nil
}

// correctedRecord returns an event's record with its present title.
func (l *Library) correctedRecord(ctx context.Context, e history.Event) (record, error) {
	r, err := l.record(ctx, e)
	if title := l.corrections.EventCorrection(e.EndJob).Title; title != nil {
		r.Title = *title
	}
	return r, err
}

// HiddenAt reports whether the board may show a hidden event at a time in Unix milliseconds.
func (l *Library) HiddenAt(ctx context.Context, atMs int64) (bool, error) {
	v, err := l.rules.Visibility(ctx)
	if err != nil {
		return false, err
	}
	return v.Hiding(l.corrections).HiddenAt(atMs), nil
}

// OpenEvent returns the ZIP file of an event. The file's name changes whenever its content does. If ctx ends first, the build
// continues in the background. The error wraps os.ErrNotExist if no such event has finished, or if it is hidden and forStaff is false.
func (l *Library) OpenEvent(ctx context.Context, number int, forStaff bool) (*os.File, error) {
	rule, err := l.rules.Current(ctx)
	if err != nil {
		return nil, err
	}
	events := rule.FinishedEvents()
	i := slices.IndexFunc(events, func(e history.Event) bool { return e.Number == number })
	if i < 0 || !forStaff && events[i].Hidden(l.corrections) {
		return nil, fmt.Errorf("site: event %d: %w", number, os.ErrNotExist)
	}
	r, err := l.correctedRecord(ctx, events[i])
	if err != nil {
		return nil, err
	}
	// The job that has ended the event stands for all placements before it.
	version := fmt.Sprintf("%d-%016x", pageFormat, rule.Origin(events[i].Jobs))
	pictures, err := l.open(ctx, job{
		step: picturesStep, event: r, path: l.path(number, "pictures-"+version), replaces: l.path(number, "*"),
		write: func(ctx context.Context, out *folder) error {
			if err := l.Memory.Await(ctx); err != nil {
				return err
			}
			return l.writePictures(ctx, out, r)
		},
	})
	if err != nil {
		return nil, err
	}
	defer pictures.Close()
	page, err := l.openPage(ctx, r, version, pictures.Name())
	if err != nil && ctx.Err() == nil {
		if _, gone := os.Stat(pictures.Name()); errors.Is(gone, os.ErrNotExist) { // a newer version has just replaced it
			return l.OpenEvent(ctx, number, forStaff)
		}
	}
	return page, err
}

// openPage opens the file with an event's pictures and its current index.
func (l *Library) openPage(ctx context.Context, r record, version, pictures string) (*os.File, error) {
	x, err := l.index(ctx, r, pictures)
	if err != nil {
		return nil, buildError(r, err)
	}
	return l.open(ctx, job{
		step: pageStep, event: r,
		path: l.path(r.Number, fmt.Sprintf("page-%s-%x", version, x.sum[:8])), replaces: l.path(r.Number, "page-*"),
		write: func(_ context.Context, out *folder) error { return x.writePage(out) },
	})
}
