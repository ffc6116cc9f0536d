package history

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Corrections knows how hosts have changed finished events (package people).
type Corrections interface {
	// EventCorrection returns the sum of the corrections of the event that a job has ended.
	EventCorrection(endJob string) board.EventCorrection
}

// Hidden reports whether a host has hidden the event. If c is nil, no event is hidden.
func (e Event) Hidden(c Corrections) bool {
	if c == nil {
		return false
	}
	hidden := c.EventCorrection(e.EndJob).Hidden
	return hidden != nil && *hidden
}

func (e Event) includes(atMs int64) bool { return e.StartMs < atMs && atMs <= e.EndMs }

// Visibility says what the public may see of the past. Public exports, films, atlases and past boards all use it.
// It leaves out three things:
//   - What the Rule hides.
//   - The placements of hidden events.
//   - What a stamp has put on tiles that never opened. A tile has opened if it lay in the open area at some time
//     from the stamp to the end of its event. Players can paint only there, so their tiles always have.
//
// Unlike the Rule, it never changes the board. A Visibility is immutable.
type Visibility struct {
	rule     *Rule
	settings []board.SettingsRecord // all versions, in order
	changes  int                    // how many of them change what is shown, or open or close the board
	events   []Event
	hidden   []Event
	areas    map[uint64]rects // by the number of each active stamp and clear
	unopened []UnopenedStamp  // oldest first
}

// rects is a part of the board, such as the open areas of some versions of the settings.
type rects []board.Rect

func (all rects) contain(at board.Point) bool {
	return slices.ContainsFunc(all, func(r board.Rect) bool { return r.Contains(at) })
}

// UnopenedStamp is a stamp that may have tiles that never opened.
// From AtMs until EndMs, the public past shows those tiles as they were before the stamp, unless a clear follows.
type UnopenedStamp struct {
	Rect        board.Rect
	AtMs, EndMs int64 // EndMs is not included
	areas       rects

	followsEnd    bool  // it began between the end of an event and the next opening
	earlierStamps rects // since that end
}

// WasBlank reports whether a tile counts as blank before the stamp, even if the last event was still being cleared.
func (s *UnopenedStamp) WasBlank(at board.Point) bool {
	return s.followsEnd && !s.earlierStamps.contain(at)
}

// Opened reports whether a tile of the stamp has opened.
func (s *UnopenedStamp) Opened(at board.Point) bool { return s.areas.contain(at) }

// newVisibility returns a Visibility in which no event is hidden.
func newVisibility(rule *Rule, settings []board.SettingsRecord) *Visibility {
	v := &Visibility{rule: rule, settings: settings, events: rule.FinishedEvents(), areas: map[uint64]rects{}}
	for i := range rule.jobs {
		j := &rule.jobs[i]
		if rule.painting(j.Number) == nil {
			continue
		}
		areas := v.areasFrom(j.AtMs)
		v.areas[j.Number] = areas
		inOneArea := slices.ContainsFunc(areas, func(r board.Rect) bool { return r.Union(j.Rect) == r })
		if !j.Clears && !inOneArea {
			v.unopened = append(v.unopened, v.newUnopenedStamp(j, areas))
		}
	}
	for i := 1; i < len(settings); i++ {
		if settings[i].Shown() != settings[i-1].Shown() || settings[i].Frozen != settings[i-1].Frozen {
			v.changes++
		}
	}
	return v
}

func (v *Visibility) newUnopenedStamp(j *store.Job, areas rects) UnopenedStamp {
	s := UnopenedStamp{Rect: j.Rect, AtMs: j.AtMs, EndMs: v.goneMs(j.AtMs), areas: areas}
	var endMs int64
	for _, e := range v.events {
		if e.EndMs < j.AtMs {
			endMs, s.followsEnd = e.EndMs, j.AtMs < v.reopenedMs(e)
		}
	}
	for _, other := range v.rule.jobs {
		if s.followsEnd && v.rule.stamps[other.Number] != nil && endMs < other.AtMs && other.AtMs < j.AtMs {
			s.earlierStamps = append(s.earlierStamps, other.Rect)
		}
	}
	return s
}

// ReadVisibility returns the present Visibility of the board in a store. If c is nil, no event is hidden.
func ReadVisibility(ctx context.Context, st Reader, c Corrections) (*Visibility, error) {
	jobs, err := store.ReadJobs(ctx, st)
	if err != nil {
		return nil, fmt.Errorf("history: %w", err)
	}
	settings, err := store.ReadSettings(ctx, st, 1) // after the jobs, so that it has each stamp's open area
	if err != nil {
		return nil, fmt.Errorf("history: %w", err)
	}
	return newVisibility(NewRule(jobs), settings).Hiding(c), nil
}

