package moderation

import (
	"context"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// emptyBoard has no painters, and records how it was searched. Everybody has joined from one network.
type emptyBoard struct {
	Operator
	Networks
	query board.PaintersQuery
}

func (b *emptyBoard) Painters(_ context.Context, q board.PaintersQuery) (board.Painters, error) {
	b.query = q
	return board.Painters{}, context.Canceled
}

func (*emptyBoard) AddNetworks(_ context.Context, painters []*board.Painter) error {
	painters[0].Network = "home"
	return nil
}

// A moderator who opens an old report must not wait for a search of all that has happened since.
// For a new report, the search must reach the present.
func TestOnlyTheSearchForAnOldRaidEndsEarly(t *testing.T) {
	for age, endsEarly := range map[time.Duration]bool{time.Hour: false, 24 * time.Hour: true} {
		b := &emptyBoard{}
		lead := board.TileChange{User: "troll", AtMs: time.Now().Add(-age).UnixMilli()}
		New(Config{Operator: b, Networks: b}).networkCrowd(t.Context(), lead)
		var wantUntilMs int64
		if endsEarly {
			wantUntilMs = lead.AtMs + networkReachMs
		}
		if b.query.Network != "home" || b.query.UntilMs != wantUntilMs || b.query.AsOfUntil != endsEarly {
			t.Errorf("a lead of %v ago: searched %+v, want it to end at %d", age, b.query, wantUntilMs)
		}
	}
}
