// Package sweep times every route and command of placed, on a usual board and on one with ten times its history.
// It finds work that costs too much, or that grows faster than the board.
//
// Begin with entries.go, the table of what is timed. session.go times one entry, and board.go prepares a board.
// The tests fail if a route or a command is neither in the table nor excused.
package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// largeFactor is how many times the large board has the placements, players and groups of the usual one.
const largeFactor = 10

// sideMin is the side of the smallest board that has all tiles that the entries name.
const sideMin = 200

// growthFloor is the least time by which the growth is divided. Below it, a node's idle work outweighs an entry's.
const growthFloor = time.Millisecond

// Config describes a sweep.
type Config struct {
	Binary string  // path of placed; empty: built from this module
	Scale  float64 // multiplies the placements, players and groups of both boards; 1 gives the usual board
	Side   int     // width and height of both boards, in tiles
	// Quiet is how long a node must be idle before an entry ends. With 0, an entry ends with its answer.
	Quiet time.Duration
	Logf  func(format string, a ...any) // gets the progress
}

// Validate returns an error if a value is out of range.
func (c Config) Validate() error {
	switch {
	case !(c.Scale > 0 && c.Scale <= 100):
		return fmt.Errorf("the scale is %v, but must be above 0 and at most 100", c.Scale)
	case c.Side < sideMin || c.Side > 10_000 || c.Side%board.BlockSize != 0:
		return fmt.Errorf("the side is %d, but must be a multiple of %d from %d to 10000", c.Side, board.BlockSize, sideMin)
	case c.Quiet < 0:
		return fmt.Errorf("the quiet time is %v, but must not be negative", c.Quiet)
	}
	return nil
}

// result is what one entry has cost on one board.
type result struct {
	name  string
	first cost
	again *cost // of the repeated call; nil if the entry is called once
	err   error
}

// Run sweeps both boards, and adds the times to the report, the worst first. An entry that gets an unexpected
// answer fails the report's check. Run returns an error only if it cannot prepare a board, or if ctx ends.
func Run(ctx context.Context, config Config, report *measure.Report) (err error) {
	dir, err := os.MkdirTemp("", "bench-sweep-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	binary, err := target.Binary(ctx, config.Binary, dir)
	if err != nil {
		return err
	}
	if config.Binary, err = filepath.Abs(binary); err != nil { // commands run in another folder
		return err
	}
	usual, err := sweepBoard(ctx, config, sizeAt(config.Scale), filepath.Join(dir, "usual"))
	if err != nil {
		return fmt.Errorf("sweep the usual board: %w", err)
	}
	large, err := sweepBoard(ctx, config, sizeAt(config.Scale*largeFactor), filepath.Join(dir, "large"))
	if err != nil {
		return fmt.Errorf("sweep the large board: %w", err)
	}
	addResults(report, usual, large)
	return nil
}

// sweepBoard prepares a board in the new folder dir, and times all entries in their order.
func sweepBoard(ctx context.Context, config Config, size size, dir string) (results []result, err error) {
	s, err := newSession(ctx, config, dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	config.Logf("painting a board with %d placements by %d players", size.placements, size.players)
	if err := s.prepareBoard(ctx, size); err != nil {
		return nil, err
	}
	for i, e := range entries {
		config.Logf("%d of %d: %s", i+1, len(entries), e.name())
		r := s.timeEntry(ctx, e)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if r.err != nil {
			config.Logf("%s has failed: %v", r.name, r.err)
		}
		results = append(results, r)
	}
	return results, nil
}

// addResults adds the table of times, and the check that every entry got its answer. Failed entries get no row,
// because the time of a refusal says nothing about the work.
func addResults(report *measure.Report, usual, large []result) {
	type row struct{ usual, large result }
	var rows []row
	var failures []string
	for i := range usual {
		if err := cmp.Or(usual[i].err, large[i].err); err != nil {
			failures = append(failures, fmt.Sprintf("%s: %v", usual[i].name, err))
			continue
		}
		rows = append(rows, row{usual[i], large[i]})
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(b.large.first.cpu, a.large.first.cpu) })

	table := report.AddTable("processor time in ms, the worst first",
		[]string{"entry", "usual", "again", "large", "again", "growth", "large: elapsed ms", "large: bytes"})
	for _, r := range rows {
		growth := float64(r.large.first.cpu) / float64(max(r.usual.first.cpu, growthFloor))
		table.Add(r.usual.name,
			millis(r.usual.first.cpu), r.usual.againMillis(), millis(r.large.first.cpu), r.large.againMillis(),
			fmt.Sprintf("%.1f", growth), millis(r.large.first.elapsed), r.large.first.bytes)
	}
	firstFailure := ""
	if len(failures) > 0 {
		firstFailure = failures[0]
	}
	report.AddChecks(measure.Zero("entries with an unexpected answer", len(failures), firstFailure))
}

func (r result) againMillis() string {
	if r.again == nil {
		return "-"
	}
	return millis(r.again.cpu)
}

func millis(d time.Duration) string { return fmt.Sprintf("%.1f", d.Seconds()*1000) }
