package shard

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A job is an operator's change of many tiles. The ops shard runs one job at a time, the oldest first.
//
//   - A clear blanks a rectangle. A clear may also end an event, which is one round of painting.
//   - A stamp paints a stored picture. Its part outside the open area waits (jobs_surprise.go).
//   - A rollback reverts the placements of a period. An undo is a rollback that reverts another job.
//
// A job walks the chunks of its rectangle (jobs_walk.go). For each chunk it gets a plan, which lists the tiles to
// write, and it queues a placement for each tile. The commit that records those placements also stores the job's
// position, the cursor. After a crash, the job continues from the cursor.
//
// A bulk action is a moderator's decision that may start many jobs, such as the removal of trolls.
// Its jobs carry its ID in board.Job.Removal. That field has nothing to do with removals from the outbox.

// Bounds of operators' jobs.
const (
	// jobsActiveMax is how many jobs can be unfinished. More are refused. The jobs of one bulk action count as one.
	jobsActiveMax = 64
	// jobsListedMax is how many jobs GetJobs returns, finished jobs included.
	jobsListedMax = 100
	// chunkRetryMs is how long a job waits before it repeats an unanswered NeedChunk, or a NeedPlan that failed.
	chunkRetryMs = 1000
	// planTimeoutMs is how long a job waits before it repeats an unanswered NeedPlan.
	planTimeoutMs = 60_000
	// planFollowingMax is how many chunks without changes the answer to one NeedPlan may skip. A rollback often changes
	// few of its chunks. One request for each chunk would be slow on a busy node, where every request waits for a
	// processor.
	planFollowingMax = 64
	// planMaxAgeMs is how long a rollback uses a plan. The rollback then asks for a new plan, which takes account of
	// the placements made meanwhile.
	planMaxAgeMs = 1000
)

// StartJob starts an operator's job. From: the admin API. Reply is called once the job is durable, or with an error.
//
// For a job of a bulk action, the sender sets Job.ID (16 hexadecimal digits). Sending the same ID again starts nothing.
// Some jobs of a bulk action share one plan, so that a later job writes the tiles of an earlier job too (see
// jobplan.SharesPlan). The sender sets Job.Done on the earlier job, which is then stored but never run.
type StartJob struct {
	Job   board.Job
	Reply func(board.Job, error) // must not block
}

// GetJobs asks for the jobs, the newest first. From: the admin API. Reply gets an error if the ops shard cannot load.
type GetJobs struct{ Reply func([]board.Job, error) }

// ChunkRead contains a chunk's tiles as the node's feed has them. From: the feed.
type ChunkRead struct {
	Chunk board.ChunkID
	Tiles *board.Tiles // nil for a chunk without placements; not changed after sending
}

// ChunkPlanned contains what a rollback or a stamp has to write in a chunk. From: the store.
type ChunkPlanned struct {
	Number uint64        // identifies the job
	Chunk  board.ChunkID // copied from NeedPlan
	// Skipped is how many chunks of the walk need no change, counted from Chunk on.
	// Tiles and Failed describe the first chunk that was not skipped.
	Skipped int
	Tiles   []PlannedTile // sorted by Tile
	Failed  bool          // the store could not be read
}

// PlannedTile is a tile that an operator's job writes.
type PlannedTile struct {
	Tile   uint16 // the tile's index in its chunk
	Colour board.Colour
}

func (StartJob) shardMessage()     {}
func (GetJobs) shardMessage()      {}
func (ChunkRead) shardMessage()    {}
func (ChunkPlanned) shardMessage() {}

// jobList holds all jobs of the board, finished or not, the oldest first.
type jobList struct {
	all []*job
	// forPlan has the same jobs in the form that NeedPlan carries. A store.Job says only what a job applies to, without
	// its progress. Messages share this slice, so only append to it.
	forPlan []store.Job
}

// cursor is a position in a job's walk: the index of a chunk in the walk, and the index of a tile in that chunk.
type cursor = store.JobCursor

