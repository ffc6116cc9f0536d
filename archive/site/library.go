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
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// buildTimeout limits the time to build one event's files. A slower build fails.
	buildTimeout = time.Hour
	// retryAfter is how long requests get the error of a failed build, so that visitors cannot keep a node busy with retries.
	retryAfter = 10 * time.Second
)

// Library keeps the page of each finished event as a ZIP file in a directory. The directory is only a cache.
// The Library builds a file on the first request, and again after a rollback has changed that event. It is safe for concurrent use.
type Library struct {
	ctx    context.Context // ends at Close
	cancel context.CancelFunc
	dir    string
	epoch  uint64
	store  history.Reader
	rules  *history.RuleCache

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
func NewLibrary(dir string, epoch uint64, st history.Reader) *Library {
	files, _ := filepath.Glob(filepath.Join(dir, "event-*-????????????????-*.zip"))
	for _, file := range files {
		if !strings.Contains(filepath.Base(file), fmt.Sprintf("-%016x-", epoch)) {
			_ = os.Remove(file) // the next start tries again
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	return &Library{ctx: ctx, cancel: cancel, dir: dir, epoch: epoch, store: st, rules: history.NewRuleCache(st)}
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

// FinishedEvents returns the events before the current one, oldest first.
func (l *Library) FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error) {
	rule, err := l.rules.Latest(ctx)
	if err != nil {
		return nil, err
	}
	records, err := store.ReadSettings(ctx, l.store, 1)
	if err != nil {
		return nil, err
	}
	list := []board.FinishedEvent{}
	for _, e := range rule.FinishedEvents() {
		title := history.SettingsAt(records, e.EndMs-1).Title
		list = append(list, board.FinishedEvent{Number: e.Number, Title: title, StartMs: e.StartMs, EndMs: e.EndMs, Path: fmt.Sprintf("archive/%d/", e.Number)})
	}
	return list, nil
}

// OpenEvent returns the ZIP file of an event. The file's name changes whenever its content does.
// The error wraps os.ErrNotExist if no such event has finished. If ctx ends first, the build continues in the background.
func (l *Library) OpenEvent(ctx context.Context, number int) (*os.File, error) {
	rule, err := l.rules.Current(ctx)
	if err != nil {
		return nil, err
	}
	events := rule.FinishedEvents()
	i := slices.IndexFunc(events, func(e history.Event) bool { return e.Number == number })
	if i < 0 {
		return nil, fmt.Errorf("site: event %d: %w", number, os.ErrNotExist)
	}
	path := l.path(number, events[i].Version)
	for {
		if file, err := os.Open(path); err == nil {
			return file, nil
		}
		b := l.start(path, events[i])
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

func (l *Library) path(event, version int) string {
	return filepath.Join(l.dir, fmt.Sprintf("event-%d-%016x-%d.zip", event, l.epoch, version))
}

// start returns the running build, which may be for another file, or a recently failed build of this file. Otherwise it starts a new build.
func (l *Library) start(path string, event history.Event) *build {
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

// save writes an event's file, and deletes its older versions. Several nodes may share the directory.
func (l *Library) save(path string, event history.Event) error {
	ctx, cancel := context.WithTimeout(l.ctx, buildTimeout)
	defer cancel()
	records, err := store.ReadSettings(ctx, l.store, 1)
	if err != nil {
		return err
	}
	settings := history.SettingsAt(records, event.EndMs-1)
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	file, err := os.CreateTemp(l.dir, "unfinished-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	if err := errors.Join(write(ctx, file, l.store, event, &settings), file.Sync(), file.Close()); err != nil {
		return err
	}
	for version := range event.Version {
		_ = os.Remove(l.path(event.Number, version)) // most do not exist
	}
	return os.Rename(file.Name(), path)
}
