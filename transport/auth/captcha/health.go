package captcha

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

const (
	// warningTTL is how long a warning outlasts the last failed check, unless a token passes.
	// The log has each kind of failure at most once in that time.
	warningTTL = 5 * time.Minute
	// A node warns after rejectedInARowMin rejected tokens in a row, unless one has passed within rejectionWindow.
	// So a script that sends false tokens among real people causes no warning.
	// The count starts again after a rejectionWindow without a rejection.
	rejectedInARowMin = 10
	rejectionWindow   = time.Hour
)

const otherSiteAdvice = "If the board has that name too, add its address to --allowed-origins"

// Health follows the results of a node's checks, and warns if newcomers cannot join. It is safe for concurrent use.
type Health struct {
	log *slog.Logger

	mu         sync.Mutex // guards what follows
	passedAt   time.Time
	outage     error // of the last check without a verdict; nil once a token has passed
	outageAt   time.Time
	rejected   int // in a row
	rejectedAt time.Time
	otherSite  *OtherSiteError // the last one among those rejections, or nil

	otherSiteLoggedAt time.Time
}

// NewHealth returns the Health of a node that has checked nothing yet.
func NewHealth(log *slog.Logger) *Health { return &Health{log: log} }

// Note records a result of Verifier.Verify, and logs a warning if it is the start of a problem.
func (h *Health) Note(result error, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case result == nil:
		h.passedAt = now
		h.outage = nil
		h.forgetRejections()
	case errors.Is(result, errNotAsked): // says nothing about the keys
	case errors.Is(result, ErrRejected):
		h.noteRejection(result, now)
	default:
		if !h.hasOutage(now) {
			h.log.Warn("newcomers cannot join, because their captchas cannot be checked", "err", result)
		}
		h.outage = result
		h.outageAt = now
	}
}

func (h *Health) noteRejection(result error, now time.Time) {
	alreadyWarned := h.rejectsAll(now)
	if now.Sub(h.rejectedAt) > rejectionWindow {
		h.forgetRejections()
	}
	h.rejected++
	h.rejectedAt = now
	if otherSite, ok := errors.AsType[*OtherSiteError](result); ok {
		h.otherSite = otherSite
		if now.Sub(h.otherSiteLoggedAt) > warningTTL {
			h.otherSiteLoggedAt = now
			h.log.Warn(otherSite.Error() + ". " + otherSiteAdvice)
		}
	}
	if !alreadyWarned && h.rejectsAll(now) {
		h.log.Warn(h.rejectionWarning())
	}
}

func (h *Health) forgetRejections() {
	h.rejected = 0
	h.otherSite = nil
}

// Warning says why newcomers cannot join, or returns "".
func (h *Health) Warning(now time.Time) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.hasOutage(now):
		return "newcomers cannot join, because their captchas cannot be checked: " + h.outage.Error() +
			". Turn the captcha off, or hand out invites"
	case h.rejectsAll(now):
		return h.rejectionWarning()
	}
	return ""
}

func (h *Health) hasOutage(now time.Time) bool {
	return h.outage != nil && now.Sub(h.outageAt) < warningTTL
}

// rejectsAll reports whether many tokens in a row were rejected, the last one recently, and none has passed for long.
func (h *Health) rejectsAll(now time.Time) bool {
	return h.rejected >= rejectedInARowMin &&
		now.Sub(h.rejectedAt) < warningTTL &&
		h.rejectedAt.Sub(h.passedAt) > rejectionWindow
}

func (h *Health) rejectionWarning() string {
	const allRejected = "this node has rejected every recent captcha"
	if h.otherSite != nil {
		return fmt.Sprintf("%s: %v. %s", allRejected, h.otherSite, otherSiteAdvice)
	}
	return allRejected + ". Try to join in a private window. " +
		"If that fails, check that both keys belong to the same widget"
}
