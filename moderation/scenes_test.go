package moderation

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	scenes "github.com/placed-board/placed/internal/testkit/scene"
	"github.com/placed-board/placed/moderation/parties"
)

// To see the tables: go test ./moderation -run Scenes -v

const seedsPerScene = 5

// spotOf returns what a node knows when the host opens a scene's report.
func spotOf(o scenes.Outcome) parties.Spot {
	lead := o.Report.About
	changes := keep(o.Changes, func(c board.TileChange) bool {
		return c.AtMs <= o.Report.LookMs && reachOf(lead.Tile).Contains(c.Tile)
	})
	return parties.Spot{Lead: lead, Changes: changes, CooldownMs: o.CooldownMs, Networks: o.Networks}
}

// heldByTwoPictures returns the share of the visible offending tiles that the best two pictures hold.
// A picture with an innocent person does not count.
func heldByTwoPictures(o scenes.Outcome) float64 {
	offending, _ := o.Shown(o.Report.LookMs)
	offends := func(c board.TileChange) bool { return offending[c.Tile] == c }
	isByInnocent := func(c board.TileChange) bool { return o.IsInnocent(c.User, o.Report.LookMs) }
	all, held := parties.Split(spotOf(o)), []int{0, 0}
	for _, party := range all[:min(len(all), picturesMax)] {
		if !slices.ContainsFunc(party.Changes, isByInnocent) {
			held = append(held, len(keep(party.Changes, offends)))
		}
	}
	slices.Sort(held)
	slices.Reverse(held)
	return float64(held[0]+held[1]) / float64(max(1, len(offending)))
}

// scoreAttacks returns the share of the plays in which two pictures hold 95 % of the attack, and no innocent person.
func scoreAttacks(t *testing.T, attacks []scenes.Scene) float64 {
	good := 0
	for _, attack := range attacks {
		var percents []int
		for seed := range uint64(seedsPerScene) {
			o := attack.Play(seed + 1)
			if o.Report == nil {
				t.Fatalf("%s, seed %d: nobody reports", attack.Name, seed+1)
			}
			held := heldByTwoPictures(o)
			if held >= 0.95 {
				good++
			}
			percents = append(percents, int(100*held))
		}
		t.Logf("%3d %% in two pictures: %s", percents, attack.Name)
	}
	plays := seedsPerScene * len(attacks)
	t.Logf("ALL: %d of %d plays", good, plays)
	return float64(good) / float64(plays)
}

// A host who taps two pictures must get the whole attack, and nobody else.
func TestScenesWithAnAttack(t *testing.T) {
	t.Parallel()
	if scoreAttacks(t, slices.Concat(scenes.Attacks(), scenes.MisleadingAttacks())) < 0.9 {
		t.Error("want nine plays of ten")
	}
}

// Do not tune the rules on these scenes: they show how the rules do on attacks that nobody has foreseen.
func TestScenesThatAreHeldOut(t *testing.T) {
	t.Parallel()
	if scoreAttacks(t, scenes.HeldOutAttacks()) < 0.9 {
		t.Error("want nine plays of ten")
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
// The other false alarms that this test prints are why the desk shows no bursts.
func TestScenesWithoutAnAttack(t *testing.T) {
	t.Parallel()
	onBlankTiles := len(scenes.OnBlankTiles())
	for i, peaceful := range append(scenes.Peaceful(), scenes.HeldOutPeaceful()...) {
		isAlarming := hasBurst(peaceful.Play(1))
		t.Logf("a false burst in the API: %-5t %s", isAlarming, peaceful.Name)
		if isAlarming && i < onBlankTiles {
			t.Errorf("%s: painting on blank tiles is a burst", peaceful.Name)
		}
	}
}
