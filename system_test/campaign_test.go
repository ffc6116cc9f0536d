//go:build unix

package system_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/load"
)

// progressEvery is how often a trial of the long campaign logs its progress.
const progressEvery = 10 * time.Second

// campaignReport writes a Markdown report to the file in PLACED_SYSTEM_REPORT, if that is set. It rewrites the file after each scenario,
// so an interrupted campaign keeps its results.
type campaignReport struct {
	t       *testing.T
	path    string
	began   time.Time
	failed  int
	skipped int
	rows    []string // of the table of scenarios
	parts   []string // one per scenario
}

func newCampaignReport(t *testing.T) *campaignReport {
	return &campaignReport{t: t, path: os.Getenv("PLACED_SYSTEM_REPORT"), began: time.Now()}
}

// invariants are the promises of ARCHITECTURE.md that a trial checks.
var invariants = []string{"I1", "I2", "I3", "I4", "I5", "I6", "I7", "I8", "I9"}

// add records a finished trial.
func (r *campaignReport) add(f *trial) {
	outcome := "passed"
	switch {
	case f.t.Failed():
		outcome = "FAILED"
		r.failed++
	case f.t.Skipped():
		outcome = "SKIPPED"
		if r.skipped++; long {
			r.t.Errorf("%s was skipped: the long campaign must run every scenario", f.name)
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	l := newRecorder()
	if f.s != nil {
		l = f.s.ledger
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	took := time.Since(f.began).Round(time.Second)
	finals, sent := l.outcomes(), 0
	for _, n := range finals {
		sent += n
	}
	r.rows = append(r.rows, fmt.Sprintf("| [%s](#%s) | %s | %v | %d | %d | %d | %d | %v | %s |", f.name, anchor(f.name), outcome, took,
		sent, l.accepted, finals[board.VerdictUnknown.String()], len(f.faults), l.silence.Round(time.Millisecond), verdict(f, l, true)))
	var b strings.Builder
	fmt.Fprintf(&b, "## %s\n\n%s in %v, seed %d.\n\n| answer | placements |\n| --- | --- |\n", f.name, outcome, took, seed)
	for _, answer := range slices.Sorted(maps.Keys(finals)) {
		fmt.Fprintf(&b, "| %s | %d |\n", answer, finals[answer])
	}
	fmt.Fprint(&b, "\n| fault | from | to |\n| --- | --- | --- |\n")
	for _, n := range f.faults {
		to := n.to.Round(time.Millisecond).String()
		if n.to == 0 {
			to = "the end"
		}
		fmt.Fprintf(&b, "| %s | %v | %s |\n", n.what, n.from.Round(time.Millisecond), to)
	}
	fmt.Fprintf(&b, "\nVerdicts: %s.\n", verdict(f, l, false))
	for _, i := range invariants {
		for _, text := range l.violations[i][:min(len(l.violations[i]), violationsMax)] {
			fmt.Fprintf(&b, "- %s: %s\n", i, text)
		}
	}
	for _, n := range f.notes {
		fmt.Fprintf(&b, "\n%s\n", n)
	}
	r.parts = append(r.parts, b.String())
	r.write()
}

// verdict describes the result for each checked invariant. With short, it lists only the problems.
func verdict(f *trial, l *recorder, short bool) string {
	var all []string
	for _, i := range invariants {
		switch n := len(l.violations[i]); {
		case n > 0:
			all = append(all, fmt.Sprintf("%s **violated** (%d)", i, n))
		case !f.checked:
			all = append(all, i+" not checked")
		case i == "I7" && !f.bounded: // not checked
		case !short:
			all = append(all, i+" holds")
		}
	}
	switch {
	case len(all) == 0 && f.bounded:
		return "I1 to I9 hold"
	case len(all) == 0:
		return "I1 to I6, I8 and I9 hold"
	case !f.checked && len(l.violations) == 0 && short:
		return "not checked"
	}
	return strings.Join(all, ", ")
}

// anchor is the fragment of a heading.
func anchor(name string) string { return strings.ReplaceAll(strings.ToLower(name), " ", "-") }

func (r *campaignReport) write() {
	if r.path == "" {
		return
	}
	text := fmt.Sprintf("# Fault campaign of %s\n\n%s\n\n%s\n", r.began.UTC().Format("2006-01-02 15:04 MST"), r.summary(), strings.Join(r.parts, "\n"))
	err := os.MkdirAll(filepath.Dir(r.path), 0o755)
	if err == nil {
		err = os.WriteFile(r.path, []byte(text), 0o644)
	}
	if err != nil {
		r.t.Errorf("write the report: %v", err)
	}
}

// summary returns a table of the results so far.
func (r *campaignReport) summary() string {
	return fmt.Sprintf("%d scenarios in %v, %d failed, %d skipped.\n\n", len(r.rows), time.Since(r.began).Round(time.Second), r.failed, r.skipped) +
		"| scenario | outcome | took | placements sent | accepted | unknown | faults | longest without an acceptance | invariants |\n" +
		"| --- | --- | --- | --- | --- | --- | --- | --- | --- |\n" + strings.Join(r.rows, "\n") + "\n"
}

// end prints the summary.
func (r *campaignReport) end() {
	r.t.Log(r.summary())
	if r.path != "" {
		r.t.Logf("the report is in %s", r.path)
	}
}

// progress periodically prints the progress of a trial in the long campaign, until stop is called.
func (f *trial) progress() (stop func()) {
	if !long {
		return func() {}
	}
	ctx, cancel := context.WithCancel(f.t.Context())
	var logger sync.WaitGroup
	logger.Go(func() {
		for load.Sleep(ctx, progressEvery) == nil {
			f.logProgress()
		}
	})
	return func() {
		cancel()
		logger.Wait()
	}
}

// logProgress prints the trial's progress.
func (f *trial) logProgress() {
	f.mu.Lock()
	defer f.mu.Unlock()
	var lasting []string
	for _, n := range f.faults {
		if n.to == 0 {
			lasting = append(lasting, n.what)
		}
	}
	accepted := 0
	if s := f.s; s != nil {
		accepted = s.ledger.acceptances()
	}
	f.t.Logf("%v: %d placements accepted, %d faults so far, now: %s", time.Since(f.began).Round(time.Second), accepted, len(f.faults),
		strings.Join(lasting, ", "))
}
