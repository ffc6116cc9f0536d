package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// People have painted in the same place if their squares of placeTiles are equal or adjacent.
	placeTiles = 3
	// The same goes for the time, which is cut into this many equal periods.
	periods = 8
	// Somebody stands out if they have less than this share of the company that the median person has.
	outlierShare = 1.0 / 3
)

// Aspect is a way in which a person can differ from the others.
type Aspect string

// The aspects, as the API spells them.
const (
	AspectColour Aspect = "colour"
	AspectPlace  Aspect = "place"
	AspectTime   Aspect = "time"
)

// Person is one painter's share of some placements.
type Person struct {
	Changes []board.TileChange // in time order; never empty
	Differs Aspect             // in which the person stands out most; "" if they do not stand out

	// company is how many people have painted like this one, relative to the median person.
	// It is measured in the aspect in which it is lowest.
	company float64
}

// OutliersFirst splits some changes by painter. Those who differ most from the rest come first.
// changes are in time order.
func OutliersFirst(changes []board.TileChange) []Person {
	if len(changes) == 0 {
		return nil
	}
	people := byPainter(changes)
	startMs := changes[0].AtMs
	periodMs := (changes[len(changes)-1].AtMs-startMs)/periods + 1
	// Each aspect is a grid, on which adjacent squares count as alike. No two colours are adjacent.
	compare(people, AspectColour, func(c board.TileChange) board.Point { return board.Point{X: 2 * int(c.Colour)} })
	compare(people, AspectPlace, func(c board.TileChange) board.Point { return squareOf(c.Tile, placeTiles) })
	compare(people, AspectTime, func(c board.TileChange) board.Point {
		return board.Point{X: int((c.AtMs - startMs) / periodMs)}
	})
	slices.SortStableFunc(people, func(a, b Person) int { return cmp.Compare(a.company, b.company) })
	return people
}

// byPainter returns the people in the order of their first changes.
func byPainter(changes []board.TileChange) (people []Person) {
	indexOf := map[board.UserID]int{}
	for _, c := range changes {
		if _, isKnown := indexOf[c.User]; !isKnown {
			indexOf[c.User] = len(people)
			people = append(people, Person{company: 1})
		}
		person := &people[indexOf[c.User]]
		person.Changes = append(person.Changes, c)
	}
	return people
}

// compare lowers the company of the people who have less of it in one aspect. locate puts a change on its grid.
func compare(people []Person, aspect Aspect, locate func(board.TileChange) board.Point) {
	peopleNear := map[board.Point]int{}
	for _, person := range people {
		reached := map[board.Point]bool{}
		for _, c := range person.Changes {
			for _, square := range around(locate(c)) {
				reached[square] = true
			}
		}
		for square := range reached {
			peopleNear[square]++
		}
	}
	means := make([]float64, len(people))
	for i, person := range people {
		sum := 0
		for _, c := range person.Changes {
			sum += peopleNear[locate(c)]
		}
		means[i] = float64(sum) / float64(len(person.Changes))
	}
	median := slices.Sorted(slices.Values(means))[len(means)/2]
	for i := range people {
		person, company := &people[i], means[i]/median
		if company < min(person.company, outlierShare) {
			person.Differs = aspect
		}
		person.company = min(person.company, company)
	}
}
