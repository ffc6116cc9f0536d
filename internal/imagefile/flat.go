package imagefile

import (
	"cmp"
	"image/color"
	"maps"
	"slices"
)

// Flat art, such as a logo, has areas of a few main colours. A tile on the border of two areas gets the colour of one,
// because their average would be a third colour. The page does the same in client/web/src/features/templates/flat.ts.
//
// Distances between colours are the largest difference in red, green or blue.
const (
	probesPerSide  = 128   // the main colours are counted at this many points along each side
	mainColoursMax = 32    // rarer colours are averaged, as in a photo
	mainShareMin   = 0.001 // of the opaque probes, for each main colour
	flatShareMin   = 0.4   // of the opaque probes, for all main colours together; a picture with less is a photo
	sameMax        = 1     // the distance up to which a probe counts towards flatShareMin
	noiseMax       = 3     // the distance within an area of one colour
	shadeMax       = 16    // a colour that is this close to a main colour is no main colour itself
	artefactMax    = 40    // how far JPEG moves a colour near a border
	marginPixels   = 4     // how far a smoothed border reaches
)

// flatArt is a picture with its main colours, the most common first. A photo has none.
type flatArt struct {
	*Picture
	colours []color.NRGBA
}

// findFlatArt finds the main colours of a picture.
func findFlatArt(picture *Picture) flatArt {
	art := flatArt{Picture: picture}
	probes := func(size int) []int {
		count := min(size, probesPerSide)
		return slices.Concat(samplePoints(count, float64(size)/float64(count), 0, size)...)
	}
	counts, opaque := map[color.NRGBA]int{}, 0
	art.eachOpaque(probes(picture.Size().X), probes(picture.Size().Y), func(x, y int, pixel color.NRGBA) {
		opaque++
		if art.inArea(x, y, noiseMax) {
			counts[pixel]++
		}
	})
	byCount := slices.SortedFunc(maps.Keys(counts), func(a, b color.NRGBA) int {
		return cmp.Or(counts[b]-counts[a], cmp.Compare(a.B, b.B), cmp.Compare(a.G, b.G), cmp.Compare(a.R, b.R))
	})
	flat := 0
	for _, colour := range byCount {
		_, away := nearestOf(art.colours, colour)
		isCommon := float64(counts[colour]) >= mainShareMin*float64(opaque)
		switch {
		case away <= sameMax:
			flat += counts[colour]
		case away > shadeMax && isCommon && len(art.colours) < mainColoursMax:
			art.colours = append(art.colours, colour)
			flat += counts[colour]
		}
	}
	if float64(flat) < flatShareMin*float64(opaque) {
		art.colours = nil
	}
	return art
}

// unmix returns the main colour that most of a tile's pixels have, if their mean is a mixture of main colours.
// Otherwise it returns the mean. aroundX and aroundY reach marginPixels beyond the tile's pixels xs and ys.
func (a flatArt) unmix(mean color.NRGBA, xs, ys, aroundX, aroundY []int) color.NRGBA {
	if a.isPlain(mean, xs, ys) {
		return mean
	}
	nearby := a.coloursAt(aroundX, aroundY)
	if !isBetween(mean, nearby) {
		return mean
	}
	votes := make([]int, len(nearby))
	a.eachOpaque(xs, ys, func(_, _ int, pixel color.NRGBA) {
		i, _ := nearestOf(nearby, pixel)
		votes[i]++
	})
	return nearby[slices.Index(votes, slices.Max(votes))]
}

// isPlain reports whether a tile lies in an area of one colour. It keeps that colour, however rare.
func (a flatArt) isPlain(mean color.NRGBA, xs, ys []int) bool {
	same, inArea := true, false
	a.eachOpaque(xs, ys, func(x, y int, pixel color.NRGBA) {
		same = same && distance(pixel, mean) <= noiseMax
		inArea = inArea || (same && a.inArea(x, y, noiseMax))
	})
	return same && inArea
}

// coloursAt returns the main colours that have an area among some pixels.
// It returns none if most of the pixels have other colours, as in a photo on a plain background.
func (a flatArt) coloursAt(xs, ys []int) (colours []color.NRGBA) {
	opaque, matching := 0, 0
	a.eachOpaque(xs, ys, func(x, y int, pixel color.NRGBA) {
		opaque++
		i, away := nearestOf(a.colours, pixel)
		if away > artefactMax {
			return
		}
		matching++
		if !slices.Contains(colours, a.colours[i]) && a.inArea(x, y, artefactMax) {
			colours = append(colours, a.colours[i])
		}
	})
	if 2*matching < opaque {
		return nil
	}
	return colours
}

// inArea reports whether a pixel has a similar neighbour both in its row and in its column.
// The pixels that smooth a border have not.
func (a flatArt) inArea(x, y, distanceMax int) bool {
	pixel, size := a.NRGBAAt(x, y), a.Size()
	similar := func(x, y int) bool {
		if x < 0 || y < 0 || x >= size.X || y >= size.Y {
			return false
		}
		other := a.NRGBAAt(x, y)
		return other.A >= alphaMin && distance(pixel, other) <= distanceMax
	}
	return (similar(x-1, y) || similar(x+1, y)) && (similar(x, y-1) || similar(x, y+1))
}

// eachOpaque visits the opaque pixels in some columns and rows, with full alpha.
func (a flatArt) eachOpaque(xs, ys []int, visit func(x, y int, pixel color.NRGBA)) {
	for _, y := range ys {
		for _, x := range xs {
			pixel := a.NRGBAAt(x, y)
			if pixel.A >= alphaMin {
				pixel.A = 0xff
				visit(x, y, pixel)
			}
		}
	}
}

// isBetween reports whether red, green and blue each lie within the range of some colours, apart from artefacts.
func isBetween(mean color.NRGBA, colours []color.NRGBA) bool {
	if len(colours) == 0 {
		return false
	}
	low, high := colours[0], colours[0]
	for _, c := range colours {
		low = color.NRGBA{R: min(low.R, c.R), G: min(low.G, c.G), B: min(low.B, c.B)}
		high = color.NRGBA{R: max(high.R, c.R), G: max(high.G, c.G), B: max(high.B, c.B)}
	}
	within := func(value, low, high uint8) bool {
		return int(value) >= int(low)-artefactMax && int(value) <= int(high)+artefactMax
	}
	return within(mean.R, low.R, high.R) && within(mean.G, low.G, high.G) && within(mean.B, low.B, high.B)
}

// nearestOf returns the index of the first colour that is nearest to a pixel, and its distance: 256 if there is none.
func nearestOf(colours []color.NRGBA, pixel color.NRGBA) (index, away int) {
	away = 256
	for i, colour := range colours {
		d := distance(colour, pixel)
		if d < away {
			index, away = i, d
		}
	}
	return index, away
}

func distance(a, b color.NRGBA) int {
	apart := func(a, b uint8) int { return int(max(a, b) - min(a, b)) }
	return max(apart(a.R, b.R), apart(a.G, b.G), apart(a.B, b.B))
}
