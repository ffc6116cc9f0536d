package site

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// buildTimeout limits the time to build one event's files. A slower build fails.
	buildTimeout = time.Hour
	// retryAfter is how long requests get the error of a failed build, so that visitors cannot keep a node busy with retries.
	retryAfter = 10 * time.Second
	// pageFormat is part of each file's name. Raise it when the page or its film changes, so that nodes build them again.
	pageFormat = 1
)

// Corrections knows how hosts have changed finished events (package people).
type Corrections interface {
	// EventCorrection returns the sum of the corrections of the event that a job has ended.
	EventCorrection(endJob string) board.EventCorrection
}

// Library has the record of each finished event, and keeps its page as a ZIP file in a directory. The directory is only a cache.
// The Library builds a file on the first request, and again after a rollback or a new title. It is safe for concurrent use.
type Library struct {
	// Memory makes builds wait while it is short. Set it before the first request.
	Memory memlimit.Limit

	ctx    context.Context // ends at Close
	cancel context.CancelFunc
	dir    string
	epoch  uint64
	store  store.Store
	past   *history.Past // draws the films
	rules  *history.RuleCache

	corrections Corrections
	records     sync.Map // the records that the node has read, by history.Event.EndJob

	mu   sync.Mutex // guards last
	last *build     // only one runs at a time
}

// build is an attempt to make a file. err and endedAt are set before done is closed.
type build struct {
	path    string
	done    chan struct{}
	err     error
	endedAt time.Time
}

// NewLibrary returns the library of the board with this epoch.
// It deletes the files of boards that a reset or a restore has replaced.
func NewLibrary(dir string, epoch uint64, st store.Store, past *history.Past, corrections Corrections) *Library {
	files, _ := filepath.Glob(filepath.Join(dir, "event-*-????????????????-*.zip"))
	for _, file := range files {
		if !strings.Contains(filepath.Base(file), fmt.Sprintf("-%016x-", epoch)) {
			_ = os.Remove(file) // the next start tries again
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	return &Library{
		ctx: ctx, cancel: cancel, dir: dir, epoch: epoch,
		store: st, past: past, rules: history.NewRuleCache(st), corrections: corrections,
	}
}

// Close interrupts a running build, and waits until it has removed its file.
func (l *Library) Close() {
	l.cancel()
	l.mu.Lock()
	last := l.last
	l.mu.Unlock()
	if last != nil {
		<-last.done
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
			X: r.X, Y: r.Y, Width: r.Width, Height: r.Height, Hidden: l.isHidden(e),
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

func (l *Library) isHidden(e history.Event) bool {
	hidden := l.corrections.EventCorrection(e.EndJob).Hidden
	return hidden != nil && *hidden
}

// HiddenAt reports whether the board may show a hidden event at a time in Unix milliseconds.
// That lasts until the board opens again, because the clear that ends an event takes a while.
func (l *Library) HiddenAt(ctx context.Context, atMs int64) (bool, error) {
	rule, err := l.rules.Current(ctx)
	if err != nil {
		return false, err
	}
	var endMs int64 // of the last hidden event before atMs
	for _, e := range rule.FinishedEvents() {
		if e.StartMs <= atMs && l.isHidden(e) {
			endMs = e.EndMs
		}
	}
	if endMs == 0 || atMs <= endMs {
		return endMs != 0, nil
	}
	versions, err := store.ReadSettings(ctx, l.store, 1)
	opened := slices.ContainsFunc(versions, func(v board.SettingsRecord) bool { return !v.Frozen && endMs < v.AtMs && v.AtMs <= atMs })
	return !opened, err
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
	if i < 0 || !forStaff && l.isHidden(events[i]) {
		return nil, fmt.Errorf("site: event %d: %w", number, os.ErrNotExist)
	}
	r, err := l.correctedRecord(ctx, events[i])
	if err != nil {
		return nil, err
	}
	title := sha256.Sum256([]byte(r.Title))
	path := l.path(number, fmt.Sprintf("%d-%d-%x", pageFormat, events[i].Version, title[:8]))
	for {
		if file, err := os.Open(path); err == nil {
			return file, nil
		}
		b := l.start(path, r)
		select {
		case <-b.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if b.path == path && b.err != nil {
			return nil, fmt.Errorf("site: make the page of event %d: %v", number, b.err) // not %w: a missing directory must not look like a missing event
		}
	}
}

func (l *Library) path(event int, version string) string {
	return filepath.Join(l.dir, fmt.Sprintf("event-%d-%016x-%s.zip", event, l.epoch, version))
}

// start returns the running build, which may be for another file, or a recently failed build of this file. Otherwise it starts a new build.
func (l *Library) start(path string, event record) *build {
	l.mu.Lock()
	defer l.mu.Unlock()
	if b := l.last; b != nil && (b.endedAt.IsZero() || b.path == path && b.err != nil && time.Since(b.endedAt) < retryAfter) {
		return b
	}
	b := &build{path: path, done: make(chan struct{})}
	l.last = b
	go func() {
		err := worker.Catch(func() error { return l.save(path, event) })
		l.mu.Lock()
		defer l.mu.Unlock()
		b.err, b.endedAt = err, time.Now()
		close(b.done)
	}()
	return b
}

// save writes an event's file, and deletes its other versions. Several nodes may share the directory.
func (l *Library) save(path string, event record) error {
	ctx, cancel := context.WithTimeout(l.ctx, buildTimeout)
	defer cancel()
	if err := l.Memory.Await(ctx); err != nil {
		return err
	}
	settings, err := pageSettings(ctx, l.store, event)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	file, err := os.CreateTemp(l.dir, "unfinished-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	if err := errors.Join(write(ctx, file, l.store, l.past, event, &settings), file.Sync(), file.Close()); err != nil {
		return err
	}
	others, _ := filepath.Glob(l.path(event.Number, "*"))
	for _, other := range others {
		_ = os.Remove(other) // the next build tries again
	}
	return os.Rename(file.Name(), path)
}
