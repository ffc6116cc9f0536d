//go:build integration && figures

package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/testkit/testwait"
)

// score compares the node's state with what the scene knows, and returns cells of a table.
func (s *stagedScene) score(t *testing.T) string {
	testwait.Within(time.Minute)(t, "the end of all jobs", func() bool {
		jobs, err := s.admin.Jobs(t.Context())
		return err == nil && !slices.ContainsFunc(jobs, func(job board.Job) bool { return !job.Done })
	})
	cells := s.scoreBans(t) + " | " + s.scoreTiles(t)
	if s.RudelyNamed != "" {
		tile := s.tile(t, s.Report.About.Tile)
		cells += fmt.Sprintf(", the tile still shows the rude name: %t", tile.User == s.names[s.RudelyNamed])
	}
	return cells
}

func (s *stagedScene) scoreBans(t *testing.T) string {
	bans, err := s.admin.SearchBans(t.Context(), client.BanQuery{Active: true})
	if err != nil {
		t.Fatal(err)
	}
	var guilty, guiltyBanned int
	for person, player := range s.players {
		if s.IsInnocent(person, s.Report.AtMs) {
			continue
		}
		guilty++
		me, err := player.Me(t.Context()) // the judge may have renamed the player
		if err != nil {
			t.Fatal(err)
		}
		if slices.ContainsFunc(bans, func(ban board.Ban) bool { return ban.User == me.User }) {
			guiltyBanned++
		}
	}
	return fmt.Sprintf("innocent banned: %d | guilty banned: %d of %d", len(bans)-guiltyBanned, guiltyBanned, guilty)
}

// tilePast is what a scene has done to one tile.
type tilePast struct {
	shown    board.Colour     // when the report was sent
	harmless board.TileChange // the newest placement outside the attack; zero if there is none
	attacks  []board.Colour
}

// offends reports whether the tile has a colour only because of the attack.
func (p tilePast) offends(colour board.Colour) bool {
	return colour != p.harmless.Colour && slices.Contains(p.attacks, colour)
}

func (s *stagedScene) scoreTiles(t *testing.T) string {
	pasts := map[board.Point]tilePast{}
	for i, change := range s.Changes {
		past := pasts[change.Tile]
		past.shown = change.Colour
		if s.Offends[i] {
			past.attacks = append(past.attacks, change.Colour)
		} else {
			past.harmless = change
		}
		pasts[change.Tile] = past
	}
	var offending, left, innocentRemoved int
	for at, past := range pasts {
		now := s.tile(t, at).Colour
		if past.offends(past.shown) {
			offending++
		}
		if past.offends(now) {
			left++
		}
		isInnocent := past.harmless.User != "" && s.IsInnocent(past.harmless.User, s.Report.AtMs)
		isStillCovered := past.offends(past.shown) && past.offends(now)
		if isInnocent && now != past.harmless.Colour && !isStillCovered {
			innocentRemoved++
		}
	}
	return fmt.Sprintf("offending tiles left: %d of %d | innocent tiles removed: %d", left, offending, innocentRemoved)
}

func (s *stagedScene) tile(t *testing.T, at board.Point) board.TileDetails {
	tile, err := s.api.Tile(t.Context(), at.X, at.Y)
	if err != nil {
		t.Fatal(err)
	}
	return tile
}