// job is a board.Job with its progress.
type job struct {
	board.Job
	number       uint64                 // Job.ID as a number; the job's placements carry it
	undoesNumber uint64                 // the number of the job that this job undoes, or 0
	isDirty      bool                   // the job's row has to be written
	reply        func(board.Job, error) // answers StartJob; nil once the job is durable
	opened       []board.Rect           // see store.JobRow.Opened

	queueCursor     cursor // the next tile to queue
	sealedCursor    cursor // the tile after the last sealed placement; the job's row stores this cursor
	made            int    // how many placements the job has made so far
	queued          int    // how many of its placements are not in a commit yet
	sealedOrPending int    // how many of its placements are in a commit, but not on the board yet

	plan           []PlannedTile // the tiles to write in the chunk at queueCursor
	hasPlan        bool          // plan is valid, even if it is empty
	plannedAtMs    int64         // when the plan arrived
	planDeadlineMs int64         // when to ask for the plan again
	planWaitMs     int64         // the length of the wait until planDeadlineMs; 0 if no plan is awaited
}

// isDurable reports whether a commit has stored the job.
func (j *job) isDurable() bool { return j.reply == nil }

// inBulkAction reports whether a bulk action has started the job. Removal is the ID of that action.
func (j *job) inBulkAction() bool { return j.Removal != "" }

// forPlan returns what planning needs of the job: what the job applies to, without its progress.
func (j *job) forPlan() store.Job { return j.row().Selection() }

// row returns what the store keeps of the job.
func (j *job) row() *store.JobRow {
	return &store.JobRow{
		Job: j.withCounts(), Cursor: j.sealedCursor, Number: j.number, UndoesNumber: j.undoesNumber, Opened: j.opened,
	}
}

func (j *job) encode() []byte {
	b, err := json.Marshal(j.row())
	if err != nil {
		panic(fmt.Sprintf("actors: encode job: %v", err)) // cannot happen: JSON can encode every field
	}
	return b
}

// withCounts returns the job as operators see it. Charged counts the job's placements that have left the queue for a
// commit. Placed counts the placements that are on the board.
func (j *job) withCounts() board.Job {
	counted := j.Job
	counted.Charged = j.made - j.queued
	counted.Placed = counted.Charged - j.sealedOrPending
	counted.Waits = j.waitsWithin(j.Rect)
	return counted
}

// chunk returns the chunk at index i of the walk, which goes row by row. It returns false if the walk ends before i.
func (j *job) chunk(i int) (board.ChunkID, bool) {
	r := j.Rect
	first := board.Point{X: r.X, Y: r.Y}.Chunk()
	last := board.Point{X: r.X + r.Width - 1, Y: r.Y + r.Height - 1}.Chunk()
	cols := last.Col() - first.Col() + 1
	rows := last.Row() - first.Row() + 1
	if i >= cols*rows {
		return 0, false
	}
	return board.NewChunkID(first.Col()+i%cols, first.Row()+i/cols), true
}

// load adds the stored jobs to the list. It skips rows that do not decode, and names them in its error.
func (l *jobList) load(rows []store.Row) error {
	var errs []error
	for _, r := range rows {
		stored, err := store.DecodeJobRow(r)
		if err != nil {
			errs = append(errs, fmt.Errorf("actors: %w", err))
			continue
		}
		l.all = append(l.all, &job{
			Job: stored.Job, number: stored.Number, undoesNumber: stored.UndoesNumber, opened: stored.Opened,
			queueCursor: stored.Cursor, sealedCursor: stored.Cursor, made: stored.Charged,
		})
	}
	slices.SortFunc(l.all, func(a, b *job) int { return cmp.Compare(a.AtMs, b.AtMs) })
	for _, j := range l.all {
		l.forPlan = append(l.forPlan, j.forPlan())
	}
	return errors.Join(errs...)
}

