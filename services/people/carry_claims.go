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
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/store"
)

const (
	// carriedPerCommit is how many rows of the largest size fit into a commit.
	carriedPerCommit = 48
	// A name that both boards have given out is cut to keptChars characters, and gets suffixChars random characters.
	// The cut makes the suffix show in the name's short form too.
	keptChars   = 10
	suffixChars = 6
)

// claimCarrier copies the rows of names from the source to the target.
type claimCarrier struct {
	source     store.Store
	sourceRows *rows.Table
	unreadable func(error)

	// These are the target's.
	target    store.Store
	rows      *rows.Table
	journal   *event.Journal
	directory *Directory
	reserver  *reserver

	copied int // claims so far
}

// carryClaims copies the claims that the target lacks, and returns their number. The target has the source's events.
//
// If the boards are unrelated, two people may have one name.
// The target's user keeps the name, and the source's user gets a suffix.
func carryClaims(
	ctx context.Context, source, target store.Store, unreadable func(error), log *slog.Logger,
) (int, error) {
	s, err := Open(ctx, Config{Store: target, Log: log})
	if err != nil {
		return 0, err
	}
	defer s.Close()
	c := claimCarrier{
		source:     source,
		sourceRows: rows.NewTable(source, rows.CachedDefault, nil),
		unreadable: unreadable,
		target:     target,
		rows:       s.Directory.rows,
		journal:    s.journal,
		directory:  s.Directory,
		reserver:   s.Names.reserver,
	}
	s.journal.RLock()
	namesInJournal := s.state.registry.Names.AllCurrent()
	s.journal.RUnlock()
	if err := c.renameIfClaimed(ctx, namesInJournal); err != nil {
		return 0, err
	}
	for n := range math.MaxUint8 + 1 {
		if err := c.copyPartition(ctx, store.Claims(uint8(n))); err != nil {
			return 0, err
		}
	}
	return c.copied, nil
}

// renameIfClaimed renames each of these users whose name somebody else has claimed on the target.
func (c *claimCarrier) renameIfClaimed(ctx context.Context, names map[board.UserID]board.Name) error {
	for _, user := range slices.Sorted(maps.Keys(names)) {
		claimed, err := c.claimedByOther(ctx, user, names[user])
		if err != nil {
			return err
		}
		if !claimed {
			continue
		}
		if err := c.addSuffix(ctx, user, names[user]); err != nil {
			return err
		}
	}
	return nil
}

func (c *claimCarrier) copyPartition(ctx context.Context, partition store.Partition) error {
	var batch []store.Row
	for row, err := range c.source.Rows(ctx, partition, "") {
		if err != nil {
			c.unreadable(err)
			break
		}
		if strings.HasPrefix(row.Key, store.BlobPrefix) {
			continue // a part of a file, such as the logo
		}
		batch = append(batch, row)
		if len(batch) == carriedPerCommit {
			if err := c.copyBatch(ctx, partition, batch); err != nil {
				return err
			}
			batch = nil
		}
	}
	return c.copyBatch(ctx, partition, batch)
}

// copyBatch writes those of the rows that the target lacks.
func (c *claimCarrier) copyBatch(ctx context.Context, partition store.Partition, batch []store.Row) error {
	for {
		missing, err := c.prepareBatch(ctx, partition, batch)
		if err != nil || len(missing) == 0 {
			return err
		}
		result, err := c.target.Commit(ctx, &store.Commit{Partition: partition, Rows: missing})
		if err != nil {
			return fmt.Errorf("people: write: %w", err)
		}
		if !result.Applied {
			continue // an erasure has written one of the rows meanwhile
		}
		for _, row := range missing {
			if madeEntry(row) {
				c.copied++
			}
		}
		return nil
	}
}

// madeEntry reports whether a row is a claim with an entry of its own. The entry of an invite counts as an event.
func madeEntry(row store.Row) bool {
	claim, _ := rows.Decode[rows.Claim](row.Value)
	return strings.HasPrefix(row.Key, store.UserPrefix) && claim != nil && claim.Link != ""
}

