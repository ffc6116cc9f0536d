package shard

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// opsFixture runs the ops shard against a fake board that applies placements at once.
type opsFixture struct {
	t                 *testing.T
	shard             *Shard
	store             *mem.Data
	nowMs             int64
	rules             *partition.Rules
	tiles             map[board.Point]board.Colour
	written           map[board.Point]int
	applied           []store.OutboxRecord // placements that are on the board
	loseConfirmations bool                 // PlacementsConfirmed is lost
	loseDeliveries    bool                 // Delivery is lost
	lowWaters         map[board.BlockID]uint64
	commits           int
	changes           int // the commits that are no upkeep
	plans             int // how many were requested
	stopAt            int // crash after this many commits; 0: never
	answers           []error
	listErr           error // of the last GetJobs
	jobs              []board.Job
}

func newOpsFixture(t *testing.T) *opsFixture {
	f := &opsFixture{t: t, store: mem.NewData(), nowMs: coretest.StartMs, rules: coretest.Rules(nil, nil), tiles: map[board.Point]board.Colour{}, written: map[board.Point]int{}}
	f.lowWaters = map[board.BlockID]uint64{}
	f.restart()
	return f
}

func (f *opsFixture) restart() {
	f.shard = New(board.OpsShard, coretest.NodeA, f.rules, coretest.Random(), testRowsMax)
	f.run(f.shard.Receive(f.nowMs, Tick{}))
}

// run carries out effects until none are left, or until the commit that stopAt names.
func (f *opsFixture) run(effects []Effect) {
	queue := slices.Clone(effects)
	deliver := func(m Message) { queue = append(queue, f.shard.Receive(f.nowMs, m)...) }
	for len(queue) > 0 {
		effect := queue[0]
		queue = queue[1:]
		switch e := effect.(type) {
		case Load:
			p := store.Shard(board.OpsShard)
			deliver(Loaded{Generation: e.Generation, Head: f.store.Head(p), Jobs: f.store.Rows(p)})
		case TakeSlot:
			deliver(SlotGranted{})
		case MakeCommit:
			if err := e.Commit.Validate(); err != nil {
				f.t.Fatal(err)
			}
			result := f.store.Commit(e.Commit)
			f.commits++
			if e.Commit.ChangesBoard() {
				f.changes++
			}
			if f.stopAt > 0 && f.commits == f.stopAt {
				f.restart() // the answer never comes
				return
			}
			deliver(CommitDone{Attempt: e.Commit.Head.Attempt, Result: result})
		case SendPlacements:
			f.place(e.Message, deliver)
		case NeedPlan:
			planned := ChunkPlanned{Number: e.Number, Chunk: e.Chunk, Tiles: f.planned(e.Chunk)}
			for ; len(planned.Tiles) == 0 && planned.Skipped < len(e.Following); planned.Skipped++ {
				planned.Tiles = f.planned(e.Following[planned.Skipped])
			}
			f.plans++
			deliver(planned)
		case NeedChunk:
			deliver(ChunkRead{Chunk: e.Chunk, Tiles: f.chunk(e.Chunk)})
		}
	}
}

// place acts as the board: it applies each ticket once.
func (f *opsFixture) place(m Delivery, deliver func(Message)) {
	if f.loseDeliveries {
		return
	}
	f.lowWaters[m.Block] = m.LowWater
	placed := PlacementsConfirmed{Shard: m.Shard, Block: m.Block}
	for _, c := range m.Placements {
		if !slices.Contains(f.applied, c) {
			f.written[c.At]++
			f.tiles[c.At] = c.Colour
			f.applied = append(f.applied, c)
		}
		placed.Results = append(placed.Results, ConfirmedTicket{Ticket: c.Ticket, Sequence: 1})
	}
	if !f.loseConfirmations {
		deliver(placed)
	}
}

// chunk returns a chunk's tiles as the feed would, nil when there is none.
func (f *opsFixture) chunk(id board.ChunkID) *board.Tiles {
	var tiles *board.Tiles
	for p, c := range f.tiles {
		if p.Chunk() == id {
			if tiles == nil {
				tiles = new(board.Tiles)
			}
			tiles[p.Tile()] = c
		}
	}
	return tiles
}

// planned is what a rollback of everything to colour 7 would write.
func (f *opsFixture) planned(id board.ChunkID) []PlannedTile {
	var tiles []PlannedTile
	for p, c := range f.tiles {
		if p.Chunk() == id && c != 7 {
			tiles = append(tiles, PlannedTile{Tile: uint16(p.Tile()), Colour: 7})
		}
	}
	slices.SortFunc(tiles, func(a, b PlannedTile) int { return int(a.Tile) - int(b.Tile) })
	return tiles
}

