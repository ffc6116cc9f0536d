package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Carried says what was copied from the replaced board because it was newer there.
type Carried struct {
	Bans   int    // users with a newer ban or unban
	People int    // events and claims of the registry of names
	SignIn string // the sign-in mode, if it differs from the new board's own
}

// CarryClaims copies the names that players have claimed from one board to another, and returns how many. Package people has it.
type CarryClaims func(ctx context.Context, from, to store.Store, log *slog.Logger) (int, error)

// carryOver copies the newer bans, unbans and names of the board that is about to be replaced. Otherwise a restore
// would bring back everybody who was banned since the backup. It can be interrupted and called again. Unreadable parts
// of the old board are logged and skipped, since damage may be the reason for the restore.
func (d DataDir) carryOver(ctx context.Context, carryClaims CarryClaims, log *slog.Logger) (c Carried, err error) {
	unreadable := func(err error) {
		log.Warn("cannot read all bans and invites of the replaced board, so newer ones may be lost: check placed ctl ban list", "error", err)
	}
	old, err := openBoard(d.Board(), log)
	if err != nil {
		unreadable(err)
		return c, nil
	}
	defer old.Close()
	next, err := openBoard(d.restored(), log)
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, next.Close()) }()
	for shard := range board.UserShards {
		bans, err := store.ScanBans(ctx, old, store.Shard(shard))
		if err != nil {
			unreadable(err)
		}
		n, err := carryBans(ctx, next, store.Shard(shard), bans)
		if err != nil {
			return c, err
		}
		c.Bans += n
	}
	if settings, err := newestSettings(ctx, old); err != nil {
		unreadable(err)
	} else if c.SignIn, err = carrySignIn(ctx, next, settings.SignIn); err != nil {
		return c, err
	}
	if err := carryAttachments(ctx, old, next, log); err != nil {
		return c, err
	}
	events, err := readPeopleEvents(ctx, old)
	if err != nil {
		unreadable(err)
	}
	if c.People, err = carryPeople(ctx, next, events); err != nil {
		return c, err
	}
	claims, err := carryClaims(ctx, old, next, log)
	c.People += claims
	return c, err
}

// bannedAtMs returns when somebody was banned or unbanned. A ban without a note has no time, and counts as the oldest.
func bannedAtMs(b store.Ban) int64 {
	if b.BanNote == nil {
		return 0
	}
	return b.BanNote.AtMs
}

// bansPerCommit is how many user rows fit into a commit.
const bansPerCommit = 64

// carryBans writes the bans and unbans that are newer than those in the store, and returns their number.
func carryBans(ctx context.Context, st store.Store, shard store.Partition, bans map[board.UserID]store.Ban) (int, error) {
	var rows []store.Row
	var users []board.UserID
	for user, b := range bans {
		r, err := store.ReadUserRow(ctx, st, user)
		if err != nil {
			return 0, fmt.Errorf("%v: user %q: %w", shard, user, err)
		}
		if r.Ban.Exists() && bannedAtMs(r.Ban) >= bannedAtMs(b) {
			continue
		}
		r.Ban = b
		users = append(users, user)
		rows = append(rows, store.Row{Key: string(user), Value: r.AppendTo(nil)})
	}
	if err := store.IndexBans(ctx, st, users...); err != nil {
		return 0, err
	}
	for batch := range slices.Chunk(rows, bansPerCommit) {
		head, err := st.Head(ctx, shard)
		if err != nil {
			return 0, fmt.Errorf("%v: %w", shard, err)
		}
		if head.Version == 0 {
			head.State = (&store.ShardState{LastAtMs: time.Now().UnixMilli()}).AppendTo(nil)
		}
		owner := store.Owner{Address: "restore", Incarnation: rand.Uint64(), SettingsVersion: max(head.Owner.SettingsVersion, 1)}
		if err := commit(ctx, st, shard, store.Head{Version: head.Version + 1, Owner: owner, State: head.State}, batch); err != nil {
			return 0, err
		}
	}
	return len(rows), nil
}

// readPeopleEvents returns the journal of the registry of names. After an error it returns the events read so far.
func readPeopleEvents(ctx context.Context, st store.Store) ([][]byte, error) {
	var events [][]byte
	for entry, err := range st.Journal(ctx, store.People(), 1) {
		if err != nil {
			return events, fmt.Errorf("%v: %w", store.People(), err)
		}
		events = append(events, entry.Value)
	}
	return events, nil
}

// banEventPrefix begins the events in which package people records a ban. Carried.Bans counts their users already.
const banEventPrefix = `{"kind":"banned"`

// carryPeople appends the events that the store does not have, and counts those that are not bans. No two events have the same
// bytes. Each follows the events that it refers to, so appending them in order also merges journals that have diverged.
func carryPeople(ctx context.Context, st store.Store, events [][]byte) (count int, _ error) {
	existing, err := readPeopleEvents(ctx, st)
	if err != nil {
		return 0, err
	}
	known := make(map[string]bool, len(existing))
	for _, event := range existing {
		known[string(event)] = true
	}
	version := uint64(len(existing))
	for _, event := range events {
		if known[string(event)] {
			continue
		}
		version++
		owner := store.Owner{Address: "restore", Incarnation: rand.Uint64(), SettingsVersion: 1}
		if err := commit(ctx, st, store.People(), store.Head{Version: version, Owner: owner}, []store.Row{{Value: event}}); err != nil {
			return 0, err
		}
		if !bytes.HasPrefix(event, []byte(banEventPrefix)) {
			count++
		}
	}
	return count, nil
}

// carryAttachments copies the rules, links and logo that the new board's settings name. A reset copies only the settings themselves.
func carryAttachments(ctx context.Context, old, next store.Store, log *slog.Logger) error {
	settings, err := newestSettings(ctx, next)
	if err != nil {
		return err
	}
	for _, kind := range board.Attachments {
		for _, id := range settings.AttachmentIDs(kind) {
			if _, err := store.ReadBlob(ctx, next, id); err == nil {
				continue
			}
			blob, err := store.ReadBlob(ctx, old, id)
			if err != nil {
				log.Warn("cannot read a setting of the replaced board: set it again", "setting", kind, "error", err)
			} else if _, err := store.PutBlob(ctx, next, blob); err != nil {
				return err
			}
		}
	}
	return nil
}

// carrySignIn keeps the sign-in mode of the replaced board, unless that would open the restored one to everybody.
// It returns the mode if that changed anything.
func carrySignIn(ctx context.Context, st store.Store, mode string) (kept string, err error) {
	if mode == "" || mode == "open" {
		return "", nil
	}
	r, err := newestSettings(ctx, st)
	if err != nil || r.Version == 0 || r.SignIn == mode {
		return "", err
	}
	r.Version, r.SignIn, r.Why = r.Version+1, mode, "kept the sign-in mode of the replaced board"
	return mode, commitSettings(ctx, st, r)
}
