package site

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// buildTimeout limits the time to build one event's files. A slower build fails.
	buildTimeout = time.Hour
	// retryAfter is how long requests get the error of a failed build, so that visitors cannot keep a node busy with retries.
	retryAfter = 10 * time.Second
)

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
	edition  edition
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

func (b *build) failedRecently() bool {
	return b.err != nil && !errors.Is(b.err, errOutdated) && time.Since(b.endedAt) < retryAfter
}

// open opens the file of a job. If the file is missing or damaged, it waits for a build.
func (l *Library) open(ctx context.Context, j job) (*os.File, error) {
	built := false
	for {
		file, err := l.files.open(j)
		if err == nil {
			return file, nil
		}
		if built && errors.Is(err, errDamaged) { // another build would not help
			return nil, buildError(j.edition, err)
		}
		b := l.start(j)
		select {
		case <-b.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		built = b.path == j.path
		if !built || b.err == nil {
			continue
		}
		if errors.Is(b.err, errOutdated) {
			return nil, errOutdated
		}
		return nil, buildError(j.edition, b.err)
	}
}

// buildError wraps its cause only if that is the disk. A missing directory must not look like a missing event.
func buildError(e edition, cause error) error {
	if isDiskFailure(cause) {
		return fmt.Errorf("site: make the page of event %d: %w", e.Number, cause)
	}
	return fmt.Errorf("site: make the page of event %d: %v", e.Number, cause)
}

func (l *Library) path(event int, version string) string {
	return filepath.Join(l.cfg.Dir, fmt.Sprintf("event-%d-%016x-%s.zip", event, l.cfg.Epoch, version))
}

// start returns the step's running build, which may be for another file, or a recently failed build of this file.
// Otherwise it starts a new build.
func (l *Library) start(j job) *build {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.last[j.step]
	if last != nil && (last.endedAt.IsZero() || last.path == j.path && last.failedRecently()) {
		return last
	}
	b := &build{path: j.path, done: make(chan struct{})}
	l.last[j.step] = b
	go func() {
		err := worker.Catch(func() error { return l.save(j) })
		if err == nil || isDiskFailure(err) {
			l.warnings.NoteWrite(err)
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		b.err, b.endedAt = err, time.Now()
		close(b.done)
	}()
	return b
}

// isDiskFailure reports whether the disk has caused the error of a build.
// A missing file does not count, because a newer edition may have replaced it.
func isDiskFailure(err error) bool {
	_, ofFile := errors.AsType[*fs.PathError](err)
	return ofFile && !errors.Is(err, fs.ErrNotExist)
}

// save writes a job's file, and deletes those that it replaces. Several nodes may share the directory.
func (l *Library) save(j job) error {
	ctx, cancel := context.WithTimeout(l.ctx, buildTimeout)
	defer cancel()
	if err := os.MkdirAll(l.cfg.Dir, 0o700); err != nil {
		return err
	}
	file, err := safefile.Create(safefile.Options{Temp: filepath.Join(l.cfg.Dir, "unfinished-*")})
	if err != nil {
		return err
	}
	defer file.Discard()
	out := &folder{Writer: zip.NewWriter(file), modified: j.edition.modified}
	err = j.write(ctx, out)
	if err = errors.Join(cmp.Or(err, out.err), out.Close(), file.Close()); err != nil {
		return err
	}
	others, _ := filepath.Glob(j.replaces)
	for _, other := range others {
		if other != j.path { // another node may be reading this file
			_ = os.Remove(other) // the next build tries again
		}
	}
	return file.Commit(j.path)
}
