package backup

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/testkit/testfile"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// writeRow writes a user's row as a shard does.
func writeRow(t testing.TB, st store.Store, user string, row store.UserRow) {
	t.Helper()
	shard := store.Shard(board.UserID(user).Shard())
	head, err := st.Head(t.Context(), shard)
	if err != nil {
		t.Fatal(err)
	}
	state := (&store.ShardState{LastAtMs: 9}).AppendTo(nil)
	next := store.Head{Version: head.Version + 1, Owner: store.Owner{SettingsVersion: 1}, State: state}
	if err := commit(t.Context(), st, shard, next, []store.Row{{Key: user, Value: row.AppendTo(nil)}}); err != nil {
		t.Fatal(err)
	}
}

func readRow(t testing.TB, st store.Store, user string) store.UserRow {
	t.Helper()
	row, err := store.ReadUserRow(t.Context(), st, board.UserID(user))
	if err != nil {
		t.Fatal(err)
	}
	return row
}

// banned and unbanned return a ban and an unban made at atMs.
func banned(atMs int64) store.Ban {
	return store.Ban{BannedUntilMs: board.BannedForever, BanNote: &store.BanNote{By: "op", Why: "spam", Reason: "be kind", AtMs: atMs}}
}

func unbanned(atMs int64) store.Ban {
	return store.Ban{BanNote: &store.BanNote{By: "op", Why: "mistake", AtMs: atMs}}
}

func nothingElse(context.Context, store.Store, store.Store, *Carried, *slog.Logger) error { return nil }

func writeEvents(t testing.TB, st store.Store, events ...string) {
	t.Helper()
	for _, event := range events {
		head, err := st.Head(t.Context(), store.People())
		if err != nil {
			t.Fatal(err)
		}
		if err := commit(t.Context(), st, store.People(), store.Head{Version: head.Version + 1}, []store.Row{{Value: []byte(event)}}); err != nil {
			t.Fatal(err)
		}
	}
}

func readEvents(t testing.TB, st store.Store) string {
	t.Helper()
	events, err := readPeopleEvents(t.Context(), st)
	if err != nil {
		t.Fatal(err)
	}
	return string(bytes.Join(events, []byte(" ")))
}

// restoreOver restores an archive of one board over another one, and opens the result.
func restoreOver(t *testing.T, archived, current func(st *pebble.Store), log *slog.Logger, damage func(DataDir)) (*pebble.Store, Replacement) {
	t.Helper()
	st := newBoard(t, filepath.Join(t.TempDir(), "board"))
	archived(st)
	var archive bytes.Buffer
	if err := (Source{Store: st, Version: "test"}).Write(t.Context(), &archive); err != nil {
		t.Fatal(err)
	}
	mustClose(t, st)
	dataDir := DataDir{t.TempDir()}
	st = newBoard(t, dataDir.Board())
	current(st)
	mustClose(t, st)
	damage(dataDir)
	if _, err := dataDir.Restore(t.Context(), Archive(&archive), Audit{"op", "restored"}, discardLog, nil); err != nil {
		t.Fatal(err)
	}
	result, err := dataDir.FinishRestoreOrReset(nothingElse, log)
	if err != nil || result.Replaced == "" {
		t.Fatalf("got %+v, %v, want a replaced board", result, err)
	}
	return mustOpen(t, dataDir.Board()), result
}

// TestRestoreKeepsTheNewestBans: bans and unbans made since the backup survive a restore.
func TestRestoreKeepsTheNewestBans(t *testing.T) {
	type pair struct{ archived, current, want store.Ban }
	noNote := store.Ban{BannedUntilMs: board.BannedForever}
	users := map[string]pair{
		"banned since":          {store.Ban{}, banned(5), banned(5)},
		"banned again since":    {unbanned(3), banned(5), banned(5)},
		"unbanned since":        {banned(3), unbanned(5), unbanned(5)},
		"banned in the archive": {banned(5), store.Ban{}, banned(5)},
		"archive is newer":      {banned(5), unbanned(3), banned(5)},
		"unban is in archive":   {unbanned(5), banned(3), unbanned(5)},
		"ban without a note":    {store.Ban{}, noNote, noNote},
		"unban beats no note":   {unbanned(5), noNote, unbanned(5)},
		"never":                 {store.Ban{}, store.Ban{}, store.Ban{}},
	}
	many := func(st store.Store) { // some shards get several commits
		for i := range 6000 {
			if user := fmt.Sprintf("user %d", i); board.UserID(user).Shard() == 7 {
				writeRow(t, st, user, store.UserRow{Ban: banned(5)})
			}
		}
	}
	st, result := restoreOver(t, func(st *pebble.Store) {
		for user, p := range users {
			writeRow(t, st, user, store.UserRow{Turn: 7, Nonce: 8, Ban: p.archived})
		}
		if _, err := store.Bans(t.Context(), st); err != nil { // completes the archive's index
			t.Fatal(err)
		}
	}, func(st *pebble.Store) {
		for user, p := range users {
			writeRow(t, st, user, store.UserRow{Turn: 99, Ban: p.current})
		}
		many(st)
	}, discardLog, func(DataDir) {})
	defer mustClose(t, st)
	for user, p := range users {
		row := readRow(t, st, user)
		if row.Turn != 7 || row.Nonce != 8 || !reflect.DeepEqual(row.Ban, p.want) {
			t.Errorf("%s: %+v with %+v, want %+v", user, row, row.BanNote, p.want)
		}
	}
	if bans, err := store.Bans(t.Context(), st); err != nil || !bans["banned since"].Exists() {
		t.Errorf("the list lacks a ban that was carried over (%v)", err)
	}
	crowd := 0
	for row, err := range st.Rows(t.Context(), store.Shard(7), "") {
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(row.Key, "user ") && readRow(t, st, row.Key).BannedUntilMs == board.BannedForever {
			crowd++
		}
	}
	if crowd <= bansPerCommit || result.Bans != crowd+4 {
		t.Errorf("got %d bans in one shard and %d in all, want over %d and 4 more", crowd, result.Bans, bansPerCommit)
	}
}

