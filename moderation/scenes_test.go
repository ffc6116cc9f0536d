package moderation

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	scenes "github.com/placed-board/placed/internal/testkit/scene"
)

// To see the tables: go test ./moderation -run Scenes -v

const seedsPerScene = 5

// evidenceOf returns what a node knows when the host opens a scene's report.
func evidenceOf(o scenes.Outcome) evidence {
	lead := o.Report.About
	e := evidence{lead: lead, reporters: []board.UserID{o.Report.Reporter}}
	past := keep(o.Changes, func(c board.TileChange) bool { return c.AtMs <= o.Report.LookMs })
	e.changes = keep(past, func(c board.TileChange) bool { return reachOf(lead.Tile).Contains(c.Tile) })
	for _, first := range firstOfEach(past) {
		if o.Networks[first.User] == o.Networks[lead.User] {
			e.network = append(e.network, first.User)
		}
	}
	return e
}

// score judges the first suggestions of some plays.
type score struct {
	plays, playsWithInnocent, innocent, missed int
	worstInnocentShare                         float64
	foundShares                                float64 // the sum over the plays
}

func (s *score) add(raiders, found, innocent int) {
	s.plays++
	s.playsWithInnocent += min(innocent, 1)
	s.innocent += innocent
	s.missed += raiders - found
	s.worstInnocentShare = max(s.worstInnocentShare, float64(innocent)/float64(found+innocent))
	s.foundShares += float64(found) / float64(raiders)
}

func (s *score) foundShare() float64 { return s.foundShares / float64(s.plays) }

func (s *score) log(t *testing.T, name string) {
	t.Helper()
	t.Logf("%3d innocent (in %2d of %3d plays, at most %2.0f %% of the names), %3d missed (%3.0f %% found): %s",
		s.innocent, s.playsWithInnocent, s.plays, 100*s.worstInnocentShare, s.missed, 100*s.foundShare(), name)
}

func scoreAttacks(t *testing.T, attacks []scenes.Scene) (total score) {
	for _, attack := range attacks {
		var own score
		for seed := range uint64(seedsPerScene) {
			o := attack.Play(seed + 1)
			if o.Report == nil {
				t.Fatalf("%s, seed %d: nobody reports", attack.Name, seed+1)
			}
			var raiders []board.UserID
			for user, atMs := range o.AttackedMs {
				if atMs <= o.Report.LookMs {
					raiders = append(raiders, user)
				}
			}
			suggestions := suggest(evidenceOf(o))
			for _, s := range suggestions {
				if !slices.Contains(s.users, o.Report.About.User) || slices.Contains(s.users, o.Report.Reporter) {
					t.Errorf("%s, seed %d: the %s crowd lacks the painter, or has the reporter", attack.Name, seed+1, s.kind)
				}
			}
			first := suggestions[0].users
			found := countIn(first, setOf(raiders))
			own.add(len(raiders), found, len(first)-found)
			total.add(len(raiders), found, len(first)-found)
		}
		own.log(t, attack.Name)
	}
	total.log(t, "ALL")
	return total
}

// A tired host presses the highlighted button, and bans the first suggestion.
func TestScenesWithAnAttack(t *testing.T) {
	total := scoreAttacks(t, scenes.Attacks())
	if 10*total.playsWithInnocent > total.plays || total.worstInnocentShare > 0.1 {
		t.Error("want innocent people in at most one play of ten, and never more than a tenth of the names")
	}
	if total.foundShare() < 0.9 {
		t.Error("want 90 % of the raiders")
	}
}

// Do not tune the rules on these scenes: they show how the rules do on attacks that nobody has foreseen.
// The rules miss the aim for innocent people here (bench/RESULTS.md). This test keeps that from getting worse.
func TestScenesThatAreHeldOut(t *testing.T) {
	total := scoreAttacks(t, scenes.HeldOutAttacks())
	if 5*total.playsWithInnocent > total.plays || total.foundShare() < 0.9 {
		t.Error("want innocent people in at most one play of five, and 90 % of the raiders")
	}
}

// Whatever has been painted, the host gets a suggestion with the painter, and none with the reporter.
func TestEverySuggestionHasThePainterAndNoReporter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := &scene{}
		small := rapid.IntRange(0, 5)
		for range rapid.IntRange(1, 80).Draw(t, "placements") {
			tile := board.Point{X: small.Draw(t, "x"), Y: small.Draw(t, "y")}
			atMs := 1 + 5000*rapid.IntRange(0, 60).Draw(t, "time")
			s.add("person", small.Draw(t, "person"), tile, board.Colour(small.Draw(t, "colour")), atMs)
		}
		e := evidence{changes: s.play(), reporters: []board.UserID{"person 0"}}
		e.lead = rapid.SampledFrom(e.changes).Draw(t, "lead")
		if rapid.Bool().Draw(t, "one network") {
			e.network = suggestHits(e.changes).users
		}
		suggestions := suggest(e)
		if len(suggestions) == 0 {
			t.Fatal("no suggestion")
		}
		for _, s := range suggestions {
			hasReporter := e.lead.User != "person 0" && slices.Contains(s.users, "person 0")
			if hasReporter || !slices.Contains(s.users, e.lead.User) {
				t.Fatalf("the %s crowd of %s has %v", s.kind, e.lead.User, s.users)
			}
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
