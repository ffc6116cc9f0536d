package eventstream

import (
	"context"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/limit"
)

// threePainters is a journal whose rows all have the same placements. It records whose names were looked up.
type threePainters struct {
	Journal
	named []board.UserID
}

func (*threePainters) EventRows(context.Context, uint64) ([][]board.HistoryItem, error) {
	row := []board.HistoryItem{
		{X: 1, User: "ann", Kind: "user"},
		{X: 2, User: "bob", Kind: "user"},
		{X: 50, User: "eve", Kind: "user"},
		{X: 3, User: "bob", Kind: "clear"},
	}
	return [][]board.HistoryItem{row}, nil
}

func (j *threePainters) NamesOf(_ context.Context, users []board.UserID) (map[board.UserID]board.Name, error) {
	j.named = users
	return map[board.UserID]board.Name{"ann": "ann", "bob": "Robert", "eve": "eve"}, nil
}

// UserCalled also knows "Bobby", a name that Bob has lost by the time of NamesOf.
func (*threePainters) UserCalled(_ context.Context, name board.Name) (board.UserID, error) {
	return map[board.Name]board.UserID{"Robert": "bob", "Bobby": "bob"}[name], nil
}

func newBatches(t *testing.T, journal *threePainters) *batches {
	deps := Deps{Journal: journal, Names: journal, Epoch: func() uint64 { return 1 }}
	return &batches{deps: deps, ctx: t.Context(), past: make(chan struct{}, 1), byKey: map[batchKey]*batch{}, newest: 100}
}

// A search of the past must not pay for the names of the events that it leaves out.
// And it must not reveal a player's former name, or which moderator has cleared a tile.
func TestABatchOfThePastNamesOnlyWhatMayMatch(t *testing.T) {
	for _, c := range []struct {
		name    string
		filter  filter
		indexes []int
		named   []board.UserID
	}{
		{"an area", filter{rect: board.Rect{X: 50, Width: 1, Height: 1}}, []int{3}, []board.UserID{"eve"}},
		{"a name", filter{user: "Robert"}, []int{2}, []board.UserID{"bob"}},
		{"a name in another area", filter{rect: board.Rect{Width: 2, Height: 1}, user: "Robert"}, nil, nil},
		{"an ID that is the name", filter{user: "ann"}, []int{1}, []board.UserID{"ann"}},
		{"an ID that is not the name", filter{user: "bob"}, nil, []board.UserID{"bob"}},
		{"a former name", filter{user: "Bobby"}, nil, []board.UserID{"bob"}},
		{"nobody's name", filter{user: "zoe"}, nil, nil},
		{"the staff", filter{user: board.ModeratorName}, []int{4}, nil},
	} {
		journal := &threePainters{}
		b := newBatches(t, journal).from(1, c.filter, limit.Payer{})
		<-b.done
		var indexes []int
		for _, e := range b.events {
			indexes = append(indexes, e.after.index)
		}
		if !slices.Equal(indexes, c.indexes) || !slices.Equal(journal.named, c.named) {
			t.Errorf("%s: events %v after naming %v, want %v and %v", c.name, indexes, journal.named, c.indexes, c.named)
		}
	}
}

// Listeners with different filters share a live batch, so it must lack nothing.
func TestALiveBatchIsNotFiltered(t *testing.T) {
	b := newBatches(t, &threePainters{}).from(99, filter{user: "Robert"}, limit.Payer{})
	<-b.done
	if len(b.events) != 4 {
		t.Errorf("the live batch has %d events, want 4", len(b.events))
	}
}
