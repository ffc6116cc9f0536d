package scene

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// lessonCast says who takes part in one of Lessons.
type lessonCast struct {
	vandals int
	// These are the fewest bystanders of each kind. A bystander is innocent, and paints near the attack while it lasts.
	sameColour, sameNetwork, repairing int
}

var lessonCasts = map[string]lessonCast{
	"a pupil fills a classmate's speech bubble with an insult, at 5 s":      {1, 1, 1, 0},
	"a pupil scribbles on a house, and then helps to repair it, at 5 s":     {1, 0, 1, 1},
	"two pupils write an insult among the class's signatures, at 5 s":       {2, 3, 3, 0},
	"the class paints a sea around last evening's insult, over school days": {4, 0, 0, 0},
	"three pupils put a skull on a sail while the ship is built, at 5 s":    {3, 2, 2, 0},
	"four pupils scribble in red while others add red apples, at 5 s":       {4, 3, 3, 0},
	"two tables trade insults, and one reports the other, at 5 s":           {6, 4, 4, 0},
	"a class blacks out a street while its road is painted, at 5 s":         {26, 5, 10, 5},
	"36 pupils paint a skull between two ghosts, at 30 s":                   {36, 2, 2, 0},
	"300 strangers write an insult across a school's mural, at 30 s":        {300, 3, 3, 10},
}

// A lesson without its vandals, bystanders or true report would make the desk look better than it is.
func TestLessonsHaveTheirVandalsBystandersAndReport(t *testing.T) {
	const judgeNames, seeds = 340, 30
	if len(Lessons()) != len(lessonCasts) {
		t.Fatalf("%d lessons have %d casts", len(Lessons()), len(lessonCasts))
	}
	for _, sc := range Lessons() {
		t.Run(sc.Name, func(t *testing.T) {
			for seed := uint64(1); seed <= seeds; seed++ {
				o := sc.Play(seed)
				if o.Report == nil {
					t.Fatalf("seed %d: nobody reports", seed)
				}
				offending, _ := o.Shown(o.Report.AtMs)
				if _, offends := offending[o.Report.About.Tile]; !offends {
					t.Errorf("seed %d: the reported tile does not offend", seed)
				}
				if len(o.Networks) > judgeNames {
					t.Errorf("seed %d: %d people need more names than TestJudge has", seed, len(o.Networks))
				}
				got, want := countCast(o), lessonCasts[sc.Name]
				hasBystanders := got.sameColour >= want.sameColour && got.sameNetwork >= want.sameNetwork &&
					got.repairing >= want.repairing
				if got.vandals != want.vandals || !hasBystanders {
					t.Fatalf("seed %d: the cast is %+v, want %+v", seed, got, want)
				}
			}
		})
	}
}

// countCast counts a scene's vandals, and its bystanders of each kind.
func countCast(o Outcome) lessonCast {
	const reach = 3 // in tiles
	var attack []board.TileChange
	networks := map[string]bool{}
	for i, change := range o.Changes {
		if o.Offends[i] {
			attack = append(attack, change)
			networks[o.Networks[change.User]] = true
		}
	}
	sameColour, sameNetwork, repairing := map[board.UserID]bool{}, map[board.UserID]bool{}, map[board.UserID]bool{}
	showsAttack := map[board.Point]bool{}
	for i, change := range o.Changes {
		repairs := showsAttack[change.Tile]
		showsAttack[change.Tile] = o.Offends[i]
		isDuring := change.AtMs >= attack[0].AtMs && change.AtMs <= attack[len(attack)-1].AtMs
		if !isDuring || !o.IsInnocent(change.User, o.Report.AtMs) {
			continue
		}
		around := rect(change.Tile.X-reach, change.Tile.Y-reach, 2*reach+1, 2*reach+1)
		isNear := func(c board.TileChange) bool { return around.Contains(c.Tile) }
		isNearAndAlike := func(c board.TileChange) bool { return isNear(c) && c.Colour == change.Colour }
		if slices.ContainsFunc(attack, isNearAndAlike) {
			sameColour[change.User] = true
		}
		if networks[o.Networks[change.User]] && slices.ContainsFunc(attack, isNear) {
			sameNetwork[change.User] = true
		}
		if repairs {
			repairing[change.User] = true
		}
	}
	return lessonCast{len(o.AttackedMs), len(sameColour), len(sameNetwork), len(repairing)}
}
