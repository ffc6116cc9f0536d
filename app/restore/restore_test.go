package restore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
	"github.com/placed-board/placed/test/kit/testfile"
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

var quiet = slog.New(slog.DiscardHandler)

// change is something that happens to a stopped board.
type change func(st *pebble.Store)

func nothing(*pebble.Store) {}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newDataDir returns a data directory with a new board, after a change.
func newDataDir(t *testing.T, c change) backup.DataDir {
	t.Helper()
	dir := backup.DataDir{Dir: t.TempDir()}
	must(t, backup.WithBoard(dir.Board(), quiet, func(st *pebble.Store) error {
		must(t, st.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 77, Shards: board.UserShards, CreatedAtMs: 1}))
		must(t, commitSettings(t.Context(), st, board.SettingsRecord{Settings: board.DefaultSettings(), AtMs: 1}))
		c(st)
		return nil
	}))
	return dir
}

// archiveOf returns the backup of a new board, after a change.
func archiveOf(t *testing.T, c change) backup.Unpacker {
	var archive bytes.Buffer
	newDataDir(t, func(st *pebble.Store) {
		c(st)
		must(t, backup.Source{Store: st, Version: "test"}.Write(t.Context(), &archive))
	})
	return backup.Archive(&archive)
}

// restored runs a restore, and opens the result.
func restored(t *testing.T, req Request) (*pebble.Store, Result) {
	t.Helper()
	req.By, req.Log = "op", quiet
	result, err := IntoDataDir(t.Context(), req)
	must(t, err)
	return opened(t, req.Dir), result
}

func opened(t *testing.T, dir backup.DataDir) *pebble.Store {
	t.Helper()
	st, err := backup.OpenBoard(dir.Board(), quiet)
	must(t, err)
	t.Cleanup(func() { _ = st.Close() })
	return st
}

// restoreOver restores an archive of one board over another one.
func restoreOver(t *testing.T, archived, current change) (*pebble.Store, Result) {
	t.Helper()
	return restored(t, Request{Dir: newDataDir(t, current), From: archiveOf(t, archived)})
}

func banning(t *testing.T, user string) change {
	return func(st *pebble.Store) { writeRow(t, st, user, store.UserRow{Ban: banned(5)}) }
}

func wantBanned(t *testing.T, st store.Store, want map[string]bool) {
	t.Helper()
	for user, isBanned := range want {
		if got := readRow(t, st, user).BannedUntilMs != 0; got != isBanned {
			t.Errorf("%s is banned: %t, want %t", user, got, isBanned)
		}
	}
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
	})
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
	if crowd <= bansPerCommit || result.Counts[Bans] != crowd+4 {
		t.Errorf("got %d bans in one shard and %d in all, want over %d and 4 more", crowd, result.Counts[Bans], bansPerCommit)
	}
}

func TestRestoreLeavesANote(t *testing.T) {
	st, _ := restored(t, Request{Dir: backup.DataDir{Dir: t.TempDir()}, From: archiveOf(t, nothing), Why: "a drill"})
	history, err := store.ReadSettings(t.Context(), st, 1)
	must(t, err)
	if len(history) != 2 || history[1].By != "op" || history[1].Why != "restored: a drill" {
		t.Fatalf("got %+v, want a second version that records the restore", history)
	}
	if LastRestoredAtMs(history) != history[1].AtMs || LastRestoredAtMs(history[:1]) != 0 {
		t.Errorf("got the times %d and %d, want that of the note and 0",
			LastRestoredAtMs(history), LastRestoredAtMs(history[:1]))
	}
}

func TestRestoreReadsAllNewerBoardsUnlessItIsExact(t *testing.T) {
	for _, exact := range []bool{false, true} {
		st, result := restored(t, Request{
			Dir: newDataDir(t, banning(t, "replaced")), From: archiveOf(t, banning(t, "backup")),
			NewestCopy: archiveOf(t, banning(t, "copy")), Exact: exact,
		})
		wantBanned(t, st, map[string]bool{"backup": true, "replaced": !exact, "copy": !exact})
		if got := fmt.Sprint(result.Kept(), result.Lost, result.Notes); !exact && got != "[bans and unbans: 2] [] []" {
			t.Errorf("got the report %s", got)
		}
		if _, err := os.Stat(filepath.Join(filepath.Dir(result.Replaced), "board", "newer")); err == nil {
			t.Error("the newer copy is still on the disk")
		}
	}
}

// The damage may be the reason for the restore. So it goes on, and says what is missing.
func TestRestoreOverADamagedBoard(t *testing.T) {
	damagedEvent := func(st *pebble.Store) {
		banning(t, "bob")(st)
		_, err := store.Append(t.Context(), st, store.People(), 1, []byte("no event"))
		must(t, err)
	}
	st, result := restoreOver(t, banning(t, "eve"), damagedEvent)
	wantBanned(t, st, map[string]bool{"eve": true, "bob": true})
	if len(result.Lost) != 1 || !strings.Contains(result.Lost[0], "cannot read all names, roles and moderation of the replaced board") {
		t.Errorf("got %q, want the damaged journal", result.Lost)
	}

	dir := newDataDir(t, nothing)
	testfile.Write(t, filepath.Join(dir.Board(), "FORMAT"), "no format")
	st, result = restored(t, Request{Dir: dir, From: archiveOf(t, banning(t, "eve"))})
	wantBanned(t, st, map[string]bool{"eve": true})
	if len(result.Lost) != 1 || !strings.Contains(result.Lost[0], "cannot read the replaced board") {
		t.Errorf("got %q, want the damaged board", result.Lost)
	}
}

