package ranking

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/placed-board/placed/internal/fileerr"
)

const (
	// writeRetryAfter is how long a node does not write its file after a failure, so that a broken disk costs little.
	writeRetryAfter = time.Minute
	// writeWarnedFor is how long the status mentions a failed write. A write that is still needed is retried sooner.
	writeWarnedFor = writeRetryAfter + 2*keepUpEvery
	// unusableWarnedFor is how long the status mentions a file that the node has deleted.
	unusableWarnedFor = time.Hour
)

// warnings tells the operator what is wrong with the node's file, in the log and in the status.
// The rankings stay right meanwhile. It is safe for concurrent use.
type warnings struct {
	log  *slog.Logger
	path string // of the file

	mu       sync.Mutex // guards the fields below
	write    warning    // zero unless the last write has failed
	unusable warning
}

type warning struct {
	text string
	at   time.Time
}

// noteWrite records the outcome of a write. It logs only the first of several failures in a row.
func (w *warnings) noteWrite(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		w.write = warning{}
		return
	}
	const outage = "cannot save the rankings, so they will take longer to appear after a restart or a failover"
	err = fileerr.Explain(err)
	if time.Since(w.write.at) >= writeWarnedFor {
		w.log.Warn(outage, "error", err)
	}
	w.write = warning{text: fmt.Sprintf("%s: %v", outage, err), at: time.Now()}
}

// mayWrite reports false for writeRetryAfter after a failed write.
func (w *warnings) mayWrite() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.write.at) >= writeRetryAfter
}

// noteUnusable records why the node cannot use its file. An outdated file is normal, and causes no warning.
func (w *warnings) noteUnusable(reason error) {
	if errors.Is(reason, errOutdated) {
		w.log.Info("cannot use the saved rankings", "reason", reason)
		return
	}
	text := fmt.Sprintf("the node could not use %s, and replaces it: %v. The rankings are not affected. "+
		"If this recurs, check the disk and --data-dir", w.path, fileerr.Explain(reason))
	w.log.Warn(text)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.unusable = warning{text: text, at: time.Now()}
}

// current returns the warnings for the status.
func (w *warnings) current() (texts []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.write.at) < writeWarnedFor {
		texts = append(texts, w.write.text)
	}
	if time.Since(w.unusable.at) < unusableWarnedFor {
		texts = append(texts, w.unusable.text)
	}
	return texts
}