// prepareBatch resolves the conflicts between these rows and the target. It returns the rows that the target lacks.
func (c *claimCarrier) prepareBatch(
	ctx context.Context, partition store.Partition, batch []store.Row,
) ([]store.Row, error) {
	var missing []store.Row
	for _, row := range batch {
		existing, err := c.rows.Load(ctx, store.ClaimKey{Partition: partition, Key: row.Key})
		if err != nil {
			return nil, err
		}
		if existing == nil {
			missing = append(missing, row)
		}
		user, isClaim := strings.CutPrefix(row.Key, store.UserPrefix)
		if !isClaim || bytes.Equal(existing, row.Value) {
			continue
		}
		claim, _ := rows.Decode[rows.Claim](row.Value) // a corrupt row is copied as it is
		if claim == nil || claim.Name == "" {
			continue
		}
		if existing == nil {
			err = c.renameIfTaken(ctx, board.UserID(user), claim.Name)
		} else {
			err = c.passOnRestrictions(ctx, board.UserID(user), claim)
		}
		if err != nil {
			return nil, err
		}
	}
	return missing, nil
}

// passOnRestrictions updates the target's older copy of a claim. If the source has stopped accepting the claim's
// network address as a proof, or has noted that the address was used as one, the target does so too.
func (c *claimCarrier) passOnRestrictions(ctx context.Context, user board.UserID, newer *rows.Claim) error {
	return c.rows.ChangeClaim(ctx, user, func(older *rows.Claim) {
		if older.Link != newer.Link {
			return
		}
		if newer.Reissued {
			older.Reissued = true
		}
		if newer.Address == "" {
			older.Address = ""
		}
	})
}

// renameIfTaken renames a user who is new to the target, if the name in their row is taken there.
func (c *claimCarrier) renameIfTaken(ctx context.Context, user board.UserID, name board.Name) error {
	if c.directory.nameInJournal(user) != "" {
		return nil // the name in the row no longer shows
	}
	takenInJournal := c.directory.checkFreeInJournal(name) != nil
	claimed, err := c.claimedByOther(ctx, user, name)
	if err != nil {
		return err
	}
	if !takenInJournal && !claimed {
		return nil
	}
	return c.addSuffix(ctx, user, name)
}

// claimedByOther reports whether somebody else holds a user's name on the target, but did not on the source.
// The same other holder on both boards is no conflict: the two users were allowed to share the row.
func (c *claimCarrier) claimedByOther(ctx context.Context, user board.UserID, name board.Name) (bool, error) {
	held, err := rows.ReadChains(ctx, c.rows.LoadHolder, rows.Chains(name)...)
	if err != nil {
		return false, err
	}
	for _, onTarget := range held {
		if onTarget.Erased && !onTarget.Distinct || onTarget.User == user {
			continue
		}
		onSource, _ := c.sourceRows.LoadHolder(ctx, onTarget.Key) // an unreadable row counts as missing
		losesOwnRow := onSource != nil && onSource.User == user
		hasNewHolder := onTarget.User != "" && (onSource == nil || onSource.User != onTarget.User)
		// Lan has passed Ian's row on the source too, whoever holds it there. He may have been erased since the backup.
		passesOnBoth := onTarget.Distinct && onSource != nil && onSource.Traits == onTarget.Traits
		if losesOwnRow || hasNewHolder && !passesOnBoth {
			return true, nil
		}
	}
	return false, nil
}

// addSuffix renames a user to the beginning of their name with a random suffix.
func (c *claimCarrier) addSuffix(ctx context.Context, user board.UserID, name board.Name) error {
	beginning := strings.TrimSpace(fmt.Sprintf("%.*s", keptChars, name))
	suffix := event.NewID()[:suffixChars]
	renamed := event.Renamed{
		User:    user,
		Name:    board.Name(beginning + " " + suffix),
		Request: event.Request{By: "placed", Why: "the restored board has this name too"},
	}
	if err := c.reserver.reserve(ctx, &reservation{name: renamed.Name}); err != nil {
		return err
	}
	return c.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		return event.New(nowMs, renamed), nil
	})
}
