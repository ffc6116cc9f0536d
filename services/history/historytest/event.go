// Package historytest makes boards for the tests of package history and the packages below it.
package historytest

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/jobplan"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// Event is a board on which people paint and moderators work.
// It writes the journals as nodes do, and keeps a naive model beside them: the Layers.
type Event struct {
	*storetest.Writer
	T      *testing.T
	NowMs  int64
	Jobs   []store.Job
	Layers []Layer // oldest first

	// Plan returns the tiles that the last of the jobs has to write.
	Plan func(jobs []store.Job) ([]store.Change, error)
}

// Layer is what a player, a clear or a stamp has put on a tile.
type Layer struct {
	At     board.Point
	Colour board.Colour
	AtMs   int64
	User   board.UserID // "" for a job
	Job    uint64
}

// Stage is where the random events take place: at the corner of four blocks.
var Stage = board.Rect{X: 98, Y: 99, Width: 4, Height: 3}

// NewEvent returns an event on an empty store.
func NewEvent(t *testing.T, st store.Store) *Event {
	e := &Event{Writer: storetest.NewWriter(t, st), T: t, NowMs: 100_000}
	e.Plan = func(jobs []store.Job) ([]store.Change, error) {
		planner := jobplan.NewPlanner(jobs, jobs[len(jobs)-1].Number)
		return planner.Plan(t.Context(), st, jobs, board.Everywhere())
	}
	return e
}

// Paint adds a player's placement, a millisecond later.
func (e *Event) Paint(user board.UserID, at board.Point, colour board.Colour) {
	e.NowMs++
	e.Add(board.Placement{User: user, Colour: colour, AtMs: e.NowMs}, at)
	e.Layers = append(e.Layers, Layer{At: at, Colour: colour, AtMs: e.NowMs, User: user})
}

// Run stores a job, and writes its tiles.
func (e *Event) Run(j store.Job) {
	e.NowMs++
	j.Number = uint64(len(e.Jobs) + 1)
	j.AtMs = e.NowMs
	kind := board.KindRollback
	if j.Clears {
		kind = board.KindClear
	} else if j.Stamp != "" {
		kind = board.KindStamp
	}
	row := Must(json.Marshal(store.JobRow{
		Number:       j.Number,
		UndoesNumber: j.Undoes,
		Job: board.Job{
			Kind:      kind.String(),
			Rect:      j.Rect,
			Users:     board.NewUserList(j.Users...),
			SinceMs:   j.SinceMs,
			UntilMs:   j.UntilMs,
			AtMs:      j.AtMs,
			Stamp:     j.Stamp,
			EndsEvent: j.EndsEvent,
		},
	}))
	e.Commit(store.Shard(board.OpsShard), store.Row{Key: fmt.Sprint(j.Number), Value: row})
	e.Jobs = append(e.Jobs, j)
	var changes []store.Change
	if j.Clears {
		for _, at := range TilesOf(j.Rect) {
			e.Layers = append(e.Layers, Layer{At: at, AtMs: j.AtMs, Job: j.Number})
			if e.colourOf(at) != 0 {
				changes = append(changes, store.Change{At: at})
			}
		}
	} else {
		changes = Must(e.Plan(e.Jobs))
	}
	for _, c := range changes {
		e.Add(board.Placement{User: "mod", Kind: kind, Nonce: j.Number, Colour: c.Colour, AtMs: j.AtMs}, c.At)
		if j.Stamp != "" {
			e.Layers = append(e.Layers, Layer{At: c.At, Colour: c.Colour, AtMs: j.AtMs, Job: j.Number})
		}
	}
}

// colourOf returns the colour that a tile has in the journals.
func (e *Event) colourOf(at board.Point) board.Colour {
	state, _, err := store.ReplayBlock(e.T.Context(), e.Store, at.Block())
	if chunk := Must(state, err).Chunks[at.Chunk().IndexInBlock()]; chunk != nil {
		return chunk.Tiles[at.Tile()]
	}
	return 0
}

// Must returns value, or panics with err.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// TilesOf returns the tiles of a rectangle, row by row.
func TilesOf(r board.Rect) (tiles []board.Point) {
	for i := range r.Width * r.Height {
		tiles = append(tiles, board.Point{X: r.X + i%r.Width, Y: r.Y + i/r.Width})
	}
	return tiles
}

