package actors

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store/mem"
)

// rollbackModel is a few tiles of a real board, on which users paint and operators clear, stamp and roll back. It also holds a naive model: every
// placement of each tile, and all jobs.
type rollbackModel struct {
	*testNode
	area   board.Rect // at the corner of four blocks
	people []board.UserID
	layers map[board.Point][]layer
	jobs   []modelJob
	nonce  uint64
}

// layer is what a user, a clear or a stamp put on a tile.
type layer struct {
	user   board.UserID // "": a job
	colour board.Colour
	atMs   int64
	job    string // the ID of the clear or stamp
}

type modelJob struct {
	board.Job
	users []board.UserID
}

// active: a job is active unless it was undone by one that is.
func (m *rollbackModel) active(j modelJob) bool {
	return !slices.ContainsFunc(m.jobs, func(o modelJob) bool { return o.Undoes == j.ID && m.active(o) })
}

// counts: a layer counts unless its job was undone, or an active rollback takes it back.
func (m *rollbackModel) counts(at board.Point, l layer) bool {
	return !slices.ContainsFunc(m.jobs, func(j modelJob) bool {
		switch {
		case j.ID == l.job:
			return !m.active(j)
		case j.Kind != "rollback" || j.Undoes != "" || !m.active(j):
			return false
		}
		return j.Rect.Contains(at) && l.atMs >= j.SinceMs && l.atMs <= cmp.Or(j.UntilMs, j.AtMs) && (len(j.users) == 0 || slices.Contains(j.users, l.user))
	})
}

// colour: a tile shows the newest layer that counts.
func (m *rollbackModel) colour(at board.Point) board.Colour {
	for _, l := range slices.Backward(m.layers[at]) {
		if m.counts(at, l) {
			return l.colour
		}
	}
	return 0
}

func (m *rollbackModel) point(t *rapid.T) board.Point {
	return board.Point{X: m.area.X + rapid.IntRange(0, m.area.Width-1).Draw(t, "x"), Y: m.area.Y + rapid.IntRange(0, m.area.Height-1).Draw(t, "y")}
}

func (m *rollbackModel) rect(t *rapid.T) board.Rect {
	a, b := m.point(t), m.point(t)
	r := board.Rect{X: min(a.X, b.X), Y: min(a.Y, b.Y)}
	r.Width, r.Height = max(a.X, b.X)-r.X+1, max(a.Y, b.Y)-r.Y+1
	return r
}

func (m *rollbackModel) paint(t *rapid.T) {
	m.nonce++
	at, user := m.point(t), rapid.SampledFrom(m.people).Draw(t, "user")
	colour := board.Colour(rapid.IntRange(0, 5).Draw(t, "colour"))
	o := m.Place(t.Context(), board.PlaceRequest{User: user, Nonce: m.nonce, At: at, Colour: colour}, player.Sender{})
	if o.Verdict != board.VerdictAccepted {
		t.Fatalf("%q may not paint: %+v", user, o)
	}
	tile, err := m.Tile(t.Context(), at)
	if err != nil {
		t.Fatal(err)
	}
	m.layers[at] = append(m.layers[at], layer{user: user, colour: colour, atMs: tile.AtMs})
}

func (m *rollbackModel) clear(t *rapid.T) {
	job, err := m.Clear(t.Context(), m.rect(t), "ops", "")
	if err != nil {
		t.Fatal(err)
	}
	m.finish(t, job, nil)
	for at := range m.tiles {
		if job.Rect.Contains(at) {
			m.layers[at] = append(m.layers[at], layer{atMs: job.AtMs, job: job.ID})
		}
	}
}

func (m *rollbackModel) stamp(t *rapid.T) {
	r := m.rect(t)
	stamp := board.Stamp{Rect: r, Colours: rapid.SliceOfN(rapid.Int16Range(board.Transparent, 5), r.Width*r.Height, r.Width*r.Height).Draw(t, "colours")}
	job, err := m.Stamp(t.Context(), &stamp, string(m.people[0]), "") // a rollback of this person must not revert it
	if err != nil {
		t.Fatal(err)
	}
	m.finish(t, job, nil)
	for i, colour := range stamp.Colours {
		if at := (board.Point{X: r.X + i%r.Width, Y: r.Y + i/r.Width}); colour != board.Transparent {
			m.layers[at] = append(m.layers[at], layer{colour: board.Colour(colour), atMs: job.AtMs, job: job.ID})
		}
	}
}

func (m *rollbackModel) rollBack(t *rapid.T) {
	users := rapid.SliceOfNDistinct(rapid.SampledFrom(m.people), 0, 3, rapid.ID).Draw(t, "users")
	back := rapid.IntRange(1, 300).Draw(t, "ms back")
	job := board.Job{Rect: m.rect(t), SinceMs: time.Now().UnixMilli() - int64(back), By: "ops", Users: board.NewUserList(users...)}
	if len(users) > 0 {
		job.User = users[0]
	}
	if rapid.Bool().Draw(t, "ends early") {
		job.UntilMs = job.SinceMs + int64(rapid.IntRange(0, back).Draw(t, "ms long"))
	}
	m.start(t, job, users)
}

func (m *rollbackModel) undo(t *rapid.T) {
	if len(m.jobs) == 0 {
		t.Skip("nothing to undo")
	}
	m.start(t, board.Job{Undoes: rapid.SampledFrom(m.jobs).Draw(t, "job").ID, By: "ops"}, nil)
}

