package site

import (
	"archive/zip"
	"cmp"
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
	"github.com/placed-board/placed/history/past"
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

// step is one of the two steps that make a page. They run independently, so a long replay delays no other event's page.
type step int

const (
	picturesStep step = iota
	pageStep
	steps // how many there are
)

// job says how to make one ZIP file of an event.
type job struct {
	step     step
	event    record
	path     string
	replaces string // a glob pattern for the files that become obsolete
	write    func(context.Context, *folder) error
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

// open opens the file of a job. If the file is missing, it waits for a build.
func (l *Library) open(ctx context.Context, j job) (*os.File, error) {
	for {
		if file, err := os.Open(j.path); err == nil {
			return file, nil
		}
		b := l.start(j)
		select {
		case <-b.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if b.path == j.path && b.err != nil {
			return nil, buildError(j.event, b.err)
		}
	}
}

// buildError does not wrap its cause, because a missing directory must not look like a missing event.
func buildError(event record, cause error) error {
	return fmt.Errorf("site: make the page of event %d: %v", event.Number, cause)
}

func (l *Library) path(event int, version string) string {
	return filepath.Join(l.dir, fmt.Sprintf("event-%d-%016x-%s.zip", event, l.epoch, version))
}

// start returns the step's running build, which may be for another file, or a recently failed build of this file.
// Otherwise it starts a new build.
func (l *Library) start(j job) *build {
	l.mu.Lock()
	defer l.mu.Unlock()
	if b := l.last[j.step]; b != nil && (b.endedAt.IsZero() || b.path == j.path && b.err != nil && time.Since(b.endedAt) < retryAfter) {
		return b
	}
	b := &build{path: j.path, done: make(chan struct{})}
	l.last[j.step] = b
	go func() {
		err := worker.Catch(func() error { return l.save(j) })
		l.mu.Lock()
		defer l.mu.Unlock()
		b.err, b.endedAt = err, time.Now()
		close(b.done)
	}()
	return b
}

// save writes a job's file, and deletes those that it replaces. Several nodes may share the directory.
func (l *Library) save(j job) error {
	ctx, cancel := context.WithTimeout(l.ctx, buildTimeout)
	defer cancel()
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	file, err := os.CreateTemp(l.dir, "unfinished-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	out := &folder{Writer: zip.NewWriter(file), modified: time.UnixMilli(j.event.EndMs)}
	err = j.write(ctx, out)
	if err = errors.Join(cmp.Or(err, out.err), out.Close(), file.Sync(), file.Close()); err != nil {
		return err
	}
	others, _ := filepath.Glob(j.replaces)
	for _, other := range others {
		if other != j.path { // another node may be reading this file
			_ = os.Remove(other) // the next build tries again
		}
	}
	return os.Rename(file.Name(), j.path)
}
