package groups

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// fixedPeople is a registry of names that never changes.
type fixedPeople struct {
	erased   []board.UserID
	erasedMs int64 // 0 for just now
}

func (p fixedPeople) Erased() []board.UserID              { return p.erased }
func (fixedPeople) Removed(board.UserID, int64) bool      { return false }
func (fixedPeople) RemovedSince(board.UserID, int64) bool { return false }
func (fixedPeople) Reversed(string, int64) bool           { return false }
func (fixedPeople) Changes([]board.UserID) uint64         { return 0 }
func (fixedPeople) Revision() uint64                      { return 0 }

func (p fixedPeople) ErasedAtMs(board.UserID) int64 {
	return cmp.Or(p.erasedMs, time.Now().UnixMilli())
}

// openNode starts one of several nodes that share data. script may be nil.
func openNode(t *testing.T, data *mem.Data, people fixedPeople, script mem.Script) *Service {
	st := mem.NewShared(data)
	st.SetScript(script)
	s := Open(Config{Store: st, Erasures: people, Moderation: people, Log: slog.New(slog.DiscardHandler)})
	t.Cleanup(s.Close)
	return s
}

func mustFound(t *testing.T, s *Service) board.GroupID {
	t.Helper()
	id, err := s.Found(t.Context(), "ann", "Red")
	if err != nil {
		t.Fatal(err)
	}
	return id
}

// slowCommits lets the commits of two nodes overlap.
func slowCommits(c mem.Call) mem.Outcome {
	if c.Op == mem.OpCommit {
		return mem.Normal().After(time.Millisecond)
	}
	return mem.Normal()
}

func TestTwoEditorsAtOnceOnTwoNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data, settings := mem.NewData(), new(board.DefaultSettings())
		nodes := []*Service{openNode(t, data, fixedPeople{}, slowCommits), openNode(t, data, fixedPeople{}, slowCommits)}
		id, picture := mustFound(t, nodes[0]), &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{0xffffff}}
		if err := nodes[1].PutTemplate(t.Context(), id, "ann", "a", board.TemplateEdit{Picture: picture}, settings); err != nil {
			t.Fatal(err)
		}
		var errs [2]error
		var editors sync.WaitGroup
		for i, s := range nodes {
			editors.Go(func() {
				errs[i] = s.PutTemplate(t.Context(), id, "ann", "a", board.TemplateEdit{Version: 2, X: 1 + i}, settings)
			})
		}
		editors.Wait()
		for _, s := range nodes {
			g, _ := s.Group(t.Context(), id, 3)
			if winner := g.Templates[0].X - 1; g.Version != 3 || errs[winner] != nil || !errors.Is(errs[1-winner], board.ErrEditConflict) {
				t.Errorf("got %+v after %v, want one move and one conflict", g, errs)
			}
			if plain, _, err := s.Picture(t.Context(), id, g.Templates[0].Picture); !bytes.Equal(plain, picture.Encode()) {
				t.Errorf("the picture is %v, %v", plain, err)
			}
			if counted := read(s, func(st *state) int { return st.pictureBytes }); counted != pictureBytesMin {
				t.Errorf("one picture and a move count as %d bytes", counted)
			}
		}
	})
}

// A link that somebody opens on another node a moment later must not lead to "not found".
func TestAReadWaitsForOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := mem.NewData()
		writer, reader := openNode(t, data, fixedPeople{}, nil), openNode(t, data, fixedPeople{}, nil)
		synctest.Wait()
		id := mustFound(t, writer)
		if _, err := reader.Group(t.Context(), id, 0); err != nil {
			t.Fatal(err)
		}
		_ = writer.Rename(t.Context(), id, "ann", "Blue")
		if g, _ := reader.Group(t.Context(), id, 2); g.Name != "Blue" {
			t.Errorf("got %+v, want version 2", g)
		}
		if _, err := reader.Group(t.Context(), "aaaaaaaa", 0); !errors.Is(err, board.ErrNoGroup) {
			t.Errorf("an unknown group: %v", err)
		}
	})
}

func TestACrowdOfFollowersSharesCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const crowd = 1000
		data, lost := mem.NewData(), false
		s := openNode(t, data, fixedPeople{}, func(c mem.Call) mem.Outcome {
			if c.Op != mem.OpCommit {
				return mem.Normal()
			}
			if lost = !lost; lost { // the answer to each first attempt
				return mem.UnknownApplied()
			}
			return mem.Normal()
		})
		id := mustFound(t, s)
		var followers sync.WaitGroup
		for i := range crowd {
			followers.Go(func() {
				if err := s.Follow(t.Context(), board.UserID(fmt.Sprint(i)), id); err != nil {
					t.Error(err)
				}
			})
		}
		followers.Wait()
		g, _ := openNode(t, data, fixedPeople{}, nil).Summary(t.Context(), id)
		if commits := data.Head(store.Groups()).Version; g.Followers != crowd+1 || commits > 2+crowd/followsPerCommit {
			t.Errorf("another node finds %d followers in %d commits", g.Followers, commits)
		}
	})
}

// This also happens when a backup from before the erasure is restored.
func TestAStartingNodeFinishesErasures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := mem.NewData()
		id := mustFound(t, openNode(t, data, fixedPeople{}, nil))
		s := openNode(t, data, fixedPeople{erased: []board.UserID{"a stranger", "ann"}}, nil)
		synctest.Wait()
		if _, err := s.Group(t.Context(), id, 0); !errors.Is(err, board.ErrNoGroup) || data.Head(store.Groups()).Version != 2 {
			t.Errorf("got %v after %d events, want ann's group to go with one more", err, data.Head(store.Groups()).Version)
		}
		other, _ := s.Found(t.Context(), "bob", "Blue")
		_, err := s.Found(t.Context(), "ann", "Late")
		if followErr := s.Follow(t.Context(), "ann", other); !errors.Is(err, board.ErrNotAllowed) || !errors.Is(followErr, board.ErrNotAllowed) {
			t.Errorf("requests that were on their way during the erasure: got %v and %v", err, followErr)
		}
	})
}

func TestLoadingHoldsUpOnlyGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := mem.NewData()
		id := mustFound(t, openNode(t, data, fixedPeople{}, nil))
		s := openNode(t, data, fixedPeople{}, func(mem.Call) mem.Outcome { return mem.Normal().After(time.Minute) })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := s.Group(ctx, id, 0); !errors.Is(err, board.ErrRegistryBusy) || s.Progress() != 0 {
			t.Errorf("while loading: got %v, want busy rather than no group", err)
		}
		if _, err := s.Group(t.Context(), id, 0); err != nil || s.Progress() == 0 {
			t.Errorf("after loading: %v", err)
		}
	})
}

// A crash leaves a single commit done or not begun, and a node that starts afterwards needs nothing else.
func TestEachDecisionOfTheStaffIsOneCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := mem.NewData()
		s := openNode(t, data, fixedPeople{}, nil)
		id, picture := mustFound(t, s), &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{0xffffff}}
		if err := s.PutTemplate(t.Context(), id, "ann", "a", board.TemplateEdit{Picture: picture}, new(board.DefaultSettings())); err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			kind      board.GroupDecisionKind
			name      board.Name
			templates int
		}{{board.GroupRenamed, "Plain", 1}, {board.GroupRemoved, "", 0}, {board.GroupRestored, "Plain", 1}, {board.GroupTemplateDeleted, "Plain", 0}} {
			before := data.Head(store.Groups()).Version
			err := s.Decide(t.Context(), board.GroupDecision{Kind: step.kind, Group: id, Name: "Plain", Template: "a", By: "mod"})
			g, _ := openNode(t, data, fixedPeople{}, nil).Group(t.Context(), id, 0)
			if commits := data.Head(store.Groups()).Version - before; err != nil || commits != 1 || g.Name != step.name || len(g.Templates) != step.templates {
				t.Errorf("%s: %v after %d commits, and a new node has %+v", step.kind, err, commits, g)
			}
		}
	})
}

// A worker stores the follows. If they counted as upkeep, a restored board would not send them to its backup.
func TestAFollowChangesTheBoard(t *testing.T) {
	s := openNode(t, mem.NewData(), fixedPeople{}, func(c mem.Call) mem.Outcome {
		if c.Op == mem.OpCommit && !c.Commit.ChangesBoard() {
			t.Errorf("commit %d is upkeep", c.Commit.Head.Version)
		}
		return mem.Normal()
	})
	if err := s.Follow(t.Context(), "bob", mustFound(t, s)); err != nil {
		t.Fatal(err)
	}
}
