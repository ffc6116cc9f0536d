package people

import (
	"context"
	"log/slog"

	"github.com/placed-board/placed/services/people/corrections"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/store"
)

// A restore or a reset replaces a board. What has happened to people on the replaced board is carried over.
// In the files carry*.go, the source is that board, and the target is the board that takes its place.

// Carried counts what Carry has copied.
type Carried struct {
	Erasures, Renames, Removals, Undos int
	RolesAndLinks                      int // changed roles, revoked and replaced links, and sign-outs
	RoomCodes                          int
	ClosedNetworks                     int
	Reports                            int // that the staff has settled or dismissed
	Names                              int // claims and invites
	Corrections                        []corrections.Correction

	// SourceIsBehind is set if the target had events that the source lacks. So the source is older, or unrelated.
	SourceIsBehind bool
}

// Carry gives the target the people of the source: its events, its claims and its networks.
// It can be interrupted and called again. It skips what it cannot read of the source, and calls unreadable.
func Carry(ctx context.Context, source, target store.Store, unreadable func(error), log *slog.Logger) (Carried, error) {
	carried, err := carryEvents(ctx, source, target, unreadable)
	if err != nil {
		return carried, err
	}
	carried.ClosedNetworks, err = networks.CarryState(ctx, source, target, carried.SourceIsBehind, unreadable)
	if err != nil {
		return carried, err
	}
	claims, err := carryClaims(ctx, source, target, unreadable, log)
	carried.Names += claims
	return carried, err
}

// CarryRemovalEnds copies the end times of removals from the source. It can be called again.
// A restore repeats the removals that the backup lacks, so they end later than they did on the source.
// With that later time, they would also hide the groups and reports that their users have made since.
func (s *Service) CarryRemovalEnds(ctx context.Context, source store.Store) error {
	replaced, _ := load(ctx, Config{Store: source}) // Carry has reported any damage. The events before it still count
	return s.Bulk.CarryEnds(ctx, replaced.Bulk)
}
