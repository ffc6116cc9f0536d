package replica

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/bucket"
)

func (w *world) boardIDs() (ids []string) {
	w.t.Helper()
	boards, err := List(w.t.Context(), w, Patience{})
	w.must(err)
	for _, b := range boards {
		ids = append(ids, b.ID)
	}
	slices.Sort(ids)
	return ids
}

// wantOthers lets the server check the bucket, and compares the boards of which it warns.
func (s *server) wantOthers(want ...string) {
	s.t.Helper()
	s.must(s.roundAfter(checkValidFor))
	var got []string
	for _, b := range s.sender.Status().Others {
		got = append(got, b.ID)
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the server warns of the boards %q, want %q", got, want)
	}
}

func (s *server) id() string { return s.sender.Status().Board }

func (s *server) cloneDisk() string {
	_, release, err := s.store.FilesForBackup(s.t.Context())
	s.must(err)
	clone := s.newDir()
	s.must(errors.Join(os.CopyFS(clone, os.DirFS(s.dir+".checkpoint/board")), release()))
	return clone
}

func (w *world) deleteBoard(id string) error {
	return Delete(w.t.Context(), w, DeleteOptions{Board: id, Confirm: func(Board, int) error { return nil }})
}

// An operator runs a trial restore twice, with the old flags. That must leave no trace.
func TestRehearsalSendsNothing(t *testing.T) {
	w := newWorld(t)
	live := w.start(w.newDir())
	live.copied()
	dir := backup.DataDir{Dir: t.TempDir()}
	for range 2 {
		objects := len(w.objects)
		spare := w.restoreInto(dir).restart()
		spare.wantOthers()
		if status := spare.sender.Status(); !status.HeldUnchanged || status.Behind != 0 || status.Board != live.id() {
			t.Errorf("the spare server has the status %+v", status)
		}
		w.must(spare.sender.LastRound(t.Context()))
		spare.commit() // as with --backup-to none
		w.must(spare.store.Close())
		if len(w.objects) != objects {
			t.Errorf("the bucket has %d objects, want %d", len(w.objects), objects)
		}
		live = live.restart()
		live.copied()
		live.wantOthers()
	}
	w.wantRestored(RestoreOptions{}, 3, 3)
}

// A forgotten trial restore never takes over.
// A real board keeps erased names in the bucket while it waits, so it warns.
func TestALongWaitWarnsAndSendsNothing(t *testing.T) {
	w := newWorld(t)
	w.start(w.newDir()).copied()
	before, s := w.namesWith(""), w.takeOver()
	for _, wait := range []time.Duration{time.Hour, unchangedWarnAfter, 30 * day} {
		s = s.restart()
		w.must(s.roundAfter(wait))
		if got := s.sender.Status(); got.NeedsChange != (wait > time.Hour) || !slices.Equal(w.namesWith(""), before) {
			t.Errorf("after %v: got %+v and the objects %q", wait, got, w.namesWith(""))
		}
	}
	s.copied()
	if got := s.sender.Status(); got.NeedsChange || got.Sent == 0 {
		t.Errorf("after a change: got %+v", got)
	}
}

// tornListing leaves the files out of its first listing, as can happen while another server sends a base.
type tornListing struct {
	*world
	hasListed bool
}

func (b *tornListing) List(ctx context.Context, prefix string) ([]bucket.Object, error) {
	objects, err := b.world.List(ctx, prefix)
	if !b.hasListed {
		objects = slices.DeleteFunc(objects, func(o bucket.Object) bool { return strings.HasSuffix(o.Name, kindFile) })
	}
	b.hasListed = true
	return objects, err
}

func TestRehearsalOutlastsATornListing(t *testing.T) {
	w := newWorld(t)
	w.start(w.newDir()).copied()
	spare := w.takeOver()
	spare.sender.config.Bucket = &tornListing{world: w}
	w.must(spare.roundAfter(time.Second))
	if got := spare.sender.Status(); !got.HeldUnchanged || got.Sent != 0 {
		t.Errorf("got %+v, want a server that waits", got)
	}
}

// A restored board must not wait if that would leave it without a copy.
func TestRestoredBoardSendsWhenItMust(t *testing.T) {
	for name, cause := range map[string]func(*server) *server{
		"a change":                    func(s *server) *server { s.commit(); return s },
		"a change before a crash":     func(s *server) *server { s.commit(); return s.restart() },
		"the bucket loses the source": func(s *server) *server { clear(s.objects); return s },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.start(w.newDir()).copied()
			s := w.takeOver()
			s.wantOthers()
			s = cause(s)
			s.wantOthers()
			if status := s.sender.Status(); status.HeldUnchanged || status.Sent == 0 || status.Behind != 0 {
				t.Errorf("the status is %+v", status)
			}
			w.wantRestored(RestoreOptions{}, 1, 2)
		})
	}
}

func TestRestoreOverTheLiveBoardIsSentAtOnce(t *testing.T) {
	w := newWorld(t)
	dir := backup.DataDir{Dir: t.TempDir()}
	s := w.start(dir.Board())
	s.copied()
	firstID := s.id()
	w.must(s.store.Close())
	s = w.restoreInto(dir)
	s.wantOthers()
	if s.sender.Status().Sent == 0 {
		t.Error("the node has sent nothing")
	}
	w.wantRestored(RestoreOptions{Board: firstID}, 1, 1)
	if _, ok := errors.AsType[*ChoiceError](w.deleteBoard(firstID)); !ok {
		t.Error("an earlier ID has deleted the board")
	}
}

