package history

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// UnopenedStamp is a stamp that may reach outside the open area, onto tiles that players never got to see.
// Such tiles have "never opened" (see Visibility).
// From AtMs until EndMs, the public past shows those tiles as they were before the stamp, unless a clear follows.
type UnopenedStamp struct {
	Rect   board.Rect
	AtMs   int64
	EndMs  int64 // not included
	opened rects // all open areas from the stamp to the end of its event

	betweenEvents bool  // it began after the end of an event, and before the board opened again
	earlierStamps rects // if betweenEvents: the stamps between that end and this one
}

// Opened reports whether a tile of the stamp has opened.
func (s *UnopenedStamp) Opened(at board.Point) bool { return s.opened.contain(at) }

// WasBlank reports whether a tile counts as blank before the stamp, whatever the board showed.
// Between two events, the board may still show tiles that the ending clear has not reached yet.
func (s *UnopenedStamp) WasBlank(at board.Point) bool {
	return s.betweenEvents && !s.earlierStamps.contain(at)
}

// UnopenedStamps returns the unopened stamps that affect a rectangle at a time, oldest first.
func (v *Visibility) UnopenedStamps(rect board.Rect, atMs int64) []UnopenedStamp {
	var stamps []UnopenedStamp
	for _, stamp := range v.unopened {
		if stamp.AtMs <= atMs && atMs < stamp.EndMs && stamp.Rect.Overlaps(rect) {
			stamps = append(stamps, stamp)
		}
	}
	return stamps
}

func (v *Visibility) newUnopenedStamp(job *store.Job, opened rects) UnopenedStamp {
	stamp := UnopenedStamp{Rect: job.Rect, AtMs: job.AtMs, EndMs: v.replacedMs(job.AtMs), opened: opened}
	previous, ok := v.lastEventBefore(job.AtMs)
	stamp.betweenEvents = ok && job.AtMs < v.reopenedMs(previous)
	if !stamp.betweenEvents {
		return stamp
	}
	for _, other := range v.rule.jobs {
		isActiveStamp := v.rule.stamps[other.Number] != nil
		if isActiveStamp && previous.EndMs < other.AtMs && other.AtMs < job.AtMs {
			stamp.earlierStamps = append(stamp.earlierStamps, other.Rect)
		}
	}
	return stamp
}

// lastEventBefore returns the last event that had ended before a time. ok is false if there is none.
func (v *Visibility) lastEventBefore(atMs int64) (event Event, ok bool) {
	for _, e := range slices.Backward(v.finished) {
		if e.EndMs < atMs {
			return e, true
		}
	}
	return Event{}, false
}

// replacedMs returns when the picture of the event at paintedMs gave way to the next event, or Never.
// That is when the board opened again, or the time of the next event's first stamp if that came earlier.
func (v *Visibility) replacedMs(paintedMs int64) int64 {
	event, ok := v.finishedEventAt(paintedMs)
	if !ok {
		return Never
	}
	replacedMs := v.reopenedMs(event)
	for _, stamp := range v.rule.stamps {
		if stamp.AtMs > event.EndMs {
			replacedMs = min(replacedMs, stamp.AtMs)
		}
	}
	return replacedMs
}
