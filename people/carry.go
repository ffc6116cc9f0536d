package people

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/store"
)

// carriedPerCommit is how many rows of the largest size fit into a commit.
const carriedPerCommit = 48

// Carried counts what Carry has copied.
type Carried struct {
	Erasures, Renames, Removals, Undos int
	RolesAndLinks                      int // changed roles, revoked and replaced links, and sign-outs
	RoomCodes                          int
	ClosedNetworks                     int
	Reports                            int // that the staff has settled or dismissed
	Names                              int // claims and invites
	Corrections                        []Correction

	// SourceIsBehind is set if the restored board had events that the source lacks. So the source is older, or unrelated.
	SourceIsBehind bool
}

// Carry gives a restored or reset board the people of a newer one: its events, its claims and its networks.
// It can be interrupted and called again. It skips what it cannot read of the newer board, and calls unreadable.
func Carry(ctx context.Context, from, to store.Store, unreadable func(error), log *slog.Logger) (Carried, error) {
	var c Carried
	err := c.carryEvents(ctx, from, to, unreadable)
	if err != nil {
		return c, err
	}
	c.ClosedNetworks, err = networks.CarryState(ctx, from, to, c.SourceIsBehind, unreadable)
	if err != nil {
		return c, err
	}
	claims, err := carryClaims(ctx, from, to, unreadable, log)
	c.Names += claims
	return c, err
}

// carryClaims copies the claims that the new board lacks, and returns their number.
// That board has the other's events already.
//
// If the boards are unrelated, two people may have one name. The new board's user keeps the name, and the other user gets a suffix.
func carryClaims(ctx context.Context, from, to store.Store, unreadable func(error), log *slog.Logger) (int, error) {
	s, err := Open(ctx, Config{Store: to, Log: log})
	if err != nil {
		return 0, err
	}
	defer s.Close()
	c := carrier{to: s, from: newRows(from, cachedRowsDefault)}
	if err := c.separateJournalNames(ctx); err != nil {
		return 0, err
	}
	for n := range math.MaxUint8 + 1 {
		partition := store.Claims(uint8(n))
		var batch []store.Row
		for row, err := range from.Rows(ctx, partition, "") {
			if err != nil {
				unreadable(err)
				break
			}
			if strings.HasPrefix(row.Key, store.BlobPrefix) {
				continue // not a name
			}
			if batch = append(batch, row); len(batch) == carriedPerCommit {
				if err := c.copy(ctx, partition, batch); err != nil {
					return 0, err
				}
				batch = nil
			}
		}
		if err := c.copy(ctx, partition, batch); err != nil {
			return 0, err
		}
	}
	return c.claims, nil
}

// CarryRemovalEnds gives the removals that a restore has carried out again the times at which they ended on the replaced board.
// Otherwise they would also hide the groups and reports that their users have made since. It can be called again.
func (s *Service) CarryRemovalEnds(ctx context.Context, from store.Store) error {
	replaced, _ := load(ctx, Config{Store: from}) // Carry has reported any damage. The events before it still count
	for _, before := range replaced.registry.bulk.removed.all {
		endsLater := func(a *hidingAction) bool {
			return a.AtMs == before.AtMs && a.endMs > before.endMs && a.endMs != unfinishedMs
		}
		err := s.submit(ctx, func(reg *Registry, _ int64) (*event, error) {
			if !slices.ContainsFunc(reg.bulk.removed.all, endsLater) {
				return nil, nil
			}
			return &event{Kind: kindBulkFinished, AtMs: before.endMs, ThroughMs: before.AtMs}, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// carrier copies rows from one board to another.
type carrier struct {
	from   *rows
	to     *Service
	claims int // copied so far
}

// copy writes those of the rows that the new board lacks.
func (c *carrier) copy(ctx context.Context, p store.Partition, batch []store.Row) error {
	for {
		var missing []store.Row
		claims := 0
		for _, row := range batch {
			existing, err := c.to.rows.load(ctx, store.ClaimKey{Partition: p, Key: row.Key})
			user, isClaim := strings.CutPrefix(row.Key, store.UserPrefix)
			if err == nil && isClaim && !bytes.Equal(existing, row.Value) {
				err = c.resolveConflicts(ctx, board.UserID(user), row.Value, existing != nil)
			}
			if err != nil {
				return err
			}
			if existing == nil {
				missing = append(missing, row)
			}
			if existing == nil && isClaim {
				claims++
			}
		}
		if len(missing) == 0 {
			return nil
		}
		result, err := c.to.cfg.Store.Commit(ctx, &store.Commit{Partition: p, Rows: missing})
		if err != nil {
			return fmt.Errorf("people: write: %w", err)
		}
		if result.Applied { // otherwise an erasure came first
			c.claims += claims
			return nil
		}
	}
}

// resolveConflicts prepares the new board for a user's row of the old one. It renames a new user whose name is taken there.
// If the user is on both boards, their row on the new one stays, with the restrictions of the other.
func (c *carrier) resolveConflicts(ctx context.Context, user board.UserID, value []byte, onBoth bool) error {
	claim, _ := decodeRecord[claimRecord](value, nil) // a corrupt row is copied as it is
	switch {
	case claim == nil || claim.Name == "":
		return nil
	case onBoth:
		return c.to.changeClaim(ctx, user, claim.passOnRestrictions)
	case read(c.to, func(reg *Registry) bool { return reg.names.current[user] != "" }):
		return nil // the name in the row no longer shows
	}
	return c.separate(ctx, user, claim.Name, c.to.checkJournal(claim.Name) != nil)
}

// passOnRestrictions changes an older copy of the same claim, so that a restore does not make its address a proof again.
func (c *claimRecord) passOnRestrictions(older *claimRecord) {
	if older.Link != c.Link {
		return
	}
	older.Reissued = older.Reissued || c.Reissued
	if c.Address == "" {
		older.Address = ""
	}
}

// separateJournalNames renames the users in events whose names somebody has claimed on the new board.
func (c *carrier) separateJournalNames(ctx context.Context) error {
	current := read(c.to, func(reg *Registry) map[board.UserID]board.Name { return maps.Clone(reg.names.current) })
	for _, user := range slices.Sorted(maps.Keys(current)) {
		if err := c.separate(ctx, user, current[user], false); err != nil {
			return err
		}
	}
	return nil
}

// separate renames a user if taken is set, or if their name belongs to somebody else on the new board, but did not on the old one.
func (c *carrier) separate(ctx context.Context, user board.UserID, name board.Name, taken bool) error {
	for _, key := range nameKeys(name) {
		here, err := decodeRecord[holder](c.to.rows.load(ctx, key))
		if err != nil {
			return err
		}
		if here == nil || here.User == "" || here.User == user {
			continue
		}
		there, _ := decodeRecord[holder](c.from.load(ctx, key))
		taken = taken || there == nil || there.User != here.User
	}
	if !taken {
		return nil
	}
	const keptChars = 10 // so that the suffix shows in the short form too
	other := board.Name(fmt.Sprintf("%s %s", strings.TrimSpace(fmt.Sprintf("%.*s", keptChars, name)), randomHex(3)))
	if err := c.to.reserve(ctx, &reservation{name: other}); err != nil {
		return err
	}
	return c.to.submit(ctx, func(_ *Registry, nowMs int64) (*event, error) {
		return &event{
			Kind: kindRenamed, Users: []board.UserID{user}, Names: []board.Name{other}, AtMs: nowMs, By: "placed", Why: "the restored board has this name too",
		}, nil
	})
}
