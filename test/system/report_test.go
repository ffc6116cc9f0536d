//go:build integration && unix

package system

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

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
)

// progressEvery is how often a trial of the long campaign logs its progress.
const progressEvery = 10 * time.Second

// campaignReport writes a Markdown report to the file in PLACED_SYSTEM_REPORT, if that is set. It rewrites the file after each scenario,
// so an interrupted campaign keeps its results.
type campaignReport struct {
	t     *testing.T
	path  string
	began time.Time

	mu      sync.Mutex // guards the fields below
	cells   []string   // rows of the fault table
	shared  []string   // rows of the table of shared overloads
	failed  int
	skipped int
	rows    []string // of the table of scenarios
	parts   []string // one per scenario
}

func newCampaignReport(t *testing.T) *campaignReport {
	return &campaignReport{t: t, path: os.Getenv("PLACED_SYSTEM_REPORT"), began: time.Now()}
}

// invariants are the promises of ARCHITECTURE.md that a trial checks.
var invariants = []string{"I1", "I2", "I3", "I4", "I5", "I6", "I7", "I8", "I9", "I10", "I11"}

// add records a finished trial.
func (r *campaignReport) add(tr *trial) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if tr.figures != "" {
		r.cells = append(r.cells, tr.figures)
	}
	if tr.sharedFigures != "" {
		r.shared = append(r.shared, tr.sharedFigures)
	}
	outcome := "passed"
	switch {
	case tr.t.Failed():
		outcome = "FAILED"
		r.failed++
	case tr.t.Skipped():
		outcome = "SKIPPED"
		if r.skipped++; long {
			r.t.Errorf("%s was skipped: the long campaign must run every scenario", tr.name)
		}
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	rec := newRecorder()
	if tr.storm != nil {
		rec = tr.storm.recorder
	}
	rec.mu.Lock()
	defer rec.mu.Unlock()
	took := time.Since(tr.began).Round(time.Second)
	outcomes, sent := rec.outcomes(), 0
	for _, n := range outcomes {
		sent += n
	}
	r.rows = append(r.rows, fmt.Sprintf("| [%s](#%s) | %s | %v | %d | %d | %d | %d | %v | %s |", tr.name, anchor(tr.name), outcome, took,
		sent, rec.accepted, outcomes[board.VerdictUnknown.String()], len(tr.faults), rec.longestGap.Round(time.Millisecond), verdict(tr, rec, true)))
	var b strings.Builder
	fmt.Fprintf(&b, "## %s\n\n%s in %v, seed %d.\n\n| answer | placements |\n| --- | --- |\n", tr.name, outcome, took, seed)
	for _, answer := range slices.Sorted(maps.Keys(outcomes)) {
		fmt.Fprintf(&b, "| %s | %d |\n", answer, outcomes[answer])
	}
	fmt.Fprint(&b, "\n| fault | from | to |\n| --- | --- | --- |\n")
	for _, n := range tr.faults {
		to := n.to.Round(time.Millisecond).String()
		if n.to == 0 {
			to = "the end"
		}
		fmt.Fprintf(&b, "| %s | %v | %s |\n", n.what, n.from.Round(time.Millisecond), to)
	}
	fmt.Fprintf(&b, "\nVerdicts: %s.\n", verdict(tr, rec, false))
	for _, i := range invariants {
		for _, text := range rec.violations[i][:min(len(rec.violations[i]), violationsMax)] {
			fmt.Fprintf(&b, "- %s: %s\n", i, text)
		}
	}
	for _, n := range tr.notes {
		fmt.Fprintf(&b, "\n%s\n", n)
	}
	r.parts = append(r.parts, b.String())
	r.write()
}

// saveLogs writes the log of each node's latest run to logs/SCENARIO/, beside the report.
func (r *campaignReport) saveLogs(tr *trial) {
	if r.path == "" || tr.cluster == nil {
		return
	}
	dir := filepath.Join(filepath.Dir(r.path), "logs", strings.ReplaceAll(anchor(tr.name), ":", ""))
	tr.must(os.MkdirAll(dir, 0o755))
	for _, n := range tr.cluster.nodes {
		if n.process != nil {
			writeFile(tr.t, filepath.Join(dir, fmt.Sprintf("node%d.log", tr.number(n))), n.log())
		}
	}
}

// verdict describes the result for each checked invariant. With short, it lists only the problems.
func verdict(tr *trial, rec *recorder, short bool) string {
	var all []string
	for _, i := range invariants {
		switch n := len(rec.violations[i]); {
		case n > 0:
			all = append(all, fmt.Sprintf("%s **violated** (%d)", i, n))
		case !tr.checked:
			all = append(all, i+" not checked")
		case i == "I7" && !tr.bounded, i == "I10" && tr.figures == "", i == "I11" && tr.sharedFigures == "": // not checked
		case !short:
			all = append(all, i+" holds")
		}
	}
	switch {
	case len(all) == 0 && tr.figures != "":
		return "I1 to I10 hold"
	case len(all) == 0 && tr.sharedFigures != "":
		return "I1 to I6, I8, I9 and I11 hold"
	case len(all) == 0 && tr.bounded:
		return "I1 to I9 hold"
	case len(all) == 0:
		return "I1 to I6, I8 and I9 hold"
	case !tr.checked && len(rec.violations) == 0 && short:
		return "not checked"
	}
	return strings.Join(all, ", ")
}

// anchor is the fragment of a heading. It has no dots.
func anchor(name string) string {
	return strings.NewReplacer(" ", "-", ".", "", ":", "", ",", "").Replace(strings.ToLower(name))
}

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
		"| --- | --- | --- | --- | --- | --- | --- | --- | --- |\n" + strings.Join(r.rows, "\n") + "\n" +
		sortedTable(figuresHeader, r.cells) + sortedTable(sharedFiguresHeader, r.shared)
}

// sortedTable returns a table of figures, or "" if it has no rows.
func sortedTable(header string, rows []string) string {
	if len(rows) == 0 {
		return ""
	}
	return "\n" + header + strings.Join(slices.Sorted(slices.Values(rows)), "\n") + "\n"
}

// end prints the summary.
func (r *campaignReport) end() {
	r.t.Log(r.summary())
	if r.path != "" {
		r.t.Logf("the report is in %s", r.path)
	}
}

// progress periodically prints the progress of a trial in the long campaign, until stop is called.
func (tr *trial) progress() (stop func()) {
	if !long {
		return func() {}
	}
	ctx, cancel := context.WithCancel(tr.t.Context())
	var logger sync.WaitGroup
	logger.Go(func() {
		for load.Sleep(ctx, progressEvery) == nil {
			tr.logProgress()
		}
	})
	return func() {
		cancel()
		logger.Wait()
	}
}

// logProgress prints the trial's progress.
func (tr *trial) logProgress() {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	var active []string
	for _, n := range tr.faults {
		if n.to == 0 {
			active = append(active, n.what)
		}
	}
	accepted := 0
	if s := tr.storm; s != nil {
		accepted = s.recorder.acceptances()
	}
	tr.t.Logf("%v: %d placements accepted, %d faults so far, now: %s", time.Since(tr.began).Round(time.Second), accepted, len(tr.faults),
		strings.Join(active, ", "))
}
