// Package regionadvice tells operators whether another region size would help.
// docs/crowds.md gives the reasons for its rules, under "Regions".
package regionadvice

import (
	"fmt"

	"github.com/placed-board/placed/board"
)

// slowMs is the waiting time from which players notice a region. It is the length of a frame.
const slowMs = 100

// Slow reports whether a region does not keep up with its placements.
func Slow(region board.RegionReport) bool {
	return region.WaitMs >= slowMs || region.RefusedPerSecond > 0
}

// Kind names a piece of advice. The operators' page has a translated text for each.
type Kind string

const (
	idle       Kind = "idle"
	fine       Kind = "fine"
	overloaded Kind = "overloaded"
	tooLarge   Kind = "large"
	slowBlocks Kind = "blocks"
)

var sentences = map[Kind]string{
	idle: "No tile has reached the board in the last ten seconds. Look again while people place.",
	fine: "All regions keep up. Another size would not help.",
	overloaded: "All regions with placements are slow, so the store or the processors are the limit. " +
		"Smaller regions would not help. Larger ones may save processor time.",
	tooLarge: "The blocks of a slow region share one core of one node. " +
		fmt.Sprintf("Size %d would spread them, and may help.", board.BlockSize),
	slowBlocks: "The slow regions are single blocks, which no size divides. " +
		"Check the store and the processors of their nodes.",
}

// For returns the advice for a board with these regions, in two or three sentences.
func For(regions []board.RegionReport) string { return sentences[KindFor(regions)] }

// KindFor returns which advice applies to a board with these regions.
func KindFor(regions []board.RegionReport) Kind {
	var slow, fast int // regions with placements
	nodes, slowNodes := map[string]bool{}, map[string]bool{}
	for _, region := range regions {
		nodes[region.Owner] = true
		if Slow(region) {
			slow++
			slowNodes[region.Owner] = true
		} else if region.PerSecond > 0 {
			fast++
		}
	}
	everywhere := slow > 1 && fast == 0 && len(slowNodes) == len(nodes)
	switch {
	case slow == 0 && fast == 0:
		return idle
	case slow == 0:
		return fine
	case everywhere:
		return overloaded
	case regions[0].Rect.Width > board.BlockSize:
		return tooLarge
	}
	return slowBlocks
}