func TestEmptyServerLeavesTheCopyAlone(t *testing.T) {
	w := newWorld(t)
	w.start(w.newDir()).copied()
	empty := w.start(w.newDir())
	if err := empty.roundAfter(30 * day); !errors.Is(err, ErrEmptyBoard) {
		t.Errorf("the empty server got %v", err)
	}
	w.wantRestored(RestoreOptions{}, 1, 1)
	empty.copied() // somebody plays there, so the choice is unclear
	_, err := w.restore(RestoreOptions{})
	if choice, ok := errors.AsType[*ChoiceError](err); !ok || len(choice.Boards) != 2 || choice.Boards[0].Summary.Title != "Party" {
		t.Errorf("got %v, want a choice of two boards with their titles", err)
	}
}

// The old server comes back after a restore. Both are backed up, and both warn, until one board is deleted.
func TestTwoServersContinueOneBoard(t *testing.T) {
	w := newWorld(t)
	old := w.start(w.newDir())
	old.copied()
	oldID := old.id()
	w.now = w.now.Add(-day) // the next server's clock is behind
	next := w.takeOver()
	next.copied()
	next.copied()
	next.wantOthers()
	w.wantRestored(RestoreOptions{Board: oldID}, 3, 3)

	old = old.restart()
	old.copied()
	old.wantOthers(next.id())
	next.wantOthers(oldID)
	w.wantRestored(RestoreOptions{Board: oldID}, 2, 2)
	w.wantRestored(RestoreOptions{Board: next.id()}, 3, 3)

	w.must(w.deleteBoard(oldID))
	next.wantOthers()
	w.wantRestored(RestoreOptions{}, 3, 3)
}

// The original keeps its ID, even if it is idle while somebody paints on the clone, and when both restart.
func TestClonesOfOneDiskKeepTheirIDsAndCopies(t *testing.T) {
	w := newWorld(t)
	a := w.start(w.newDir())
	a.copied()
	idOfA := a.id()
	b := w.start(a.cloneDisk())
	b.copied()
	w.must(a.roundAfter(checkValidFor))
	b.wantOthers(idOfA)
	ids := w.boardIDs()
	for range 3 {
		a, b = a.restart(), b.restart()
		a.commit()
		w.must(errors.Join(b.roundAfter(8*day), a.roundAfter(time.Second)))
	}
	if got := w.boardIDs(); !slices.Equal(got, ids) || a.id() != idOfA {
		t.Errorf("the IDs are %q and were %q. The original has %s and had %s", got, ids, a.id(), idOfA)
	}
	w.wantRestored(RestoreOptions{Board: idOfA}, 4, 4)
	w.wantRestored(RestoreOptions{Board: filepath.Base(b.sender.active.id)}, 2, 2) // as release 0.4.0 named boards
	w.must(w.deleteBoard(idOfA))
	w.wantRestored(RestoreOptions{}, 2, 2)
}

func TestInterruptedDeletionCanBeRepeated(t *testing.T) {
	w := newWorld(t)
	wrong := w.start(w.newDir())
	wrong.copied()
	wrong = wrong.restart()
	wrong.copied()
	wrong.copied()
	objects := len(w.objects)
	right := w.start(w.newDir())
	right.copied()
	objects = len(w.objects) - objects
	for call := 1; len(w.objects) > objects; call++ {
		w.failFrom = w.calls + call
		if err := w.deleteBoard(wrong.id()); err != nil && !errors.Is(err, errDown) {
			t.Fatal(err)
		}
		w.failFrom = 0
		w.wantRestored(RestoreOptions{Board: right.id()}, 1, 1)
	}
}

// A spare server is thrown away in the middle of its first upload. Its files have names, and no board lists them.
func TestAbandonedUploadExpires(t *testing.T) {
	w := newWorld(t)
	live := w.start(w.newDir())
	live.copied()
	spare := w.takeOver()
	spare.copied()
	ofSpare := func(name string) bool { return strings.HasPrefix(name, spare.id()) }
	maps.DeleteFunc(w.objects, func(name string, _ []byte) bool { return ofSpare(name) && !strings.HasSuffix(name, kindFile) })
	for _, wantLeft := range []bool{true, false} {
		w.must(live.roundAfter(6 * day))
		if left := slices.ContainsFunc(slices.Collect(maps.Keys(w.objects)), ofSpare); left != wantLeft {
			t.Errorf("files of the spare server are left: %t, want %t", left, wantLeft)
		}
	}
	w.wantRestored(RestoreOptions{}, 1, 1)
}

// An archive is older than the backup. On a spare server it must not hide the newer copies; over the board, it replaces them.
func TestRestoredArchiveReplacesOnlyItsOwnBoard(t *testing.T) {
	w := newWorld(t)
	dir := backup.DataDir{Dir: t.TempDir()}
	live := w.start(dir.Board())
	live.copied()
	var archive bytes.Buffer
	w.must(backup.Source{Store: live.store}.Write(t.Context(), &archive))
	live.copied()
	w.must(live.store.Close())
	restoreArchive := func(dir backup.DataDir) *server {
		w.replace(dir, backup.Archive(bytes.NewReader(archive.Bytes())))
		return w.start(dir.Board())
	}
	spare := restoreArchive(backup.DataDir{Dir: t.TempDir()})
	spare.wantOthers(live.id())
	w.wantRestored(RestoreOptions{Board: live.id()}, 2, 2)
	w.must(w.deleteBoard(spare.id()))
	restoreArchive(dir).wantOthers()
	w.wantRestored(RestoreOptions{}, 1, 1)
}