// add adjusts the times of a new job, and appends the job to the list.
func (l *jobList) add(j *job) {
	// AtMs defines the order of the jobs, so it must ascend even if the nodes' clocks differ.
	if n := len(l.all); n > 0 {
		j.AtMs = max(j.AtMs, l.all[n-1].AtMs+1)
	}
	// A rollback of everybody's placements also reverts clears. Its period is cut to one event, so that it spares the
	// clear that ended the previous event. A rollback of certain users reverts no clear, and may cover several events.
	revertsEverybody := j.rollsBack() && j.Undoes == "" && j.Users == ""
	if revertsEverybody {
		periodEndMs := cmp.Or(j.UntilMs, j.AtMs)
		j.SinceMs = max(j.SinceMs, store.EventStartMs(l.forPlan, periodEndMs))
	}
	l.all = append(l.all, j)
	l.forPlan = append(l.forPlan, j.forPlan())
}

// currentEvent returns the number of the event that has not ended yet.
func (l *jobList) currentEvent() int {
	for _, j := range slices.Backward(l.all) {
		if j.EndsEvent != 0 {
			return j.EndsEvent + 1
		}
	}
	return 1
}

// adopt links an entry of a newly loaded outbox to the job that made it.
func (l *jobList) adopt(entry *outboxEntry) {
	for _, j := range l.all {
		if j.number == entry.JobNumber() {
			entry.job = j
			j.sealedOrPending++
		}
	}
}

// start checks a new job and adds it to the list. A refusal is answered at once, and a success after the commit.
func (l *jobList) start(s *Shard, m StartJob) {
	// A job's Removal field is the ID of its bulk action, or "" for a single job.
	active := map[string]bool{} // the IDs of the unfinished bulk actions and single jobs
	for _, j := range l.all {
		isRetry := j.ID == m.Job.ID // the jobs of a bulk action, and those of a request with a key, arrive with an ID
		if isRetry {
			j.alsoAnswer(m.Reply)
			return
		}
		if !j.Done {
			active[cmp.Or(j.Removal, j.ID)] = true
		}
	}
	// A bulk action with an unfinished job is counted already, so it may add jobs even at the limit.
	delete(active, m.Job.Removal)
	fillUsers(&m.Job)
	switch err := CheckJob(&m.Job); {
	case err != nil:
		m.Reply(m.Job, err)
	case !s.loaded:
		m.Reply(m.Job, errors.New("actors: start job: the ops shard is not loaded"))
	case m.Job.EndsEvent != 0 && m.Job.EndsEvent != l.currentEvent():
		m.Reply(m.Job, fmt.Errorf("actors: start job: %w: event %d has ended already",
			board.ErrRefused, m.Job.EndsEvent))
	case len(active) >= jobsActiveMax:
		m.Reply(m.Job, fmt.Errorf("actors: start job: %w: %d jobs are under way already",
			board.ErrRefused, len(active)))
	default:
		number := cmp.Or(chosenJobNumber(&m.Job), s.random())
		j := &job{Job: m.Job, number: number, isDirty: true, reply: m.Reply}
		if err := l.resolveUndo(j); err != nil {
			m.Reply(m.Job, err)
			return
		}
		j.ID = fmt.Sprintf("%016x", j.number)
		j.limitToOpenArea(s.rules.Settings().Shown())
		l.add(j)
	}
}

// chosenJobNumber parses the ID with which a job has arrived as the job's number. It returns 0 if there is none.
func chosenJobNumber(j *board.Job) uint64 {
	number, err := strconv.ParseUint(j.ID, 16, 64)
	if err != nil {
		return 0
	}
	return number
}

// alsoAnswer answers a repeated StartJob once the job is durable.
func (j *job) alsoAnswer(reply func(board.Job, error)) {
	first := j.reply
	if first == nil { // the job is durable already
		reply(j.withCounts(), nil)
		return
	}
	j.reply = func(job board.Job, err error) {
		first(job, err)
		reply(job, err)
	}
}