// Active reports whether a job has not been undone.
func (e *Event) Active(j store.Job) bool {
	isActiveUndo := func(undo store.Job) bool { return undo.Undoes == j.Number && e.Active(undo) }
	return !slices.ContainsFunc(e.Jobs, isActiveUndo)
}

// Public returns the layers that no job has taken back.
func (e *Event) Public() []Layer {
	layers := slices.Clone(e.Layers)
	for _, j := range e.Jobs {
		switch active := e.Active(j); {
		case j.Paints() && !active:
			layers = slices.DeleteFunc(layers, func(l Layer) bool { return l.Job == j.Number })
		case !j.Paints() && j.Undoes == 0 && active:
			layers = slices.DeleteFunc(layers, func(l Layer) bool {
				inPeriod := l.AtMs >= j.SinceMs && l.AtMs <= j.AtMs && (j.UntilMs == 0 || l.AtMs <= j.UntilMs)
				return inPeriod && j.Rect.Contains(l.At) && (len(j.Users) == 0 || slices.Contains(j.Users, l.User))
			})
		}
	}
	return layers
}

// ReplayOf returns the colours of the Stage at a time, row by row.
func ReplayOf(layers []Layer, atMs int64) []board.Colour {
	tiles := TilesOf(Stage)
	colours := make([]board.Colour, len(tiles))
	for _, l := range layers {
		if i := slices.Index(tiles, l.At); i >= 0 && l.AtMs <= atMs {
			colours[i] = l.Colour
		}
	}
	return colours
}

// ByPlayers returns the layers without those of jobs. It changes its argument.
func ByPlayers(layers []Layer) []Layer {
	return slices.DeleteFunc(layers, func(l Layer) bool { return l.User == "" })
}

// CommitEach appends each placement to its block's journal, in a separate commit.
func CommitEach(t *testing.T, st *mem.Store, placements []board.Placement) {
	t.Helper()
	for _, p := range placements {
		block := store.Block(p.Chunk.Block())
		value := (&store.BlockCommit{Placements: []board.Placement{p}}).AppendTo(nil)
		applied, err := store.Append(t.Context(), st, block, st.Data().Head(block).Version+1, value)
		if err != nil || !applied {
			t.Fatalf("commit to %v: applied %v, %v", block, applied, err)
		}
	}
}

// Set stores the next version of the settings, a millisecond later.
// area is the open area, or zero for the whole board.
func (e *Event) Set(area board.Rect, frozen bool) {
	e.NowMs++
	r := board.SettingsRecord{Settings: board.DefaultSettings(), AtMs: e.NowMs}
	r.Version = Must(e.Store.Head(e.T.Context(), store.Settings())).Version + 1
	r.OpenArea = area
	r.Frozen = frozen
	e.Commit(store.Settings(), store.Row{Value: Must(json.Marshal(r))})
}

// Stamp fills a rectangle with a colour.
func (e *Event) Stamp(r board.Rect, colour board.Colour) {
	stamp := board.Stamp{Rect: r, Colours: slices.Repeat([]int16{int16(colour)}, r.Width*r.Height)}
	e.Run(store.Job{Rect: r, Stamp: Must(jobplan.PutStamp(e.T.Context(), e.Store, &stamp))})
}

// End ends the event with a number as a host does, and clears the Stage.
func (e *Event) End(number int) {
	e.Set(board.Rect{}, true)
	e.Run(store.Job{Clears: true, Rect: Stage, EndsEvent: number})
}

// HostsSteps are changes that a host makes to the settings, by name.
var HostsSteps = map[string]func(*board.Settings){
	"open":   func(s *board.Settings) { s.Frozen, s.Paused = false, false },
	"pause":  func(s *board.Settings) { s.Frozen, s.Paused = true, true },
	"close":  func(s *board.Settings) { s.Frozen, s.Paused = true, false },
	"shrink": func(s *board.Settings) { s.Width = 50 },
	"cancel": func(s *board.Settings) { s.Plan = nil },
	"plan": func(s *board.Settings) {
		s.AddPlan(board.PlannedChange{ID: "a", AtMs: 1 << 41, Patch: board.SettingsPatch{Frozen: new(false)}})
	},
}
