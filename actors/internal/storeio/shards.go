package storeio

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/jobplan"
	"github.com/placed-board/placed/store"
)

// LoadShard sends shard.Loaded to a shard.
func (s *Calls) LoadShard(to *actor.PID, index int, generation uint64) {
	s.node.Env.Go(func() { s.node.Env.Send(to, s.loadShard(index, generation)) })
}

// loadShard reads a shard's head and the rows of the users in its outbox.
func (s *Calls) loadShard(index int, generation uint64) shard.Loaded {
	loaded := shard.Loaded{Generation: generation, Rows: map[board.UserID]store.UserRow{}}
	ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
	defer cancel()
	p := store.Shard(index)
	head, err := s.node.Store.Head(ctx, p)
	if err == nil {
		s.noteHead(p, head)
		loaded.Head = head
		err = s.loadRows(ctx, p, head, &loaded)
	}
	if err != nil {
		s.node.StoreFailed("load_shard", p.String(), err)
		loaded.Failed = true
	}
	return loaded
}

// loadRows adds to loaded the rows that a shard needs to start. The ops shard, which runs the jobs, needs all jobs. Any
// other shard needs the rows of the users in its outbox.
func (s *Calls) loadRows(ctx context.Context, p store.Partition, head store.Head, loaded *shard.Loaded) error {
	if p.Index == board.OpsShard {
		for row, err := range s.node.Store.Rows(ctx, p, "") {
			if err != nil {
				return err
			}
			loaded.Jobs = append(loaded.Jobs, row)
		}
		return nil
	}
	state, err := store.DecodeShardState(int(p.Index), head.State)
	if err != nil {
		return nil // shard.Shard decodes the head too, and reports the damage
	}
	for i := range state.Outbox {
		row, err := store.ReadUserRow(ctx, s.node.Store, state.Outbox[i].User)
		if err != nil {
			return err
		}
		loaded.Rows[state.Outbox[i].User] = row
	}
	return nil
}

// ReadRow reads a user's row, and sends shard.RowRead to a shard.
func (s *Calls) ReadRow(to *actor.PID, generation uint64, userID board.UserID) {
	s.call(s.rowReads, to, func() any { return s.readRow(s.node.Store, generation, userID) })
}

// QueuedRowReads returns how many calls of ReadRow wait to start.
func (s *Calls) QueuedRowReads() int { return s.rowReads.usage().Queued }

func (s *Calls) readRow(reader store.RowReader, generation uint64, userID board.UserID) shard.RowRead {
	ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
	defer cancel()
	row, err := store.ReadUserRow(ctx, reader, userID)
	if err != nil {
		s.node.StoreFailed("read_row", store.Shard(userID.Shard()).String(), err)
	}
	return shard.RowRead{Generation: generation, User: userID, Row: row, Failed: err != nil}
}

// After each page of a scan, a node pauses its scans for scanPauseFactor times as long as the page took, within these
// limits. So a busy store or a busy node slows the scans, and they leave room for placements.
const (
	scanPauseFactor = 3
	scanPauseMsMin  = 20
	scanPauseMsMax  = 5000
)

// ScanRows reads a page of a shard's rows, and sends shard.RowsScanned to the shard.
func (s *Calls) ScanRows(to *actor.PID, index int, e shard.ScanRows) {
	s.scans.take(func() {
		s.node.Env.Go(func() {
			startMs := s.node.MonoMs()
			s.node.Env.Send(to, s.scanRows(store.Shard(index), e))
			tookMs := s.node.MonoMs() - startMs
			pauseMs := min(max(scanPauseFactor*tookMs, scanPauseMsMin), scanPauseMsMax)
			s.node.Env.Sleep(time.Duration(pauseMs) * time.Millisecond)
			s.scans.release()
		})
	})
}

func (s *Calls) scanRows(p store.Partition, e shard.ScanRows) shard.RowsScanned {
	ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
	defer cancel()
	page := shard.RowsScanned{Generation: e.Generation}
	for row, err := range s.node.Store.Rows(ctx, p, e.After) {
		if err != nil {
			s.node.StoreFailed("read_row", p.String(), err)
			return shard.RowsScanned{Generation: e.Generation, Failed: true}
		}
		if decoded, err := store.DecodeUserRow(row.Value); err == nil { // the shard deals with a damaged row
			s.node.Versions.Expect(store.Block(decoded.LastApplied.Block), decoded.LastApplied.Version)
		}
		page.Rows = append(page.Rows, row)
		if len(page.Rows) == shard.ScanPageRows {
			break
		}
	}
	return page
}

// plannerCache keeps the planner of the running job. A planner computes which tiles a rollback or a stamp must write.
// It holds the users' histories or the stamp's picture, so keeping the planner saves reading them for each chunk.
type plannerCache struct {
	mu        sync.Mutex // held while planning; guards the fields below
	jobNumber uint64
	planner   jobplan.Planner
}

// PlanChunk computes which tiles a job must write in e.Chunk, and sends shard.ChunkPlanned to the ops shard. If there
// are none, it continues through e.Following until a chunk has tiles to write.
func (s *Calls) PlanChunk(to *actor.PID, e shard.NeedPlan) {
	s.node.Env.Go(func() { s.node.Env.Send(to, s.planChunk(e)) })
}

func (s *Calls) planChunk(e shard.NeedPlan) shard.ChunkPlanned {
	cache := &s.planning
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.planner == nil || cache.jobNumber != e.Number {
		cache.jobNumber = e.Number
		cache.planner = jobplan.NewPlanner(e.Jobs, e.Number)
	}
	planned := shard.ChunkPlanned{Number: e.Number, Chunk: e.Chunk}
	planned.Tiles, planned.Failed = s.planTiles(e.Jobs, e.Chunk)
	for _, next := range e.Following {
		if len(planned.Tiles) > 0 || planned.Failed {
			break
		}
		planned.Skipped++
		planned.Tiles, planned.Failed = s.planTiles(e.Jobs, next)
	}
	return planned
}

// planTiles returns the tiles that the running job must write in a chunk. retry, which becomes ChunkPlanned.Failed,
// tells the shard to ask again. It is true after any error but the loss of a stamp's picture. The caller holds
// s.planning.mu.
func (s *Calls) planTiles(jobs []store.Job, chunk board.ChunkID) (tiles []shard.PlannedTile, retry bool) {
	ctx, cancel := context.WithTimeout(s.node.Ctx, readTimeout)
	defer cancel()
	changes, err := s.planning.planner.Plan(ctx, s.node.Cached(s.node.Store), jobs, chunk.Rect())
	if err != nil {
		s.node.StoreFailed("plan_rollback", store.Block(chunk.Block()).String(), err)
	}
	// A stamp whose picture is lost writes nothing. Retrying it for ever would block all later jobs.
	retry = err != nil && !errors.Is(err, jobplan.ErrStampLost)
	return shard.PlannedTiles(changes), retry
}

// Planning reports whether a PlanChunk is running. The simulation, which pauses store calls, must not pause PlanChunk's
// calls: PlanChunk holds a lock that the next PlanChunk needs.
func (s *Calls) Planning() bool {
	if !s.planning.mu.TryLock() {
		return true
	}
	s.planning.mu.Unlock()
	return false
}