// TestRestoreKeepsTheNewerInvites: a revoked link stays revoked, and links that were made since the backup work.
func TestRestoreKeepsTheNewerInvites(t *testing.T) {
	for name, c := range map[string]struct{ archived, current, want string }{
		"more since the backup": {"made used", "made used revoked made2", "made used revoked made2"},
		"a newer archive":       {"made used revoked", "made used", "made used revoked"},
		"none in the archive":   {"", "made revoked", "made revoked"},
		"none on the board":     {"made revoked", "", "made revoked"},
		"diverged boards":       {"made used", "made revoked made2", "made used revoked made2"},
	} {
		st, result := restoreOver(t, func(st *pebble.Store) { writeEvents(t, st, strings.Fields(c.archived)...) },
			func(st *pebble.Store) { writeEvents(t, st, strings.Fields(c.current)...) }, discardLog, func(DataDir) {})
		if got := readEvents(t, st); got != c.want || result.People != len(strings.Fields(c.want))-len(strings.Fields(c.archived)) {
			t.Errorf("%s: got %q, want %q; %d are reported", name, got, c.want, result.People)
		}
		mustClose(t, st)
	}
}

// TestRestoreOverADamagedBoard: the damage may be the reason for the restore, so it continues and logs what is missing.
func TestRestoreOverADamagedBoard(t *testing.T) {
	var log bytes.Buffer
	st, _ := restoreOver(t, func(st *pebble.Store) { writeRow(t, st, "eve", store.UserRow{Ban: banned(3)}) }, func(*pebble.Store) {},
		slog.New(slog.NewTextHandler(&log, nil)), func(d DataDir) {
			testfile.Write(t, filepath.Join(d.Board(), "FORMAT"), "no format")
		})
	defer mustClose(t, st)
	if row := readRow(t, st, "eve"); row.BannedUntilMs != board.BannedForever {
		t.Errorf("got row %+v, want the archived ban", row)
	}
	if !strings.Contains(log.String(), "ban list") {
		t.Errorf("the log does not mention the ban list: %s", log.String())
	}
}

// TestInterruptedCarryOver: a node that is killed while it copies bans and names finishes at the next start, without
// duplicates.
func TestInterruptedCarryOver(t *testing.T) {
	dataDir := DataDir{t.TempDir()}
	st := newBoard(t, dataDir.Board())
	writeRow(t, st, "eve", store.UserRow{Ban: banned(5)})
	writeEvents(t, st, "made", "used", "revoked")
	if err := dataDir.Reset(t.Context(), board.SettingsRecord{Settings: board.DefaultSettings()}, Audit{"op", "again"}, discardLog); err != nil {
		t.Fatal(err)
	}
	writeRow(t, st, "late", store.UserRow{Turn: 3, Ban: banned(6)}) // the node keeps running until it has drained
	mustClose(t, st)
	next := mustOpen(t, dataDir.restored())
	writeEvents(t, next, "made", "used") // copied before the crash
	mustClose(t, next)
	for range 2 {
		if _, err := dataDir.carryOver(t.Context(), nothingElse, discardLog); err != nil {
			t.Fatal(err)
		}
	}
	if result, err := dataDir.FinishRestoreOrReset(nothingElse, discardLog); err != nil || result.Replaced == "" {
		t.Fatalf("got %+v, %v, want a replaced board", result, err)
	}
	st = mustOpen(t, dataDir.Board())
	defer mustClose(t, st)
	if events := readEvents(t, st); events != "made used revoked" {
		t.Errorf("got events %q, want each of the three once", events)
	}
	for _, user := range []string{"eve", "late"} {
		if row := readRow(t, st, user); row.Turn != 0 || row.BannedUntilMs != board.BannedForever {
			t.Errorf("%s: got %+v, want a ban and no turn", user, row)
		}
	}
	if n := checkJournal(t, st); n != 0 {
		t.Errorf("got %d commits, want an empty board", n)
	}
	if entries := dataDir.names(t); len(entries) != 2 || !slices.Contains(entries, "board") {
		t.Errorf("got folders %v, want the new board and the replaced one", entries)
	}
}

func TestRestoreNeverOpensAClosedBoard(t *testing.T) {
	withSignIn := func(mode string) func(*pebble.Store) {
		return func(st *pebble.Store) {
			before, err := newestSettings(t.Context(), st)
			if err != nil {
				t.Fatal(err)
			}
			r := board.SettingsRecord{Settings: board.DefaultSettings()}
			r.Version, r.SignIn = before.Version+1, mode
			if err := commitSettings(t.Context(), st, r); err != nil {
				t.Fatal(err)
			}
		}
	}
	for archived, current := range map[string]string{"open": "invite", "invite": "open"} {
		st, _ := restoreOver(t, withSignIn(archived), withSignIn(current), discardLog, func(DataDir) {})
		if r, err := newestSettings(t.Context(), st); err != nil || r.SignIn != "invite" {
			t.Errorf("%s restored over %s: got %q, %v, want invite", archived, current, r.SignIn, err)
		}
		mustClose(t, st)
	}
}