func (f *opsFixture) start(rect board.Rect) {
	f.run(f.shard.Receive(f.nowMs, StartJob{
		Job:   board.Job{Kind: "clear", By: "op", Why: "sim", Rect: rect, AtMs: f.nowMs},
		Reply: func(_ board.Job, err error) { f.answers = append(f.answers, err) },
	}))
}

func (f *opsFixture) list() []board.Job {
	f.run(f.shard.Receive(f.nowMs, GetJobs{Reply: func(jobs []board.Job, err error) { f.jobs, f.listErr = jobs, err }}))
	return f.jobs
}

// wait lets time pass until the newest job is done.
func (f *opsFixture) wait() board.Job {
	f.t.Helper()
	for range 100 {
		if jobs := f.list(); len(jobs) > 0 && jobs[0].Done {
			return jobs[0]
		}
		f.nowMs += RemovalDelayMs
		f.run(f.shard.Receive(f.nowMs, Tick{}))
	}
	f.t.Fatalf("the job never ends: %+v", f.jobs)
	return board.Job{}
}

// paint puts tiles on the board, blank ones too, in and around the rectangle; it returns how many differ inside it.
func (f *opsFixture) paint(rect board.Rect) int {
	n := 0
	for i := range 400 {
		p := board.Point{X: rect.X - 20 + i*7%(rect.Width+40), Y: rect.Y - 20 + i*13%(rect.Height+40)}
		if p.X < 0 || p.Y < 0 {
			continue
		}
		f.tiles[p] = board.Colour(i % 4)
	}
	for p, c := range f.tiles {
		if c != 0 && rect.Contains(p) {
			n++
		}
	}
	return n
}

var clearRect = board.Rect{X: 30, Y: 40, Width: 90, Height: 75}

func (f *opsFixture) checkCleared(want int) {
	f.t.Helper()
	sum := 0
	for p, n := range f.written {
		if sum += n; n != 1 || !clearRect.Contains(p) {
			f.t.Errorf("%v was written %d times", p, n)
		}
	}
	if sum != want {
		f.t.Errorf("%d tiles written, want %d", sum, want)
	}
	for p, c := range f.tiles {
		if c != 0 && clearRect.Contains(p) {
			f.t.Errorf("%v still has colour %d", p, c)
		}
	}
}

// A clear writes the tiles that differ, each once, and its counts add up.
func TestClearWritesWhatDiffers(t *testing.T) {
	f := newOpsFixture(t)
	want := f.paint(clearRect)
	f.start(clearRect)
	if len(f.answers) != 1 || f.answers[0] != nil {
		t.Fatalf("answers %v, want one nil", f.answers)
	}
	j := f.wait()
	if j.Charged != want || j.Placed != want || j.By != "op" || j.Why != "sim" || j.Rect != clearRect {
		t.Errorf("job %+v, want %d tiles", j, want)
	}
	f.checkCleared(want)
	f.start(clearRect)
	if j := f.wait(); j.Charged != 0 {
		t.Errorf("a clear of blank tiles wrote %d", j.Charged)
	}
}

// A clear continues after a crash at any of its commits. It skips no tile and writes none twice.
func TestClearResumesAfterACrashAtEveryCommit(t *testing.T) {
	f := newOpsFixture(t)
	want := f.paint(clearRect)
	before := f.commits
	f.start(clearRect)
	f.wait()
	commits := f.commits - before
	if commits < 5 {
		t.Fatalf("only %d commits to crash at", commits)
	}
	for stop := before + 1; stop <= before+commits; stop++ {
		for _, lost := range []string{"nothing", "confirmations", "deliveries"} {
			f := newOpsFixture(t)
			f.paint(clearRect)
			f.stopAt, f.loseConfirmations, f.loseDeliveries = stop, lost == "confirmations", lost == "deliveries"
			f.start(clearRect)
			f.loseConfirmations, f.loseDeliveries = false, false
			j := f.wait()
			f.checkCleared(want)
			if j.Charged != want || j.Placed != want {
				t.Errorf("crash at commit %d: job %+v, want %d", stop, j, want)
			}
			if t.Failed() {
				t.Fatalf("crash at commit %d of %d, %s lost", stop-before, commits, lost)
			}
		}
	}
}

// A job has at most 512 pending placements, and continues as they are confirmed.
func TestClearStaysWithinTheShardsBounds(t *testing.T) {
	f := newOpsFixture(t)
	rect := board.Rect{X: 0, Y: 0, Width: 1000, Height: 1000}
	for block := range 40 {
		for i := range 50 {
			f.tiles[board.Point{X: block%8*100 + i, Y: block/8*100 + i}] = 5
		}
	}
	f.loseConfirmations = true
	f.start(rect)
	if n := f.shard.Unfinished(); n != UnconfirmedMax {
		t.Fatalf("%d placements are unfinished, want the shard's limit", n)
	}
	if err := f.shard.Check(); err != nil {
		t.Fatal(err)
	}
	f.loseConfirmations = false
	if j := f.wait(); j.Placed != 40*50 {
		t.Errorf("job %+v, want 2000 tiles placed", j)
	}
}

