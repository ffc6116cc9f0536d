package moderation

import (
	"cmp"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
	scenes "github.com/placed-board/placed/test/scene"
)

const seedsPerScene = 5

// spotOf returns what a node knows when the host opens a scene's report.
func spotOf(o scenes.Outcome) parties.Spot {
	lead := o.Report.About
	changes := keep(o.Changes, func(c board.TileChange) bool {
		return c.AtMs <= o.Report.LookMs && reachOf(lead.Tile).Contains(c.Tile)
	})
	return parties.Spot{Lead: lead, Changes: changes, CooldownMs: o.CooldownMs, Networks: o.Networks}
}

// firstScreen is how many people's pictures a phone shows before a ban, without scrolling.
const firstScreen = 12

// wholeShare is the share of an attack's visible tiles that counts as the whole attack.
const wholeShare = 0.95

// chosenPictures returns the placements of the parties that a host would choose: those with most of the visible
// offending tiles. held is their share of those tiles. The host taps up to two pictures for a crowd, which leaves
// four taps for the rest of a ban. For a few vandals, the host taps up to one picture each.
func chosenPictures(o scenes.Outcome) (chosen []board.TileChange, held float64) {
	offending, _ := o.Shown(o.Report.LookMs)
	count := func(changes []board.TileChange) int {
		return len(keep(changes, func(c board.TileChange) bool { return offending[c.Tile] == c }))
	}
	all := parties.Split(spotOf(o))
	all = all[:min(len(all), picturesMax)]
	slices.SortStableFunc(all, func(a, b parties.Party) int { return count(b.Changes) - count(a.Changes) })
	taps := 2
	if len(o.AttackedMs) <= smallPartyMax {
		taps = max(taps, len(o.AttackedMs))
	}
	for _, party := range all[:min(len(all), taps)] {
		if held < wholeShare {
			chosen = append(chosen, party.Changes...)
			held = float64(count(chosen)) / float64(max(1, len(offending)))
		}
	}
	slices.SortStableFunc(chosen, func(a, b board.TileChange) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return chosen, held
}

// bystanderRanks returns the positions of the innocent people among the pictures before a ban, from 0.
func bystanderRanks(o scenes.Outcome, chosen []board.TileChange) (ranks []int) {
	if len(chosen) == 0 {
		return nil
	}
	isChosen, rect := setOf(usersIn(chosen)), parties.Bounds(chosen)
	shown := keep(spotOf(o).Changes, func(c board.TileChange) bool { // as the desk asks for them
		return isChosen[c.User] && rect.Contains(c.Tile) && c.AtMs >= chosen[0].AtMs
	})
	for rank, person := range parties.OutliersFirst(shown) {
		if o.IsInnocent(person.Changes[0].User, o.Report.LookMs) {
			ranks = append(ranks, rank)
		}
	}
	return ranks
}

// A host who taps a few pictures must get the whole attack, and see at once who does not belong to it.
func TestScenesWithAnAttack(t *testing.T) {
	t.Parallel()
	for _, attack := range scenes.Attacks() {
		t.Run(attack.Name, func(t *testing.T) {
			for seed := uint64(1); seed <= seedsPerScene; seed++ {
				o := attack.Play(seed)
				chosen, held := chosenPictures(o)
				if held < wholeShare {
					t.Errorf("seed %d: the pictures hold %.2f of the attack, want %.2f", seed, held, wholeShare)
				}
				ranks := bystanderRanks(o, chosen)
				if len(ranks) > 0 && slices.Max(ranks) >= firstScreen {
					t.Errorf("seed %d: the bystanders have the ranks %v, want all on the first screen", seed, ranks)
				}
			}
		})
	}
}

// Bystanders may share the vandal's party. In a small one, all have a picture. In a large one, they must come first.
func TestScenesWithBystanders(t *testing.T) {
	for _, attack := range scenes.WithBystanders() {
		for seed := range uint64(seedsPerScene) {
			o := attack.Play(seed + 1)
			chosen, held := chosenPictures(o)
			ranks := bystanderRanks(o, chosen)
			areFirst := len(ranks) == 0 || slices.Max(ranks) < len(ranks)
			if held < 1 || len(usersIn(chosen)) > smallPartyMax && !areFirst {
				t.Errorf("%s, seed %d: the pictures hold %.2f of it, and the bystanders have the ranks %v",
					attack.Name, seed+1, held, ranks)
			}
		}
	}
}

// After a false report, the host must see the accused side's work apart from that of the reporter.
func TestScenesWithAFalseReport(t *testing.T) {
	for _, peaceful := range scenes.FalseReports() {
		o := peaceful.Play(1)
		accused := usersIn(parties.Split(spotOf(o))[0].Changes)
		if len(accused) < 8 || slices.Contains(accused, o.Report.Reporter) {
			t.Errorf("%s: the first picture is by %v, and the reporter is %s", peaceful.Name, accused, o.Report.Reporter)
		}
	}
}

// Whatever has been painted at a spot, the host finds each placement in one picture, and the reported one in the first.
func TestEveryPlacementIsInOneParty(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := &scene{}
		small := rapid.IntRange(0, 5)
		for i := range rapid.IntRange(1, 80).Draw(t, "placements") {
			tile := board.Point{X: small.Draw(t, "x"), Y: small.Draw(t, "y")}
			atMs := i + 5000*rapid.IntRange(0, 60).Draw(t, "time")
			s.add("person", small.Draw(t, "person"), tile, board.Colour(small.Draw(t, "colour")), atMs)
		}
		spot := parties.Spot{Changes: s.play()}
		spot.Lead = rapid.SampledFrom(spot.Changes).Draw(t, "lead")
		split := parties.Split(spot)
		if !slices.Contains(split[0].Changes, spot.Lead) {
			t.Fatal("the first party lacks the lead")
		}
		var all []board.TileChange
		for _, party := range split {
			all = append(all, party.Changes...)
		}
		if len(all) != len(spot.Changes) || len(Distinct(all)) != len(all) {
			t.Fatalf("the parties have %v, want each of %v once", all, spot.Changes)
		}
	})
}

// hasBurst reports whether the API would list a burst at the end of any minute of a scene.
func hasBurst(o scenes.Outcome) bool {
	coversArt := func(c board.TileChange) bool { return c.Covers && c.Before != blank }
	for nowMs := int64(60_000); nowMs < o.Changes[len(o.Changes)-1].AtMs+60_000; nowMs += 60_000 {
		recent := keep(o.Changes, func(c board.TileChange) bool { return c.AtMs > nowMs-board.RecentMs && c.AtMs <= nowMs })
		if len(findBursts(recent, nil, o.Bounds, nil, coversArt)) > 0 {
			return true
		}
	}
	return false
}

// A program that reads bursts must not be alarmed by people who paint on blank tiles.
// Honest people who repaint art do cause bursts, which is why the desk shows none.
func TestScenesWithoutAnAttack(t *testing.T) {
	t.Parallel()
	for _, peaceful := range scenes.OnBlankTiles() {
		if hasBurst(peaceful.Play(1)) {
			t.Errorf("%s: painting on blank tiles is a burst", peaceful.Name)
		}
	}
}
