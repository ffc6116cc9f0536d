package main

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/wire"
)

// foundGroup lets a moderator found a group with a template of 20x20 tiles, none of them white.
func (s *testNode) foundGroup() (editor *client.API, g board.Group) {
	s.t.Helper()
	var invite client.Invitation
	s.ctlJSON(&invite, "moderator", "add", "Founder")
	picture := &board.Picture{Width: 20, Height: 20}
	for i := range 400 {
		picture.Tiles = append(picture.Tiles, byte(1+i/20%15))
	}
	for _, entry := range board.DefaultPalette() {
		picture.Palette = append(picture.Palette, entry.RGB)
	}
	editor = &client.API{URL: s.board}
	_, err := editor.UseInvite(s.t.Context(), invite.Link, "")
	if err == nil {
		g, err = editor.FoundGroup(s.t.Context(), "Stripes")
	}
	if err == nil {
		g, err = editor.PutTemplate(s.t.Context(), g.ID, "flag", board.TemplateEdit{Picture: picture})
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return editor, g
}

// follower paints for the group that it follows. It knows only what its own session tells it.
type follower struct {
	*client.Session
	t      *testing.T
	told   atomic.Pointer[board.GroupVersion]
	has    board.GroupVersion
	wanted map[board.Point]board.Colour
}

func newFollower(t *testing.T, url string, id board.GroupID) *follower {
	t.Helper()
	f := &follower{t: t}
	f.told.Store(&board.GroupVersion{})
	hooks := client.Hooks{OnGroups: func(m wire.Groups) { f.told.Store(&m.Followed) }}
	var err error
	if f.Session, err = client.Dial(t.Context(), url, client.Options{Anonymous: true, Whole: true, Mirror: true, Hooks: hooks}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	if err := f.Live(t.Context()); err != nil {
		t.Fatal(err)
	}
	go func() {
		if err := f.HTTP().Follow(t.Context(), id); err != nil {
			t.Error(err)
		}
	}()
	return f
}

// wrongTiles fetches the group if it has changed, and returns the tiles that are left, in random order.
func (f *follower) wrongTiles() []board.Point {
	if told := *f.told.Load(); told != f.has {
		g, err := f.HTTP().Group(f.t.Context(), told)
		if err == nil {
			f.wanted, err = f.HTTP().GroupTiles(f.t.Context(), &g, new(f.Settings()))
		}
		if err != nil {
			f.t.Error(err)
		}
		f.has = told
	}
	wrong := slices.DeleteFunc(slices.Collect(maps.Keys(f.wanted)), func(at board.Point) bool {
		colour, _ := f.Tile(at)
		return colour == f.wanted[at]
	})
	rand.Shuffle(len(wrong), func(i, j int) { wrong[i], wrong[j] = wrong[j], wrong[i] })
	return wrong
}

// takeTurn places one tile, unless others have reserved all that are left.
func (f *follower) takeTurn() (placed bool) {
	for candidates := range slices.Chunk(f.wrongTiles(), board.ReserveCandidatesMax) {
		reservation, err := f.HTTP().Reserve(f.t.Context(), f.has.ID, candidates)
		if err == nil && reservation.Index < 0 {
			continue
		}
		if err == nil {
			at := candidates[reservation.Index]
			_, err = f.Place(f.t.Context(), at, f.wanted[at])
		}
		if err != nil {
			f.t.Error(err)
		}
		return true
	}
	return false
}

// TestTwentyFollowersWasteNoTurn: the followers are on two nodes, and all their turns come at the same moment. After the first turn,
// the editor moves the template to an empty place, which costs twenty placements. No other may be wasted.
func TestTwentyFollowersWasteNoTurn(t *testing.T) {
	const placementsMax, movedAfter = 420, 20
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	owner := startServe(t, "--width", "50", "--height", "50", "--cooldown", "0s", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, "--edge-of", remote)
	editor, g := edge.foundGroup()
	var followers []*follower
	for i := range 20 {
		followers = append(followers, newFollower(t, []string{owner.board, edge.board}[i%2], g.ID))
	}
	var placements atomic.Int64
	for moved := false; !t.Failed(); {
		eventually(t, "all followers to see the group and the tiles, as they would within a cooldown", func() bool {
			return !slices.ContainsFunc(followers, func(f *follower) bool {
				return f.told.Load().Version != g.Version || f.tilesSeen() != placements.Load()
			})
		})
		if len(followers[0].wrongTiles()) == 0 {
			break
		}
		var turn sync.WaitGroup
		for _, f := range followers {
			turn.Go(func() {
				if f.takeTurn() {
					placements.Add(1)
				}
			})
		}
		if turn.Wait(); !moved && placements.Load() >= movedAfter {
			var err error
			if g, err = editor.PutTemplate(t.Context(), g.ID, "flag", board.TemplateEdit{Version: g.Version, X: 25, Y: 25}); err != nil {
				t.Fatal(err)
			}
			moved = true
		}
	}
	if t.Logf("%d placements", placements.Load()); placements.Load() > placementsMax || len(followers[0].wanted) != 400 {
		t.Errorf("%d tiles took %d placements, want at most %d", len(followers[0].wanted), placements.Load(), placementsMax)
	}
	visitor{t: t, url: edge.board}.send("GET", "/api/v1/groups/"+string(g.ID)+"/activity", "").want(200, `{"followers":21,"helping":20}`)
}

// tilesSeen returns how many placements the board's only chunk has had.
func (f *follower) tilesSeen() int64 {
	var sequence uint64
	_ = f.View(func(m *client.Mirror) { sequence, _ = m.Chunk(0, new(board.Tiles)) })
	return int64(sequence)
}

// TestModel and TestWhatSurvives check what the next event, a reset and a restore do to groups.
func TestCtlRemovesAndRestoresAGroup(t *testing.T) {
	s := startServe(t, "--width", "50", "--height", "50")
	_, g := s.foundGroup()
	wantExit(t, s.ctl("groups", "remove", "Stripes", "--yes"), 2, "no group has the ID")
	wantContains(t, s.mustCtl("groups", "remove", string(g.ID), "--yes").stdout, `"Stripes" is removed`)
	wantContains(t, s.mustCtl("groups", "list").stdout, "No group")
	wantContains(t, s.mustCtl("groups", "restore", string(g.ID)).stdout, "Stripes", "PICTURE BY")
	wantContains(t, s.mustCtl("groups", "list", "--search", "strip").stdout, string(g.ID), "Stripes", "Founder")
}