// Hiding returns a copy that also leaves out the events that are hidden now.
func (v *Visibility) Hiding(c Corrections) *Visibility {
	hiding := *v
	hiding.hidden = slices.DeleteFunc(slices.Clone(v.events), func(e Event) bool { return !e.Hidden(c) })
	return &hiding
}

// Rule returns the rule that v includes.
func (v *Visibility) Rule() *Rule { return v.rule }

// Version returns a number that grows whenever a job or a new open area may have changed the public past.
func (v *Visibility) Version() int { return v.rule.Version() + v.changes }

// HiddenAt reports whether the board may show a hidden event at a time in Unix milliseconds.
// That lasts until the board opens again, because the clear that ends an event takes a while.
func (v *Visibility) HiddenAt(atMs int64) bool {
	return slices.ContainsFunc(v.hidden, func(e Event) bool { return e.StartMs <= atMs && atMs < v.reopenedMs(e) })
}

// UnopenedStamps returns those that affect a rectangle at a time, oldest first.
func (v *Visibility) UnopenedStamps(rect board.Rect, atMs int64) (stamps []UnopenedStamp) {
	for _, s := range v.unopened {
		if s.AtMs <= atMs && atMs < s.EndMs && s.Rect.Overlaps(rect) {
			stamps = append(stamps, s)
		}
	}
	return stamps
}

// withholds reports whether a placement belongs to a hidden event, or lies on a tile that never opened.
func (v *Visibility) withholds(p *board.Placement) bool {
	if InUserHistory(p) {
		return v.inHiddenEvent(p.AtMs)
	}
	if job := v.rule.painting(p.JobNumber()); job != nil {
		// The job's time counts, because the clear that ends an event writes its tiles after the end.
		return v.inHiddenEvent(job.AtMs) || !v.areas[job.Number].contain(p.Point())
	}
	return v.inHiddenEvent(p.AtMs) || !v.areasFrom(p.AtMs).contain(p.Point())
}

func (v *Visibility) inHiddenEvent(atMs int64) bool {
	return slices.ContainsFunc(v.hidden, func(e Event) bool { return e.includes(atMs) })
}

// finishedAt returns the finished event that includes a time. ok is false for a time in the current event.
func (v *Visibility) finishedAt(atMs int64) (_ Event, ok bool) {
	for _, e := range v.events {
		if e.includes(atMs) {
			return e, true
		}
	}
	return Event{}, false
}

// areasFrom returns the open areas from a time to the end of its event.
func (v *Visibility) areasFrom(atMs int64) (areas rects) {
	versions := v.settings
	if len(versions) == 0 {
		return rects{everywhere}
	}
	if e, ok := v.finishedAt(atMs); ok {
		versions = upToEnd(versions, e)
	}
	for i := range versions {
		replaced := i < len(versions)-1 && versions[i+1].AtMs <= atMs
		if shown := versions[i].Shown(); !replaced && !slices.Contains(areas, shown) {
			areas = append(areas, shown)
		}
	}
	return areas
}

// upToEnd returns the versions of the settings up to the end of an event, and at least the first.
// It leaves out the version that ends the event, and its repeats. They remove the open area only for the next event.
func upToEnd(versions []board.SettingsRecord, e Event) []board.SettingsRecord {
	n := len(versions)
	for n > 1 && versions[n-1].AtMs > e.EndMs {
		n--
	}
	ending := versions[n-1]
	if !ending.Frozen || ending.OpenArea.Valid() {
		return versions[:n]
	}
	for n > 1 && isRepeat(versions[n-1], ending) {
		n--
	}
	return versions[:n]
}

// isRepeat reports whether the same request has made two versions.
func isRepeat(a, b board.SettingsRecord) bool {
	a.Version, a.AtMs = b.Version, b.AtMs
	return reflect.DeepEqual(a, b)
}

// reopenedMs returns when the board opened again after an event, or math.MaxInt64.
func (v *Visibility) reopenedMs(e Event) int64 {
	for i := range v.settings {
		if s := &v.settings[i]; !s.Frozen && s.AtMs > e.EndMs {
			return s.AtMs
		}
	}
	return math.MaxInt64
}

// goneMs returns when the next event has replaced what was painted at a time: at its opening, or at its first stamp.
// It returns math.MaxInt64 if neither has happened.
func (v *Visibility) goneMs(paintedMs int64) int64 {
	e, ok := v.finishedAt(paintedMs)
	if !ok {
		return math.MaxInt64
	}
	goneMs := v.reopenedMs(e)
	for _, stamp := range v.rule.stamps {
		if stamp.AtMs > e.EndMs {
			goneMs = min(goneMs, stamp.AtMs)
		}
	}
	return goneMs
}
