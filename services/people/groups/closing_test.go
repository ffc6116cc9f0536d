package groups

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/store/mem"
)

// hosted is a board whose event a test closes and ends. It must be used in a synctest bubble.
type hosted struct {
	t       *testing.T
	data    *mem.Data
	startMs atomic.Int64
	closing atomic.Pointer[board.SettingsRecord]
}

func (h *hosted) StartMs(context.Context) (int64, error) { return h.startMs.Load(), nil }

func (h *hosted) Closing(context.Context) (*board.SettingsRecord, error) {
	return h.closing.Load(), nil
}

func (h *hosted) startNode() *Service {
	s := Open(Config{Store: mem.NewShared(h.data), Erasures: fixedPeople{}, Moderation: fixedPeople{}, Event: h, Log: slog.New(slog.DiscardHandler)})
	h.t.Cleanup(s.Close)
	return s
}

func (h *hosted) ok(errs ...error) {
	h.t.Helper()
	if err := errors.Join(errs...); err != nil {
		h.t.Fatal(err)
	}
}

func (h *hosted) found(s *Service, user board.UserID, name board.Name) board.GroupID {
	h.t.Helper()
	id, err := s.Found(h.t.Context(), user, name)
	h.ok(err)
	return id
}

// tick returns a time between the last change and the next one.
func tick() int64 {
	time.Sleep(time.Second)
	defer time.Sleep(time.Second)
	return time.Now().UnixMilli()
}

// wantResult compares the groups of a result, each with its followers.
func (h *hosted) wantResult(s *Service, want ...string) {
	h.t.Helper()
	closedMs, following := h.closing.Load().AtMs, map[board.UserID]board.GroupID{}
	h.ok(s.EachFollow(h.t.Context(), 1, closedMs, func(_ uint64, _ int64, follows map[board.UserID]board.GroupID) error {
		maps.Copy(following, follows)
		return nil
	}))
	var got []string
	h.ok(s.EachRanked(h.t.Context(), closedMs, func(id board.GroupID, name board.Name) {
		followers := slices.DeleteFunc(slices.Sorted(maps.Keys(following)), func(user board.UserID) bool { return following[user] != id })
		if len(followers) > 0 {
			got = append(got, strings.Replace(fmt.Sprintf("%s %v", name, followers), string(id), "ID", 1))
		}
	}))
	if slices.Sort(got); !slices.Equal(got, want) {
		h.t.Errorf("the result has %q, want %q", got, want)
	}
}

// When this fails, a player can change the winning group after the closing.
func TestOnlyModerationChangesTheGroupsOfAResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, ctx := &hosted{t: t, data: mem.NewData()}, t.Context()
		s := h.startNode()
		reds, blues, early := h.found(s, "ann", "Reds"), h.found(s, "cy", "Blues"), h.found(s, "dan", "Early")
		h.ok(s.Follow(ctx, "bob", reds), s.Follow(ctx, "eve", blues), s.Follow(ctx, "fay", blues), s.Follow(ctx, "fay", ""))
		h.ok(s.Follow(ctx, "gus", reds), s.erase(ctx, "gus"), s.Dissolve(ctx, early, "dan"))
		h.closing.Store(&board.SettingsRecord{AtMs: tick()})
		h.wantResult(s, "Blues [cy eve]", "Reds [ann bob]")

		late := h.found(s, "eve", "Late")
		h.ok(s.Follow(ctx, "bob", blues), s.Follow(ctx, "ann", ""), s.Follow(ctx, "fay", reds), s.erase(ctx, "bob"))
		h.ok(s.Rename(ctx, late, "eve", "Later"), s.Dissolve(ctx, late, "eve"))
		for _, err := range []error{s.Rename(ctx, reds, "ann", "Rude"), s.Dissolve(ctx, reds, "ann")} {
			if !errors.Is(err, errInResult) {
				t.Errorf("a change of the winner got %v", err)
			}
		}
		h.wantResult(s, "Blues [cy eve]", "Reds [ann bob]")

		h.ok(s.erase(ctx, "cy"), s.Decide(ctx, board.GroupDecision{Kind: board.GroupRenamed, Group: reds, Name: "Pinks", By: "mod"}))
		h.wantResult(h.startNode(), "Pinks [ann bob]", "group ID [cy eve]")

		h.closing.Store(&board.SettingsRecord{AtMs: tick()})
		h.wantResult(s, "Pinks [fay]")
		h.ok(s.Decide(ctx, board.GroupDecision{Kind: board.GroupRemoved, Group: reds, By: "mod"}), s.erase(ctx, "ann"))
		h.wantResult(s)
	})
}

// The groups learn of an erasure a moment later, or after a restart.
func TestErasureJustBeforeTheClosingCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &hosted{t: t, data: mem.NewData()}
		s := h.startNode()
		h.found(s, "ann", "Reds")
		h.ok(s.Follow(t.Context(), "bob", h.found(s, "cy", "Blues")))
		people := fixedPeople{erased: []board.UserID{"ann", "bob"}, erasedMs: tick()}
		h.closing.Store(&board.SettingsRecord{AtMs: tick()})
		restarted := openNode(t, h.data, people, nil)
		tick()
		h.wantResult(restarted, "Blues [cy]")
	})
}

// A group that has used up its quota can upload again in the next event, and a restart neither adds room nor takes any.
func TestQuotasStartAnewWithEachEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, ctx := &hosted{t: t, data: mem.NewData()}, t.Context()
		s, other := h.startNode(), h.startNode()
		id := h.found(s, "ann", "Reds")
		upload := func() error {
			edit := board.TemplateEdit{Picture: &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{0xffffff}}}
			return s.PutTemplate(ctx, id, "ann", "a", edit, new(board.DefaultSettings()))
		}
		h.ok(s.journal.Submit(ctx, 0, func() (*event.Event, error) { return event.New(id, event.Uploaded{Bytes: pictureBytesMax}), nil }))
		if err := upload(); !errors.Is(err, board.ErrRefused) {
			t.Errorf("an upload beyond the quota got %v", err)
		}
		if h.startMs.Store(tick()); len(other.Warnings()) != 1 {
			t.Errorf("the operator is told %q", other.Warnings())
		}
		if tick(); len(other.Warnings()) != 0 {
			t.Errorf("in the next event, the operator is told %q", other.Warnings())
		}
		h.ok(upload())
		restarted := h.startNode()
		tick()
		for _, node := range []*Service{s, other, restarted} {
			got := read(node, func(st *state) [4]int {
				return [4]int{st.shown[id].pictureBytes, st.pictureBytes, st.changes, st.allChanges}
			})
			if want := [4]int{pictureBytesMin, pictureBytesMin, 2, 4}; got != want {
				t.Errorf("a node has counted %v, want %v", got, want)
			}
		}
	})
}

// However many events a board hosts, a starting node reads a bounded journal.
func TestChangesOfAllEventsAreLimited(t *testing.T) {
	c := newCore(t)
	c.changes, c.allChanges = changesMax, changesMax
	c.beginEvent(1)
	c.must(c.follows("eve", red))
	c.allChanges = allChangesMax
	c.beginEvent(2)
	c.wants(errJournalFull)(c.follows("fay", red))
	c.wantWarning("over all events")
}