// resolveUndo finds the job that j undoes, and sets j.Rect, j.SinceMs and j.undoesNumber from that job.
// If j is not an undo, resolveUndo does nothing.
func (l *jobList) resolveUndo(j *job) error {
	if j.Undoes == "" {
		return nil
	}
	for _, undone := range l.all {
		if undone.ID != j.Undoes {
			continue
		}
		if undone.EndsEvent != 0 {
			return fmt.Errorf("actors: undo job: %w: the end of an event cannot be undone", board.ErrRefused)
		}
		j.Rect = undone.Rect
		j.SinceMs = undone.AtMs
		j.undoesNumber = undone.number
		return nil
	}
	return fmt.Errorf("actors: undo job: %w: there is no job %q", board.ErrRefused, j.Undoes)
}

// fillUsers copies j.User to an empty j.Users. A rollback without Users would revert the placements of everybody.
func fillUsers(j *board.Job) {
	if j.Users == "" && j.User != "" {
		j.Users = board.NewUserList(j.User)
	}
}

// CheckJob returns an error that wraps board.ErrRefused if a job's user IDs, reason or rectangle are invalid.
func CheckJob(j *board.Job) error {
	if _, err := board.ParseUserID(j.By); err != nil {
		return fmt.Errorf("actors: start job: %w: by %q: %w", board.ErrRefused, j.By, err)
	}
	if len(j.Why) > board.WhyBytesMax {
		return fmt.Errorf("actors: start job: %w: a reason of %d bytes, at most %d",
			board.ErrRefused, len(j.Why), board.WhyBytesMax)
	}
	users := j.Users.Users()
	if len(users) > board.JobUsersMax {
		return fmt.Errorf("actors: start job: %w: %d users, at most %d",
			board.ErrRefused, len(users), board.JobUsersMax)
	}
	for _, userID := range users {
		if _, err := board.ParseUserID(string(userID)); err != nil {
			return fmt.Errorf("actors: start job: %w: user %q: %w", board.ErrRefused, userID, err)
		}
	}
	if len(users) > 0 && j.User != users[0] {
		return fmt.Errorf("actors: start job: %w: user %q is not the first of the users", board.ErrRefused, j.User)
	}
	if r := j.Rect; !r.Valid() && j.Undoes == "" { // an undo gets its rectangle from resolveUndo
		return fmt.Errorf("actors: start job: %w: the rectangle (%d,%d %dx%d) does not lie within 0..%d",
			board.ErrRefused, r.X, r.Y, r.Width, r.Height, board.SideMax-1)
	}
	return nil
}

// errJobUnknown says that a job may or may not have been stored.
var errJobUnknown = fmt.Errorf("actors: start job: %w: look at the list of jobs", board.ErrUnknown)

// answerUnknown answers "unknown" to everybody who waits for a job to be recorded.
func (l *jobList) answerUnknown() {
	for _, j := range l.all {
		if !j.isDurable() {
			j.reply(j.withCounts(), errJobUnknown)
		}
	}
}

// list returns up to jobsListedMax jobs, the newest first. A bulk action is represented by its newest job.
func (l *jobList) list() []board.Job {
	var newest []board.Job
	listedActions := map[string]bool{}
	for i := len(l.all) - 1; i >= 0 && len(newest) < jobsListedMax; i-- {
		j := l.all[i]
		if !j.inBulkAction() || !listedActions[j.Removal] {
			newest = append(newest, j.withCounts())
			listedActions[j.Removal] = true
		}
	}
	return newest
}

func (l *jobList) anyDirty() bool {
	return slices.ContainsFunc(l.all, func(j *job) bool { return j.isDirty })
}

// committed answers StartJob for jobs that are now durable.
func (l *jobList) committed(written []*job) {
	for _, j := range written {
		if !j.isDurable() {
			j.reply(j.withCounts(), nil)
			j.reply = nil
		}
	}
}
