package backup

import (
	"context"
	"encoding/json"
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
	Bans    int    // users with a newer ban or unban
	People  int    // events and claims about names, roles and invites
	SignIn  string // the sign-in mode, if it differs from the new board's own
	Private bool   // the new board is private only because the replaced one was

	OldestRelease string // that can open the new board, if an older one could open the replaced board; otherwise ""

	Removals, Rollbacks int
	Undos               int // of jobs, removals and moderators
	Groups, Reports     int // decisions of the staff
	Corrections         int // of finished events
	LostJobs            int // newer jobs that were not copied, such as clears and stamps
}

// CarryRest copies what this package cannot read, adds that to c, and carries out the moderation that the new board has got.
// It can be interrupted and called again. Package app has it.
type CarryRest func(ctx context.Context, from, to store.Store, c *Carried, log *slog.Logger) error

// carryOver copies the newer names and moderation of the board that is about to be replaced. Otherwise a restore would
// bring back every troll who was removed since the backup. It can be interrupted and called again. Unreadable parts
// of the old board are logged and skipped, since damage may be the reason for the restore.
func (d DataDir) carryOver(ctx context.Context, carryRest CarryRest, log *slog.Logger) (c Carried, err error) {
	unreadable := func(err error) {
		log.Warn("cannot read all moderation and invites of the replaced board, so newer ones may be lost: check placed ctl ban list", "error", err)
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
	if history, err := old.History(ctx); err != nil {
		unreadable(err)
	} else if err := next.Inherit(ctx, history); err != nil {
		return c, err
	}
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
	} else if c.Private, err = carryPrivate(ctx, next, settings.Private); err != nil {
		return c, err
	}
	if err := carryAttachments(ctx, old, next, log); err != nil {
		return c, err
	}
	meta, err := next.Meta(ctx)
	if err != nil {
		return c, err
	}
	events, err := readPeopleEvents(ctx, old)
	if err != nil {
		unreadable(err)
	}
	if err := c.carryPeople(ctx, next, meta.CreatedAtMs, events); err != nil {
		return c, err
	}
	jobs, err := readJobsToCarry(ctx, old, meta.CreatedAtMs)
	if err != nil {
		unreadable(err)
	}
	if err := c.carryJobs(ctx, next, jobs); err != nil {
		return c, err
	}
	err = carryRest(ctx, old, next, &c, log)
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
		if err := commitToShard(ctx, st, shard, batch...); err != nil {
			return 0, err
		}
	}
	return len(rows), nil
}

// commitToShard writes rows, and keeps the shard's outbox.
func commitToShard(ctx context.Context, st store.Store, shard store.Partition, rows ...store.Row) error {
	head, err := st.Head(ctx, shard)
	if err != nil {
		return fmt.Errorf("%v: %w", shard, err)
	}
	if head.Version == 0 {
		head.State = (&store.ShardState{LastAtMs: time.Now().UnixMilli()}).AppendTo(nil)
	}
	owner := store.Owner{Address: "restore", Incarnation: rand.Uint64(), SettingsVersion: max(head.Owner.SettingsVersion, 1)}
	return commit(ctx, st, shard, store.Head{Version: head.Version + 1, Owner: owner, State: head.State}, rows)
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

// peopleEvent is what a restore reads of an event of package people.
type peopleEvent struct {
	Kind      string           `json:"kind"`
	ThroughMs int64            `json:"through_ms"` // it marks the bulk actions up to this time as finished
	Bulk      board.BulkAction `json:"bulk"`
	Report    board.Report     `json:"report"`
}

// carryPeople appends the events that the store does not have. No two events have the same bytes. Each follows the events
// that it refers to, so appending them in order also merges journals that have diverged.
//
// The new board lacks the jobs of newer removals and their undos. So these arrive as unfinished, and are carried out again
// (ADR 0025). Only those from before the board was created stay finished, which after a reset is all of them.
func (c *Carried) carryPeople(ctx context.Context, st store.Store, createdMs int64, events [][]byte) error {
	existing, err := readPeopleEvents(ctx, st)
	if err != nil {
		return err
	}
	known := make(map[string]bool, len(existing))
	for _, event := range existing {
		known[string(event)] = true
	}
	version, removals := uint64(len(existing)), map[string]bool{}
	for _, event := range events {
		if known[string(event)] {
			continue
		}
		var e peopleEvent
		_ = json.Unmarshal(event, &e) // package people reports damage
		if e.ThroughMs > createdMs {
			continue
		}
		version++
		owner := store.Owner{Address: "restore", Incarnation: rand.Uint64(), SettingsVersion: 1}
		if err := commit(ctx, st, store.People(), store.Head{Version: version, Owner: owner}, []store.Row{{Value: event}}); err != nil {
			return err
		}
		c.count(&e, removals)
	}
	c.Removals = len(removals)
	return nil
}

// count counts a copied event. A removal may have several events, so count only adds its ID to removals.
func (c *Carried) count(e *peopleEvent, removals map[string]bool) {
	switch e.Kind {
	case "bulk":
		if e.Bulk.Kind == board.BulkRemoval {
			removals[e.Bulk.ID] = true
		} else {
			c.Undos++
		}
	case "settled":
		if e.Report.Job == "" && e.Report.State != board.ReportOpen { // the others follow from jobs
			c.Reports++
		}
	case "event_corrected":
		c.Corrections++
	case "banned", "bans_found": // Bans has their users
	case "reported", "bulk_finished", "upgraded": // nobody has decided anything
	default:
		c.People++
	}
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

// carryPrivate keeps a private board private. It reports whether that changed anything. The board's level comes with the events of people.
func carryPrivate(ctx context.Context, st store.Store, private bool) (kept bool, err error) {
	if !private {
		return false, nil
	}
	r, err := newestSettings(ctx, st)
	if err != nil || r.Version == 0 || r.Private {
		return false, err
	}
	r.Version, r.Private, r.Why = r.Version+1, true, "kept the board private"
	return true, commitSettings(ctx, st, r)
}