// corruptMeta is a board whose metadata is unreadable.
type corruptMeta struct{ store.Store }

func (corruptMeta) Meta(context.Context) (store.Meta, error) { return store.Meta{}, store.ErrCorrupt }

// Such a board counts as a different board, so its curtain is not kept. The operator must hear of that.
func TestRestoreWarnsIfItCannotIdentifyTheReplacedBoard(t *testing.T) {
	replaced := opened(t, newDataDir(t, func(st *pebble.Store) { addVersions(t, st, turnOn[Curtain]) }))
	keepFrom := func(from store.Store) (hasCurtain bool, lost []string) {
		target := opened(t, newDataDir(t, nothing))
		var report Report
		must(t, keepProtections(t.Context(), target, []newerBoard{{Store: from, isReplaced: true}}, &report, quiet))
		settings, err := newestSettings(t.Context(), target)
		must(t, err)
		return settings.Curtain, report.Lost
	}
	if hasCurtain, lost := keepFrom(replaced); !hasCurtain || len(lost) > 0 {
		t.Errorf("from a healthy board: got the curtain %v and the losses %q, want the curtain and no loss", hasCurtain, lost)
	}
	_, lost := keepFrom(corruptMeta{replaced})
	if len(lost) != 1 || !strings.Contains(lost[0], "cannot tell whether the backup belongs to the replaced board") {
		t.Errorf("got the losses %q, want one about the replaced board", lost)
	}
}

// A bucket that does not answer may still have an erasure. Only a replaced board is reason enough to go on.
func TestRestoreWhileANewerCopyCannotBeRead(t *testing.T) {
	unreachable := func(string, func(*backup.Manifest) error) (backup.Manifest, error) {
		return backup.Manifest{}, errors.New("no answer")
	}
	empty := backup.DataDir{Dir: t.TempDir()}
	_, err := IntoDataDir(t.Context(), Request{Dir: empty, From: archiveOf(t, nothing), NewestCopy: unreachable, Log: quiet})
	if left, _ := os.ReadDir(empty.Dir); !errors.Is(err, ErrNewestCopyUnreadable) || len(left) > 0 {
		t.Errorf("got %v and the files %v, want ErrNewestCopyUnreadable and none", err, left)
	}

	st, result := restored(t, Request{Dir: newDataDir(t, banning(t, "eve")), From: archiveOf(t, nothing), NewestCopy: unreachable})
	wantBanned(t, st, map[string]bool{"eve": true})
	if len(result.Lost) != 1 || !strings.Contains(result.Lost[0], "no answer") {
		t.Errorf("got %q, want the bucket's error", result.Lost)
	}
}

// The disk was set back, so the replaced board is newer than the backup, but older than the newest copy.
func TestAnOutdatedBoardDoesNotOverrideTheNewestCopy(t *testing.T) {
	until := func(modes ...string) change {
		return func(st *pebble.Store) {
			for _, mode := range modes {
				r, _ := newestSettings(t.Context(), st)
				r.Version, r.SignIn = r.Version+1, mode
				must(t, commitSettings(t.Context(), st, r))
			}
		}
	}
	st, _ := restored(t, Request{
		From: archiveOf(t, nothing), Dir: newDataDir(t, until("accounts")), NewestCopy: archiveOf(t, until("accounts", "invite")),
	})
	if r, err := newestSettings(t.Context(), st); err != nil || r.SignIn != "invite" {
		t.Errorf("got the mode %q, %v; want the newest copy's", r.SignIn, err)
	}
}

// The restore first completes the reset, so the damaged board is no longer the one that it replaces.
func TestRestoreReportsTheLossesOfAnInterruptedReset(t *testing.T) {
	for isDamaged, want := range map[bool]int{false: 0, true: 1} {
		dir := newDataDir(t, banning(t, "eve"))
		must(t, PrepareReset(t.Context(), dir, board.DefaultSettings(), "op", "", quiet))
		if isDamaged {
			testfile.Write(t, filepath.Join(dir.Board(), "FORMAT"), "no format")
		}
		_, result := restored(t, Request{Dir: dir, From: archiveOf(t, nothing)})
		if len(result.Lost) != want {
			t.Errorf("damaged %t: got the losses %q, want %d", isDamaged, result.Lost, want)
		}
	}
}

// The node is killed after it has completed the new board, but before that is in place.
func TestInterruptedReset(t *testing.T) {
	dir := newDataDir(t, banning(t, "eve"))
	must(t, PrepareReset(t.Context(), dir, board.DefaultSettings(), "op", "again", quiet))
	must(t, backup.WithBoard(dir.Board(), quiet, func(st *pebble.Store) error { // the node keeps running until it has drained
		writeRow(t, st, "late", store.UserRow{Turn: 3, Ban: banned(6)})
		return nil
	}))
	killed := errors.New("killed")
	_, err := dir.Finish(t.Context(), quiet, func(draft string) error {
		var newer newerBoards
		newer.addReplacedDir(t.Context(), dir, &Report{}, quiet)
		return errors.Join(killed, newer.completeTargetIn(t.Context(), draft, &Report{}, quiet), newer.close())
	})
	if !errors.Is(err, killed) {
		t.Fatal(err)
	}
	if result, err := Finish(t.Context(), dir, quiet); err != nil || result.Replaced == "" || len(result.Kept()) > 0 {
		t.Fatalf("got %+v, %v; want a replaced board, and nothing that is kept twice", result, err)
	}
	st := opened(t, dir)
	wantBanned(t, st, map[string]bool{"eve": true, "late": true})
	if turn := readRow(t, st, "late").Turn; turn != 0 {
		t.Errorf("got the turn %d, want none", turn)
	}
}
