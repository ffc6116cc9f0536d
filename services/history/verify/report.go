package verify

import (
	"fmt"

	"github.com/placed-board/placed/board"
)

// The phases of Board. Each counts as an equal share of the work.
const (
	phaseBlocks = iota
	phaseOrder
	phaseUsers
	phases // how many there are
)

// report collects what the checks find, and tells the caller how far they have got.
type report struct {
	board.VerifyReport
	progress func(done, total int) // may be nil
}

// showProgress reports that a phase has done some of its steps.
func (r *report) showProgress(phase, done, steps int) {
	if r.progress == nil {
		return
	}
	doneOverall := phase*steps + done
	stepsOverall := phases * steps
	r.progress(r.Blocks*doneOverall/stepsOverall, r.Blocks)
}

// addViolation counts a violation of an invariant such as "I1". It describes the first ViolationsMax.
func (r *report) addViolation(invariant, format string, args ...any) {
	r.Count++
	if len(r.Violations) < ViolationsMax {
		violation := board.Violation{Invariant: invariant, What: fmt.Sprintf(format, args...)}
		r.Violations = append(r.Violations, violation)
	}
}

// addSkipped notes that a check was skipped for count things, unless there are none.
func (r *report) addSkipped(count int, what string) {
	if count > 0 {
		r.Skipped = append(r.Skipped, fmt.Sprint(count, " ", what))
	}
}