// Otherwise each block of a large board would keep hundreds of tickets in memory.
func TestBlocksMayForgetTheTicketsOfAFinishedJob(t *testing.T) {
	f := newOpsFixture(t)
	f.paint(clearRect)
	f.start(clearRect)
	f.wait()
	for _, p := range f.applied {
		if mark := f.lowWaters[p.At.Block()]; p.Ticket.Commit >= mark {
			t.Fatalf("block %v has the low-water mark %d, so it remembers the ticket %v", p.At.Block(), mark, p.Ticket)
		}
	}
}

// A stored job that does not decode is reported; the others go on.
func TestJobThatDoesNotDecode(t *testing.T) {
	f := newOpsFixture(t)
	rect := board.Rect{X: 10, Y: 10, Width: 30, Height: 30}
	f.paint(rect)
	f.start(rect)
	rows := append(f.store.Rows(store.Shard(board.OpsShard)), store.Row{Key: "broken", Value: []byte("{")})
	late := New(board.OpsShard, coretest.NodeB, f.shard.rules, coretest.Random(), testRowsMax)
	load := coretest.One[Load](t, late.Receive(f.nowMs, Tick{}))
	loaded := Loaded{Generation: load.Generation, Head: f.store.Head(store.Shard(board.OpsShard)), Jobs: rows}
	if p := coretest.One[ReportProblem](t, late.Receive(f.nowMs, loaded)); !errors.Is(p.Err, store.ErrCorrupt) {
		t.Errorf("reported %v, want ErrCorrupt", p.Err)
	}
	if !late.loaded || len(late.jobs.list()) != 1 {
		t.Errorf("loaded %v with %d jobs, want true and 1", late.loaded, len(late.jobs.list()))
	}
}

// A job stored by an older version has no list of users. It still rolls back the placements of its one user, and nothing else.
func TestJobFromAnOlderVersion(t *testing.T) {
	var l jobList
	row := `{"id":"00000000000000ff","kind":"rollback","by":"op","why":"","rect":{"x":0,"y":0,"width":9,"height":9},"user":"ann","since_ms":5,"at_ms":7,` +
		`"charged":1,"placed":1,"done":true,"cursor":{"chunk":1,"tile":0},"number":255}`
	if err := l.load([]store.Row{{Key: "00000000000000ff", Value: []byte(row)}}); err != nil {
		t.Fatal(err)
	}
	want := store.Job{Number: 255, Rect: board.Rect{Width: 9, Height: 9}, Users: []board.UserID{"ann"}, SinceMs: 5, AtMs: 7}
	if len(l.forPlan) != 1 || !reflect.DeepEqual(l.forPlan[0], want) {
		t.Errorf("got %+v, want %+v", l.forPlan, want)
	}
	if got := l.list()[0].Users; got != board.NewUserList("ann") {
		t.Errorf("listed with users %q, want ann", got)
	}
}

func TestJobsRefused(t *testing.T) {
	for name, j := range map[string]board.Job{
		"no author":          {Rect: clearRect},
		"a long author":      {By: strings.Repeat("x", board.UserBytesMax+1), Rect: clearRect},
		"User is not first":  {By: "op", Rect: clearRect, User: "ann", Users: board.NewUserList("bob", "ann")},
		"Users without User": {By: "op", Rect: clearRect, Users: board.NewUserList("bob")},
		"too many users":     {By: "op", Rect: clearRect, User: "a", Users: board.NewUserList(slices.Repeat([]board.UserID{"a"}, board.JobUsersMax+1)...)},
		"a long reason":      {By: "op", Why: strings.Repeat("x", board.WhyBytesMax+1), Rect: clearRect},
		"an empty rectangle": {By: "op", Rect: board.Rect{X: 1, Y: 1, Width: 0, Height: 4}},
		"a negative x":       {By: "op", Rect: board.Rect{X: -1, Y: 1, Width: 4, Height: 4}},
		"beyond the limit":   {By: "op", Rect: board.Rect{X: board.SideMax - 1, Y: 1, Width: 2, Height: 1}},
	} {
		f := newOpsFixture(t)
		var got error
		f.run(f.shard.Receive(f.nowMs, StartJob{Job: j, Reply: func(_ board.Job, err error) { got = err }}))
		if got == nil || len(f.list()) != 0 {
			t.Errorf("%s: got %v, want an error and no job", name, got)
		}
	}
	f := newOpsFixture(t)
	f.loseConfirmations = true
	f.paint(clearRect)
	for range jobsActiveMax + 1 {
		f.start(clearRect)
	}
	if last := f.answers[len(f.answers)-1]; last == nil || f.answers[jobsActiveMax-1] != nil {
		t.Errorf("the last of %d jobs: got %v, want only this one refused", len(f.answers), last)
	}
	var lost error
	f.shard.Receive(f.nowMs, StartJob{Job: board.Job{By: "op", Rect: clearRect}, Reply: func(_ board.Job, err error) { lost = err }})
	if lost == nil {
		t.Error("a job beyond the bound is not refused")
	}
}

