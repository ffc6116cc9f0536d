package store

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// Job describes an operator's clear, stamp, rollback or undo.
type Job struct {
	Number  uint64 // identifies the job; see board.Placement.JobNumber
	Undoes  uint64 // the number of the job that it undoes, 0 for none
	Clears  bool   // true for a clear
	Stamp   string // for a stamp, the blob with its colours
	Rect    board.Rect
	Users   []board.UserID // whose placements a rollback reverts; if empty, it reverts all placements, including clears and stamps
	SinceMs int64          // a rollback reverts placements from SinceMs to EndMs, inclusive
	UntilMs int64          // 0 unless the period ends before the job began
	AtMs    int64          // when the job began, in Unix milliseconds; later than all jobs before it
	Bulk    string         // the ID of the bulk action that started it, if any

	EndsEvent int // see board.Job
}

// Paints reports whether the job writes new colours, as a clear and a stamp do. Rollbacks and undos restore earlier colours.
func (j *Job) Paints() bool { return j.Clears || j.Stamp != "" }

// EndMs returns the time of the last placement that a rollback may revert.
func (j *Job) EndMs() int64 { return min(cmp.Or(j.UntilMs, j.AtMs), j.AtMs) }

// Covers reports whether a tile and a time lie in the job's rectangle and time range.
func (j *Job) Covers(at board.Point, atMs int64) bool {
	return atMs >= j.SinceMs && atMs <= j.EndMs() && j.Rect.Contains(at)
}

// EventStartMs returns when the event began that was under way at a time, or 0 for the first event. jobs must be sorted, oldest first.
func EventStartMs(jobs []Job, atMs int64) int64 {
	for i := range slices.Backward(jobs) {
		if j := &jobs[i]; j.EndsEvent != 0 && j.AtMs <= atMs {
			return j.AtMs + 1
		}
	}
	return 0
}

// JobRow is what the ops shard keeps of a job, as JSON.
type JobRow struct {
	board.Job
	Cursor       JobCursor `json:"cursor"`
	Number       uint64    `json:"number"`
	UndoesNumber uint64    `json:"undoes_number,omitempty"`
	// Opened has the open area of each walk of a stamp that began with tiles outside that area.
	// A tile is written by the first walk whose area has it. Other jobs have one walk, and no Opened.
	Opened []board.Rect `json:"opened,omitempty"`
}

// JobCursor is a place in a job's walk: the next tile of the next chunk.
type JobCursor struct {
	Chunk int `json:"chunk"` // index in the walk over the rectangle's chunks, row by row
	Tile  int `json:"tile"`
}

// DecodeJobRow decodes a row of the ops shard; an error wraps ErrCorrupt.
func DecodeJobRow(row Row) (JobRow, error) {
	var r JobRow
	if err := json.Unmarshal(row.Value, &r); err != nil {
		return r, fmt.Errorf("decode job %s: %w: %w", row.Key, ErrCorrupt, err)
	}
	if r.Users == "" && r.User != "" { // 0.1.0 stored only User
		r.Users = board.NewUserList(r.User)
	}
	return r, nil
}

// Selection returns what the job applies to.
func (r *JobRow) Selection() Job {
	return Job{
		Number: r.Number, Undoes: r.UndoesNumber, Clears: r.Kind != board.KindRollback.String() && r.Stamp == "", Rect: r.Rect, Users: r.Users.Users(),
		SinceMs: r.SinceMs, UntilMs: r.UntilMs, AtMs: r.AtMs, Bulk: r.Removal, EndsEvent: r.EndsEvent, Stamp: r.Stamp,
	}
}

// ReadJobs returns all jobs of a board, oldest first. It skips rows that do not decode. The ops shard also skips them, and reports them.
func ReadJobs(ctx context.Context, st RowScanner) ([]Job, error) {
	var jobs []Job
	for row, err := range st.Rows(ctx, Shard(board.OpsShard), "") {
		if err != nil {
			return nil, fmt.Errorf("read the jobs: %w", err)
		}
		if r, err := DecodeJobRow(row); err == nil {
			jobs = append(jobs, r.Selection())
		}
	}
	slices.SortFunc(jobs, func(a, b Job) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return jobs, nil
}

// Change is a tile that a rollback or a stamp writes.
type Change struct {
	At         board.Point
	Colour     board.Colour // the new colour
	Placements int          // how many of the tile's placements the job reverts
}
