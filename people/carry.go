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
	"github.com/placed-board/placed/store"
)

// carriedPerCommit is how many rows of the largest size fit into a commit.
const carriedPerCommit = 48

// CarryClaims copies the claims of a board that a restore or a reset replaces to the new board, and returns how many that did not have.
// The new board must have the old one's events already. CarryClaims can be interrupted and called again.
// It logs and skips what it cannot read of the old board, because damage may be the reason for the restore.
//
// If the boards are unrelated, two people may have one name. The new board's keeps it, and the other one's gets a suffix.
func CarryClaims(ctx context.Context, from, to store.Store, log *slog.Logger) (int, error) {
	s, err := Open(ctx, Config{Store: to, Log: log})
	if err != nil {
		return 0, err
	}
	defer s.Close()
	if !s.hasRows() {
		return 0, nil
	}
	c := carrier{to: s, from: newRows(from)}
	if err := c.separateJournalNames(ctx); err != nil {
		return 0, err
	}
	for n := range math.MaxUint8 + 1 {
		partition := store.Claims(uint8(n))
		var batch []store.Row
		for row, err := range from.Rows(ctx, partition, "") {
			if err != nil {
				log.Warn("cannot read all names of the replaced board, so newer ones may be lost", "err", err)
				break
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

// carrier copies rows from one board to another.
type carrier struct {
	from   *rows
	to     *Service
	claims int // copied so far
}

// copy writes those of the rows that the new board lacks.
func (c *carrier) copy(ctx context.Context, p store.Partition, batch []store.Row) error {
	for {
		missing, claims, err := c.missing(ctx, p, batch)
		if err != nil || len(missing) == 0 {
			return err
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

// missing returns the rows that the new board lacks, and how many of them are claims. It renames those claims whose names are taken there.
func (c *carrier) missing(ctx context.Context, p store.Partition, batch []store.Row) (missing []store.Row, claims int, _ error) {
	for _, row := range batch {
		existing, err := c.to.rows.load(ctx, rowKey{p, row.Key})
		if err != nil {
			return nil, 0, err
		}
		if existing == nil {
			missing = append(missing, row)
		}
		user, isClaim := strings.CutPrefix(row.Key, userPrefix)
		if !isClaim || bytes.Equal(existing, row.Value) {
			continue
		}
		switch claim, _ := decodeRecord[claimRecord](row.Value, nil); {
		case claim == nil || claim.Name == "":
		case existing == nil:
			claims++
			err = c.separateClaim(ctx, person{board.UserID(user), claim})
		default:
			err = c.to.changeClaim(ctx, board.UserID(user), claim.passOnRestrictions)
		}
		if err != nil {
			return nil, 0, err
		}
	}
	return missing, claims, nil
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

// separateClaim renames a person of the old board if somebody has their name on the new one.
func (c *carrier) separateClaim(ctx context.Context, p person) error {
	if read(c.to, func(reg *Registry) bool { return reg.names.current[p.user] != "" }) {
		return nil // the name in the row no longer shows
	}
	return c.separate(ctx, p.user, p.claim.Name, c.to.checkJournal(p.claim.Name) != nil)
}

// separate renames a user if taken is set, or if the new board has reserved their name for a user whom the old board has not.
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