// A node reports that it is ready a moment before it gains the ops shard. The shard also moves whenever a node joins or leaves.
func TestJobRequestsWaitForTheLoad(t *testing.T) {
	f := newOpsFixture(t)
	f.start(clearRect)
	reload := func() []Effect {
		f.answers = nil
		return slices.Clone(f.shard.ProcessResumed(f.nowMs))
	}

	load := reload()
	f.start(clearRect)
	if f.list(); f.answers != nil || f.jobs != nil {
		t.Fatalf("answers %v and jobs %v before the load, want none", f.answers, f.jobs)
	}
	if f.run(load); !slices.Equal(f.answers, []error{nil}) || len(f.jobs) != 2 {
		t.Errorf("answers %v and %d jobs after the load, want one success and 2 jobs", f.answers, len(f.jobs))
	}

	reload() // this load never ends
	for range jobsActiveMax + 1 {
		f.start(clearRect)
	}
	if len(f.answers) != 1 {
		t.Errorf("%d answers while too many requests wait, want 1", len(f.answers))
	}
	f.run(f.shard.Receive(f.nowMs+jobRequestWaitMs, Tick{}))
	if len(f.answers) != jobsActiveMax+1 || slices.Contains(f.answers, nil) {
		t.Errorf("answers %v after the wait, want an error for each request", f.answers)
	}
}

// An empty list would tell a host that a running clear has ended, and would let the next event begin.
func TestJobsAreNotListedBeforeTheLoad(t *testing.T) {
	f := newOpsFixture(t)
	f.start(clearRect)
	load := slices.Clone(f.shard.ProcessResumed(f.nowMs))
	f.list()
	f.run(f.shard.Receive(f.nowMs+jobRequestWaitMs, Tick{}))
	if f.listErr == nil {
		t.Errorf("got the jobs %v while the shard loads, want an error", f.jobs)
	}
	f.run(load)
	if jobs := f.list(); len(jobs) != 1 || f.listErr != nil {
		t.Errorf("got %d jobs and the error %v after the load, want 1 job", len(jobs), f.listErr)
	}
}

// If the shard reloads while it records a job, the operator is told that the outcome is unknown.
func TestJobUnknown(t *testing.T) {
	f := newOpsFixture(t)
	var got []error
	effects := slices.Clone(f.shard.Receive(f.nowMs, StartJob{
		Job: board.Job{By: "op", Rect: clearRect}, Reply: func(_ board.Job, err error) { got = append(got, err) },
	}))
	coretest.One[TakeSlot](t, effects)
	c := coretest.One[MakeCommit](t, f.shard.Receive(f.nowMs, SlotGranted{})).Commit
	f.store.Commit(f.store.Rival(store.Shard(board.OpsShard), store.Owner{Address: coretest.NodeB.Address, SettingsVersion: 1}, 99))
	f.run(f.shard.Receive(f.nowMs, CommitDone{Attempt: c.Head.Attempt, Result: f.store.Commit(c)}))
	if len(got) != 1 || got[0] == nil {
		t.Errorf("answers %v, want one error", got)
	}
}

// However many jobs a removal has, and however often they are sent, they take one place among the unfinished and the listed jobs.
func TestJobsOfABulkActionCountAsOne(t *testing.T) {
	f := newOpsFixture(t)
	f.loseConfirmations = true
	f.paint(clearRect)
	f.start(clearRect)
	for i := range 2 * jobsListedMax {
		job := board.Job{ID: fmt.Sprintf("%016x", 1+i%jobsListedMax), Removal: "r", Kind: "rollback", By: "op", Rect: clearRect, AtMs: f.nowMs}
		f.run(f.shard.Receive(f.nowMs, StartJob{Job: job, Reply: func(_ board.Job, err error) { f.answers = append(f.answers, err) }}))
	}
	f.start(clearRect)
	if err := errors.Join(f.answers...); err != nil || len(f.answers) != 2*jobsListedMax+2 {
		t.Errorf("got %d answers and %v, want every job accepted", len(f.answers), err)
	}
	if listed, all := len(f.list()), len(f.shard.jobs.all); listed != 3 || all != jobsListedMax+2 {
		t.Errorf("%d of %d jobs are listed, want 3 of %d", listed, all, jobsListedMax+2)
	}
}
