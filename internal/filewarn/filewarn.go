// Package filewarn tells the operator about derived files that a node cannot write or use, in the log and the status.
package filewarn

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/placed-board/placed/internal/diskspace"
	"github.com/placed-board/placed/internal/fileerr"
)

const (
	// WriteWarnedFor is how long the status mentions a failed write, unless a later one succeeds, or the full disk
	// is freed. So the warning also ends if the file is no longer needed.
	WriteWarnedFor = 3 * time.Minute
	// UnusableWarnedFor is how long the status mentions a file that the node had to replace.
	UnusableWarnedFor = time.Hour
	// unusableLoggedMax is how many unusable files the log names while that warning lasts. A power cut may damage
	// thousands at once.
	unusableLoggedMax = 10
)

// Warnings holds the newest failures of one kind of file. It is safe for concurrent use.
type Warnings struct {
	log    *slog.Logger
	outage string

	mu            sync.Mutex // guards the fields below
	write         warning    // zero unless the last write has failed
	unusable      warning
	unusableFiles int // since that warning began
}

type warning struct {
	text string
	at   time.Time

	shortage *diskspace.Shortage // nil unless a full disk is the cause
}

// isWithin reports whether the warning is younger than d, and its cause may still exist.
func (w *warning) isWithin(d time.Duration) bool {
	return time.Since(w.at) < d && (w.shortage == nil || !w.shortage.IsRelieved())
}

// New returns empty Warnings. outage tells operators what it means that writes fail.
func New(log *slog.Logger, outage string) *Warnings { return &Warnings{log: log, outage: outage} }

// NoteWrite records the outcome of a write. It logs only the first of several failures in a row.
func (w *Warnings) NoteWrite(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		w.write = warning{}
		return
	}
	err = fileerr.Explain(err)
	if !w.write.isWithin(WriteWarnedFor) {
		w.log.Warn(w.outage, "error", err)
	}
	w.write = warning{text: fmt.Sprintf("%s: %v", w.outage, err), at: time.Now()}
	if file, ok := errors.AsType[*fs.PathError](err); ok && errors.Is(file, syscall.ENOSPC) {
		w.write.shortage = diskspace.NewShortage(filepath.Dir(file.Path))
	}
}

// WriteFailedWithin reports whether the last write has failed, less than d ago, unless its disk has been freed since.
func (w *Warnings) WriteFailedWithin(d time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.write.isWithin(d)
}

// NoteUnusable records why the node replaces the file at a path.
func (w *Warnings) NoteUnusable(path string, reason error) {
	text := fmt.Sprintf("the node could not use %s: %v. It makes the file again, and no data is lost. "+
		"If this recurs, check the disk and --data-dir", path, fileerr.Explain(reason))
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.unusable.isWithin(UnusableWarnedFor) {
		w.unusableFiles = 0
	}
	w.unusableFiles++
	if w.unusableFiles <= unusableLoggedMax {
		w.log.Warn(text)
	}
	w.unusable = warning{text: text, at: time.Now()}
}

// Current returns the warnings for the status.
func (w *Warnings) Current() (texts []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.write.isWithin(WriteWarnedFor) {
		texts = append(texts, w.write.text)
	}
	if w.unusable.isWithin(UnusableWarnedFor) {
		texts = append(texts, w.unusable.text)
	}
	return texts
}
