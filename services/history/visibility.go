package history

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Visibility says what the public may see of the past. Public exports, films, atlases and past boards all use it.
// It leaves out three things:
//   - What the Rule hides.
//   - The placements of the finished events that a host has hidden.
//   - What a stamp has put on tiles that never opened. A tile has opened if it lay in the open area at some time
//     between the stamp and the end of its event. Players paint only in the open area, so their tiles have opened.
//     Stamps do the same, but releases up to 0.7.0 painted all of a stamp at once.
//
// Unlike the Rule, it never changes the board. A Visibility is immutable.
type Visibility struct {
	rule            *Rule
	settings        []board.SettingsRecord // all versions, in order
	settingsChanges int                    // how many of them change the open area, or open or close the board
	finished        []Event
	hidden          []Event          // the finished events that a host has hidden
	openedByJob     map[uint64]rects // for each active stamp and clear: what has opened since it began
	unopened        []UnopenedStamp  // oldest first
}

// ReadVisibility returns the present Visibility of the board in a store. If corrections is nil, no event is hidden.
func ReadVisibility(ctx context.Context, st Reader, corrections Corrections) (*Visibility, error) {
	jobs, err := store.ReadJobs(ctx, st)
	if err != nil {
		return nil, fmt.Errorf("history: %w", err)
	}
	// The settings are read after the jobs, so that they have each stamp's open area.
	settings, err := store.ReadSettings(ctx, st, 1)
	if err != nil {
		return nil, fmt.Errorf("history: %w", err)
	}
	return newVisibility(NewRule(jobs), settings).Hiding(corrections), nil
}

// newVisibility returns a Visibility in which no event is hidden.
func newVisibility(rule *Rule, settings []board.SettingsRecord) *Visibility {
	v := &Visibility{
		rule:        rule,
		settings:    settings,
		finished:    rule.FinishedEvents(),
		openedByJob: map[uint64]rects{},
	}
	for i := range rule.jobs {
		job := &rule.jobs[i]
		if rule.activeClearOrStamp(job.Number) == nil {
			continue
		}
		opened := v.openedSince(job.AtMs)
		v.openedByJob[job.Number] = opened
		if !job.Clears && !opened.oneEncloses(job.Rect) {
			v.unopened = append(v.unopened, v.newUnopenedStamp(job, opened))
		}
	}
	for i := 1; i < len(settings); i++ {
		before, after := &settings[i-1], &settings[i]
		if after.Shown() != before.Shown() || after.Frozen != before.Frozen {
			v.settingsChanges++
		}
	}
	return v
}

// Hiding returns a copy that also leaves out the events that are hidden now.
func (v *Visibility) Hiding(corrections Corrections) *Visibility {
	hiding := *v
	hiding.hidden = nil
	for _, event := range v.finished {
		if event.Hidden(corrections) {
			hiding.hidden = append(hiding.hidden, event)
		}
	}
	return &hiding
}

// Rule returns the rule that v includes.
func (v *Visibility) Rule() *Rule { return v.rule }

// Version returns a number that grows whenever a job or a new open area may have changed the public past.
func (v *Visibility) Version() int { return v.rule.Version() + v.settingsChanges }

// HiddenAt reports whether the board may show a hidden event at a time.
// That lasts until the board opens again, because the clear that ends an event takes a while.
func (v *Visibility) HiddenAt(atMs int64) bool {
	for _, event := range v.hidden {
		if event.StartMs <= atMs && atMs < v.reopenedMs(event) {
			return true
		}
	}
	return false
}

// withholds reports whether a placement belongs to a hidden event, or lies on a tile that never opened.
func (v *Visibility) withholds(p *board.Placement) bool {
	if InUserHistory(p) {
		return v.inHiddenEvent(p.AtMs)
	}
	if job := v.rule.activeClearOrStamp(p.JobNumber()); job != nil {
		// The job's time counts, because the clear that ends an event writes its tiles after the end.
		return v.inHiddenEvent(job.AtMs) || !v.openedByJob[job.Number].contain(p.Point())
	}
	return v.inHiddenEvent(p.AtMs) || !v.openedSince(p.AtMs).contain(p.Point())
}

func (v *Visibility) inHiddenEvent(atMs int64) bool {
	return slices.ContainsFunc(v.hidden, func(e Event) bool { return e.includes(atMs) })
}

// finishedEventAt returns the finished event that includes a time. ok is false for a time in the current event.
func (v *Visibility) finishedEventAt(atMs int64) (event Event, ok bool) {
	for _, e := range v.finished {
		if e.includes(atMs) {
			return e, true
		}
	}
	return Event{}, false
}

// reopenedMs returns when the board opened again after an event, or Never.
func (v *Visibility) reopenedMs(event Event) int64 {
	for i := range v.settings {
		version := &v.settings[i]
		if !version.Frozen && version.AtMs > event.EndMs {
			return version.AtMs
		}
	}
	return Never
}

// openedSince returns all open areas that the board has had from a time to the end of that time's event.
func (v *Visibility) openedSince(atMs int64) rects {
	versions := v.settings
	if len(versions) == 0 {
		return rects{board.Everywhere()}
	}
	if event, ok := v.finishedEventAt(atMs); ok {
		versions = settingsUpToEnd(versions, event)
	}
	var opened rects
	for i := range versions {
		alreadyReplaced := i+1 < len(versions) && versions[i+1].AtMs <= atMs
		area := versions[i].Shown()
		if !alreadyReplaced && !slices.Contains(opened, area) {
			opened = append(opened, area)
		}
	}
	return opened
}

// settingsUpToEnd returns the versions of the settings up to the end of an event, and at least the first.
//
// Ending an event writes a version that closes the board and removes the open area. That version is meant for
// the next event, so it is left out. If the request was repeated, its copies are left out too.
func settingsUpToEnd(versions []board.SettingsRecord, event Event) []board.SettingsRecord {
	count := len(versions)
	for count > 1 && versions[count-1].AtMs > event.EndMs {
		count--
	}
	last := versions[count-1]
	endsEvent := last.Frozen && !last.OpenArea.Valid()
	// This loop first drops last itself, and then its copies.
	for endsEvent && count > 1 && isRepeat(versions[count-1], last) {
		count--
	}
	return versions[:count]
}

// isRepeat reports whether two versions of the settings differ only in their number and time.
func isRepeat(a, b board.SettingsRecord) bool {
	a.Version = b.Version
	a.AtMs = b.AtMs
	return reflect.DeepEqual(a, b)
}

// rects is a part of the board that consists of several rectangles.
type rects []board.Rect

func (all rects) contain(at board.Point) bool {
	return slices.ContainsFunc(all, func(r board.Rect) bool { return r.Contains(at) })
}

// oneEncloses reports whether a single one of the rectangles contains all of inner.
func (all rects) oneEncloses(inner board.Rect) bool {
	return slices.ContainsFunc(all, func(r board.Rect) bool { return r.Union(inner) == r })
}
