package shard

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A job walks the chunks of its rectangle, row by row, and needs a plan for each chunk. A clear makes its plan from the
// feed's copy of the chunk (NeedChunk). The plan of a rollback comes from the journals, and the plan of a stamp from
// its stored picture (NeedPlan).

// chunkRead makes a clear's plan: every tile that is not blank yet.
func (l *jobList) chunkRead(wallMs int64, m ChunkRead) {
	for _, j := range l.all {
		if !j.awaitsPlanFor(m.Chunk) || j.kind() != board.KindClear {
			continue
		}
		const blank board.Colour = 0
		plan := j.plan[:0]
		if m.Tiles != nil {
			for tile, colour := range m.Tiles {
				if colour != blank {
					plan = append(plan, PlannedTile{Tile: uint16(tile), Colour: blank})
				}
			}
		}
		j.setPlan(wallMs, plan)
	}
}

// chunkPlanned gives a rollback or a stamp its plan, and moves its cursor past the chunks that need no change.
func (l *jobList) chunkPlanned(wallMs int64, m ChunkPlanned) {
	for _, j := range l.all {
		if j.number != m.Number || !j.awaitsPlanFor(m.Chunk) {
			continue
		}
		if m.Skipped > 0 {
			j.queueCursor = cursor{Chunk: j.queueCursor.Chunk + m.Skipped}
		}
		if m.Failed {
			j.startPlanWait(wallMs, chunkRetryMs)
			continue
		}
		j.setPlan(wallMs, m.Tiles)
	}
}

// awaitsPlan reports whether the job has asked for a plan, and has not got it yet.
func (j *job) awaitsPlan() bool { return j.planWaitMs != 0 }

func (j *job) awaitsPlanFor(chunk board.ChunkID) bool {
	current, ok := j.chunk(j.queueCursor.Chunk)
	return ok && current == chunk && !j.Done && j.awaitsPlan()
}

// setPlan ends the job's wait for a plan.
func (j *job) setPlan(wallMs int64, plan []PlannedTile) {
	j.plan = plan
	j.hasPlan = true
	j.plannedAtMs = wallMs
	j.planWaitMs = 0
}

func (j *job) rollsBack() bool { return j.Kind == board.KindRollback.String() }

// kind returns the kind of the job's placements.
func (j *job) kind() board.Kind {
	switch {
	case j.rollsBack():
		return board.KindRollback
	case j.Stamp != "":
		return board.KindStamp
	}
	return board.KindClear
}

// startPlanWait makes the job wait for a plan, and ask again if no plan arrives within timeoutMs.
func (j *job) startPlanWait(wallMs, timeoutMs int64) {
	j.planDeadlineMs = wallMs + timeoutMs
	j.planWaitMs = timeoutMs
}

// advance queues placements of the oldest unfinished job, until the shard's limits are reached.
func (l *jobList) advance(s *Shard, wallMs int64) {
	var next *job
	if i := slices.IndexFunc(l.all, func(j *job) bool { return !j.Done }); i >= 0 {
		next = l.all[i]
	}
	if next == nil || !next.hasBegun() {
		next = cmp.Or(l.resumeSurprise(s.rules, wallMs), next)
	}
	if next != nil {
		next.walk(s, wallMs)
	}
}

// hasBegun reports whether the job's current walk is under way.
func (j *job) hasBegun() bool { return j.queueCursor != cursor{} || j.hasPlan || j.awaitsPlan() }

// walk queues the job's placements until the job needs a plan, or the shard has no room. After the last chunk, walk
// marks the job as done once all its placements are on the board.
func (j *job) walk(s *Shard, wallMs int64) {
	for {
		chunk, ok := j.chunk(j.queueCursor.Chunk)
		if !ok {
			if j.queued == 0 && j.sealedOrPending == 0 {
				j.Done = true
				j.sealedCursor = j.queueCursor
				j.isDirty = true
			}
			return
		}
		if j.hasPlan && j.rollsBack() && partition.Elapsed(wallMs, j.plannedAtMs, planMaxAgeMs) {
			j.hasPlan = false
		}
		if !j.hasPlan {
			j.requestPlan(s, wallMs, chunk)
			return
		}
		queuedAll := j.enqueueTiles(s, chunk)
		if !queuedAll {
			return // no room: continue when placements have been applied
		}
		j.queueCursor = cursor{Chunk: j.queueCursor.Chunk + 1}
		j.hasPlan = false
		j.plan = nil
	}
}

// requestPlan asks for the plan of a chunk. A clear asks for the chunk's tiles instead.
func (j *job) requestPlan(s *Shard, wallMs int64, chunk board.ChunkID) {
	switch {
	case j.awaitsPlan() && partition.StillWaiting(wallMs, j.planDeadlineMs, j.planWaitMs):
		// It is too early to ask again.
	case j.kind() != board.KindClear:
		j.startPlanWait(wallMs, planTimeoutMs)
		s.emit(NeedPlan{Jobs: s.jobs.knownTo(j), Number: j.number, Chunk: chunk, Following: j.following()})
	default:
		j.startPlanWait(wallMs, chunkRetryMs)
		s.emit(NeedChunk{Chunk: chunk})
	}
}

// knownTo returns the jobs of which a job's plan takes account. A stamp's first walk ignores later jobs, because they
// run afterwards. So it has written all its tiles if somebody undoes such a job.
func (l *jobList) knownTo(j *job) []store.Job {
	if j.Stamp != "" && len(j.opened) <= 1 {
		return l.forPlan[:slices.Index(l.all, j)+1]
	}
	return l.forPlan
}

// following returns up to planFollowingMax chunks that follow the current chunk in the walk.
func (j *job) following() (chunks []board.ChunkID) {
	for len(chunks) < planFollowingMax {
		chunk, ok := j.chunk(j.queueCursor.Chunk + 1 + len(chunks))
		if !ok {
			break
		}
		chunks = append(chunks, chunk)
	}
	return chunks
}

// enqueueTiles queues a placement for each planned tile from the cursor on, as long as the shard has room.
func (j *job) enqueueTiles(s *Shard, chunk board.ChunkID) (queuedAll bool) {
	kind := j.kind()
	compareTile := func(planned PlannedTile, tile int) int { return int(planned.Tile) - tile }
	from, _ := slices.BinarySearchFunc(j.plan, j.queueCursor.Tile, compareTile)
	for _, planned := range j.plan[from:] {
		at := chunk.Point(int(planned.Tile))
		if !j.mayWrite(at) {
			continue
		}
		if !s.hasRoom(at.Block()) {
			return false
		}
		j.made++
		j.queued++
		j.queueCursor.Tile = int(planned.Tile) + 1
		// A job has no turns or nonces. Turn counts its placements, and Nonce identifies the job.
		record := store.OutboxRecord{
			User: board.UserID(j.By), Turn: uint64(j.made), Nonce: j.number, At: at, Colour: planned.Colour, Kind: kind,
		}
		s.enqueue(&outboxEntry{OutboxRecord: record, job: j, cursor: j.queueCursor})
	}
	return true
}

// PlannedTiles converts a job's changes in one chunk to the plan that ChunkPlanned carries.
func PlannedTiles(changes []store.Change) []PlannedTile {
	tiles := make([]PlannedTile, len(changes))
	for i, c := range changes {
		tiles[i] = PlannedTile{Tile: uint16(c.At.Tile()), Colour: c.Colour}
	}
	return tiles
}
