package site

import (
	"encoding/json"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// version is a change of the settings of a square board.
type version struct {
	atMs   int64
	side   int
	title  string
	frozen bool
}

const (
	firstTileAtMs = 50
	endMs         = 100
)

// endedBoard returns a board with one placement, and the job that ended its first event. It stores no record.
func endedBoard(t *testing.T, versions ...version) store.Store {
	w := storetest.NewWriter(t, mem.New())
	for i, v := range versions {
		r := board.SettingsRecord{Settings: board.DefaultSettings(), AtMs: v.atMs}
		r.Version, r.Width, r.Height, r.Title, r.Frozen = uint64(i+1), v.side, v.side, v.title, v.frozen
		w.Commit(store.Settings(), store.Row{Value: encode(t, r)})
	}
	w.Add(board.Placement{User: "ann", Colour: 5, AtMs: firstTileAtMs}, board.Point{X: 1})
	end := store.JobRow{Number: 7, Job: board.Job{Kind: "clear", Rect: board.Rect{Width: 10, Height: 10}, AtMs: endMs, EndsEvent: 1}}
	w.Commit(store.Shard(board.OpsShard), store.Row{Key: "7", Value: encode(t, end)})
	return w.Store
}

func encode(t *testing.T, value any) []byte {
	b, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// corrections is Corrections by the ID of the job.
type corrections map[string]board.EventCorrection

func (c corrections) EventCorrection(endJob string) board.EventCorrection { return c[endJob] }

func onlyEvent(t *testing.T, l *Library) board.FinishedEvent {
	t.Helper()
	events, err := l.FinishedEvents(t.Context())
	if err != nil || len(events) != 1 {
		t.Fatalf("the events are %+v: %v", events, err)
	}
	return events[0]
}

// When this fails, a finished event's page has another event's title, lacks tiles, or is mostly empty.
func TestTitleAndSizeOfAnEvent(t *testing.T) {
	for name, versions := range map[string][]version{
		"the next event is smaller": {{1, 20, "Spring", false}, {60, 20, "Spring", true}, {70, 10, "Autumn", true}},
		"the next event is larger":  {{1, 20, "Spring", false}, {60, 30, "Autumn", true}},
		"the board has shrunk":      {{1, 20, "Sprang", false}, {60, 10, "Spring", false}},
		"it grew during a pause":    {{1, 10, "", false}, {60, 20, "Spring", true}, {70, 20, "Spring", false}},
		"the host has set it up":    {{1, 1000, "", false}, {10, 20, "Spring", false}},
		"it was never open":         {{1, 10, "", true}, {60, 20, "Spring", true}, {110, 30, "Autumn", true}},
		"the next event has opened": {{1, 20, "Spring", false}, {endMs, 20, "Spring", true}, {110, 30, "Autumn", false}},
	} {
		e := onlyEvent(t, NewLibrary(Config{Store: endedBoard(t, versions...), Corrections: corrections{}}))
		if e.Title != "Spring" || e.Width != 20 || e.Height != 20 || e.EndMs != endMs {
			t.Errorf("%s: the event is %+v, want Spring with 20x20 tiles", name, e)
		}
	}
}

// An event gets its row after an upgrade or a crash. From then on the row counts, and not what a later release would compute.
func TestRecordIsStoredOnce(t *testing.T) {
	st := endedBoard(t, version{1, 20, "Spring", false})
	for range 2 {
		if err := NewLibrary(Config{Store: st, Corrections: corrections{}}).storeRecords(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	key, want := recordKey(history.Event{EndJob: "0000000000000007"}), record{Number: 1, EndMs: endMs, Title: "Spring", Width: 20, Height: 20, SettingsVersion: 1}
	value, err := key.Read(t.Context(), st)
	if string(value) != string(encode(t, want)) {
		t.Fatalf("the row is %s: %v", value, err)
	}
	want.Title = "Stored"
	if _, err := key.Update(t.Context(), st, value, func([]byte) []byte { return encode(t, want) }); err != nil {
		t.Fatal(err)
	}
	if e := onlyEvent(t, NewLibrary(Config{Store: st, Corrections: corrections{}})); e.Title != "Stored" {
		t.Errorf("the event is %+v", e)
	}
}

// A past board shows the remains of an event until its clear is done, which is certain only when the board has opened.
func TestHiddenAt(t *testing.T) {
	st := endedBoard(t, version{1, 20, "", false}, version{endMs, 20, "", true}, version{200, 20, "", false})
	for job, hiddenUntilMs := range map[string]int64{"0000000000000007": 200, "a job from before a reset": 0} {
		l := NewLibrary(Config{Store: st, Corrections: corrections{job: {Hidden: new(true)}}})
		for _, atMs := range []int64{0, firstTileAtMs, endMs, 199, 200, 300} {
			if hidden, err := l.HiddenAt(t.Context(), atMs); err != nil || hidden != (atMs < hiddenUntilMs) {
				t.Errorf("%s: hidden at %d is %v: %v", job, atMs, hidden, err)
			}
		}
	}
}