// start starts a job, and checks that it does what its dry run predicted.
func (m *rollbackModel) start(t *rapid.T, j board.Job, users []board.UserID) {
	plan, err := m.PlanRollback(t.Context(), j)
	if err != nil {
		t.Fatal(err)
	}
	if j, err = m.Rollback(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	if done := m.finish(t, j, users); done.Placed != plan.Tiles {
		t.Fatalf("the dry run predicted %d tiles, %d were written", plan.Tiles, done.Placed)
	}
}

func (m *rollbackModel) finish(t *rapid.T, j board.Job, users []board.UserID) board.Job {
	for range 6000 {
		jobs, err := m.Jobs(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if i := slices.IndexFunc(jobs, func(o board.Job) bool { return o.ID == j.ID }); jobs[i].Done {
			m.jobs = append(m.jobs, modelJob{jobs[i], users})
			return jobs[i]
		}
		<-time.After(10 * time.Millisecond)
	}
	t.Fatalf("job %+v does not end", j)
	return j
}

func (m *rollbackModel) tiles(yield func(board.Point) bool) {
	for i := range m.area.Width * m.area.Height {
		if !yield(board.Point{X: m.area.X + i%m.area.Width, Y: m.area.Y + i/m.area.Width}) {
			return
		}
	}
}

func (m *rollbackModel) check(t *rapid.T) {
	<-time.After(time.Duration(rapid.IntRange(1, 50).Draw(t, "ms pass")) * time.Millisecond)
	for at := range m.tiles {
		tile, err := m.Tile(t.Context(), at)
		if err != nil {
			t.Fatal(err)
		}
		if want := m.colour(at); tile.Colour != want {
			t.Fatalf("%v shows colour %d, want %d; layers %+v, jobs %+v", at, tile.Colour, want, m.layers[at], m.jobs)
		}
	}
}

// readHistories compares the public details and histories with the layers that count.
func (m *rollbackModel) readHistories(t *rapid.T) {
	<-time.After(2 * shard.RemovalDelayMs * time.Millisecond) // users' histories and the node's rule are current by then
	type item struct {
		at   board.Point
		user board.UserID
		atMs int64
	}
	byPlayers := func(items []board.HistoryItem, next board.HistoryCursor, err error) (found []item) {
		if err != nil || !next.End() {
			t.Fatalf("the history ends at %v: %v", next, err)
		}
		for _, i := range items {
			if i.Kind != "clear" && i.Kind != "stamp" {
				found = append(found, item{board.Point{X: i.X, Y: i.Y}, i.User, i.AtMs})
			}
		}
		return found
	}
	all, ofUser := board.HistoryQuery{Limit: 1000}, map[board.UserID][]item{}
	for at := range m.tiles {
		public := slices.DeleteFunc(slices.Clone(m.layers[at]), func(l layer) bool { return !m.counts(at, l) })
		var want []item
		for _, l := range slices.Backward(public) {
			if l.user != "" {
				want, ofUser[l.user] = append(want, item{at, l.user, l.atMs}), append(ofUser[l.user], item{at, l.user, l.atMs})
			}
		}
		if got := byPlayers(m.TileHistory(t.Context(), at, all)); !slices.Equal(got, want) {
			t.Fatalf("the history of %v is %v, want %v", at, got, want)
		}
		tile, err := m.Tile(t.Context(), at)
		painter, painted := tile.ByPlayer()
		hasPainter := len(public) > 0 && public[len(public)-1].user != ""
		if err != nil || painted != hasPainter || painted && painter.User != want[0].user {
			t.Fatalf("%v has the details %+v and the painter %+v, want those of %v: %v", at, tile, painter, public, err)
		}
	}
	for _, name := range m.people {
		got := byPlayers(m.UserHistory(t.Context(), name, all))
		if len(got) != len(ofUser[name]) || slices.ContainsFunc(got, func(i item) bool { return !slices.Contains(ofUser[name], i) }) {
			t.Fatalf("the history of %q is %v, want %v", name, got, ofUser[name])
		}
	}
}

// Whatever users place and operators clear, stamp, roll back and undo, in any order: each tile shows its newest placement that was not
// taken back, and the public histories list only such placements. When this fails, vandals' tiles survive their rollback or other people lose theirs.
func TestRollbacksAgreeWithANaiveModel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var n *testNode
		checks := 0
		// rapid asks a *testing.T for its deadline, which panics in a bubble.
		rapid.Check(struct{ testing.TB }{t}, func(rt *rapid.T) {
			const checksPerNode = 10 // every dry run reads all jobs of the board
			if checks%checksPerNode == 0 {
				if n != nil {
					n.verifyAndStop()
				}
				n = start(t, mem.New(), func(c *Config) { c.Board.Width, c.Board.Height, c.Board.CooldownMs = 1200, 200, 0 })
			}
			corner := board.BlockSize * (1 + checks%checksPerNode)
			m := &rollbackModel{testNode: n, area: board.Rect{X: corner - 1, Y: board.BlockSize - 1, Width: 3, Height: 2}, layers: map[board.Point][]layer{}}
			for _, name := range []string{"ann", "bob", "cyd", "dan"} {
				m.people = append(m.people, board.UserID(fmt.Sprint(name, " ", checks)))
			}
			checks++
			rt.Repeat(map[string]func(*rapid.T){
				"": m.check, "paint": m.paint, "paint more": m.paint, "clear": m.clear, "stamp": m.stamp, "roll back": m.rollBack, "undo": m.undo,
			})
			m.readHistories(rt)
		})
		n.verifyAndStop()
	})
}
