package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// placeCellTiles is the side of the cells by which places are compared. Adjacent cells count as the same place.
	placeCellTiles = 3
	// timePeriods is the number of equal periods into which the time from the first to the last change is divided.
	// Adjacent periods count as the same time.
	timePeriods = 8
	// outlierTypicality is the typicality (see Person) below which a person is marked as differing from the others.
	outlierTypicality = 1.0 / 3
)

// Aspect is a way in which a person can differ from the others.
type Aspect string

// The aspects, as the API spells them.
const (
	AspectColour Aspect = "colour"
	AspectPlace  Aspect = "place"
	AspectTime   Aspect = "time"
)

// Person has one person's part of the changes that were given to OutliersFirst.
type Person struct {
	Changes []board.TileChange // in time order; never empty
	Differs Aspect             // the aspect in which the person differs most; "" if the person is no outlier

	// typicality is how many people have painted like this person, divided by the median of that number over all
	// people. Each aspect gives such a ratio. The field has the lowest of them, and is at most 1.
	//
	// For example, 20 people paint in black and one person paints in red. In colour, the median is 20. So those who
	// paint in black have the typicality 20/20, and the person who paints in red has 1/20.
	typicality float64
}

// OutliersFirst splits some changes by person. The people who differ most from the rest come first, because they are
// the most likely bystanders. The changes must be in time order.
func OutliersFirst(changes []board.TileChange) []Person {
	if len(changes) == 0 {
		return nil
	}
	startMs, endMs := changes[0].AtMs, changes[len(changes)-1].AtMs
	periodMs := (endMs-startMs)/timePeriods + 1 // the 1 keeps the last change inside the last period

	// Each aspect puts the changes on a grid of its own. Changes in the same cell or in adjacent cells are alike.
	// The grids of time and colour have only one row.
	placeCell := func(c board.TileChange) cell { return cellOf(c.Tile, placeCellTiles) }
	timeCell := func(c board.TileChange) cell { return cell{column: int32((c.AtMs - startMs) / periodMs)} }
	// The factor 2 leaves an empty cell between two colours, so that different colours are never alike.
	colourCell := func(c board.TileChange) cell { return cell{column: 2 * int32(c.Colour)} }

	people := splitByPerson(changes)
	rateTypicality(people, AspectColour, colourCell)
	rateTypicality(people, AspectPlace, placeCell)
	rateTypicality(people, AspectTime, timeCell)
	slices.SortStableFunc(people, func(a, b Person) int { return cmp.Compare(a.typicality, b.typicality) })
	return people
}

// splitByPerson returns the people in the order of their first changes. All start as fully typical.
func splitByPerson(changes []board.TileChange) (people []Person) {
	indexOf := map[board.UserID]int{}
	for _, c := range changes {
		if _, isKnown := indexOf[c.User]; !isKnown {
			indexOf[c.User] = len(people)
			people = append(people, Person{typicality: 1})
		}
		person := &people[indexOf[c.User]]
		person.Changes = append(person.Changes, c)
	}
	return people
}

// rateTypicality updates each person who is less typical in this aspect than in the aspects rated before.
// locate returns a change's cell in the aspect's grid.
func rateTypicality(people []Person, aspect Aspect, locate func(board.TileChange) cell) {
	alike := countAlike(people, locate)
	median := slices.Sorted(slices.Values(alike))[len(alike)/2]
	for i := range people {
		person := &people[i]
		typicality := alike[i] / median
		if typicality >= person.typicality {
			continue
		}
		person.typicality = typicality
		if typicality < outlierTypicality {
			person.Differs = aspect
		}
	}
}

// countAlike returns, for each person, how many people have painted like that person. For each of the person's changes,
// it counts the people with a change in the same cell or an adjacent cell, including the person. It returns the mean.
func countAlike(people []Person, locate func(board.TileChange) cell) []float64 {
	peopleNear := map[cell]int{}
	for _, person := range people {
		cellsNearPerson := map[cell]bool{}
		for _, c := range person.Changes {
			for _, near := range locate(c).neighbourhood() {
				cellsNearPerson[near] = true
			}
		}
		for near := range cellsNearPerson {
			peopleNear[near]++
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
	return means
}
