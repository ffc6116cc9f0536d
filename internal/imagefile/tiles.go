package imagefile

import (
	"image"
	"image/color"
	"math"

	"github.com/placed-board/placed/board"
)

// The page does the same in client/web/src/features/templates. Both must give the tiles in testdata/tiles.json.
const (
	alphaMin      = 128 // pixels with less are transparent
	samplesMax    = 16  // a larger tile is sampled at this many points along each side
	solidShareMin = 0.1 // a picture counts as dotted if less than this share of its painted tiles is fully opaque
)

// HeightAt returns the height in tiles that keeps a picture's proportions at a width in tiles.
func HeightAt(picture *Picture, width int) int {
	side := float64(picture.Size().X) / float64(width)
	return max(1, round(float64(picture.Size().Y)/side))
}

// Tiles scales a picture to a width in tiles, and gives each tile the nearest colour that is not closed. The result lies at (0,0).
// offPalette counts the tiles that do not get their exact colour. The caller limits the size; see HeightAt.
func Tiles(picture *Picture, width int, palette []board.PaletteEntry) (tiles board.Stamp, offPalette int) {
	pixelAt, nearest := picture.NRGBAAt, matcher(palette)
	if width != picture.Size().X {
		pixelAt = scale(picture, width).NRGBAAt
	}
	tiles.Rect = board.Rect{Width: width, Height: HeightAt(picture, width)}
	tiles.Colours = make([]int16, width*tiles.Rect.Height)
	for i := range tiles.Colours {
		pixel := pixelAt(i%width, i/width)
		if pixel.A < alphaMin {
			tiles.Colours[i] = board.Transparent
			continue
		}
		colour, exact := nearest(pixel)
		tiles.Colours[i] = int16(colour)
		if !exact {
			offPalette++
		}
	}
	return tiles, offPalette
}

// scale returns a picture with one pixel per tile. In a dotted picture, a tile is the average of all its opaque pixels.
// Otherwise only its middle counts, because its border may hold a grid line or a neighbour's colour.
func scale(picture *Picture, width int) *image.NRGBA {
	part := 1.0
	tiles, painted, solid := average(picture, width, part, 0)
	if float64(solid) >= solidShareMin*float64(painted) {
		part = 0.5
		tiles, _, _ = average(picture, width, part, 0.5)
	}
	if width < picture.Size().X {
		unmixTiles(findFlatArt(picture), tiles, part)
	}
	return tiles
}

// unmixTiles replaces the averages that mix the colours of flat art. part is the one that average has used.
func unmixTiles(art flatArt, tiles *image.NRGBA, part float64) {
	if len(art.colours) == 0 {
		return
	}
	columns, rows := tilePoints(art.Picture, tiles.Rect.Dx(), part, 0)
	aroundColumns, aroundRows := tilePoints(art.Picture, tiles.Rect.Dx(), part, marginPixels)
	for y, ys := range rows {
		for x, xs := range columns {
			mean := tiles.NRGBAAt(x, y)
			if mean.A != 0 {
				tiles.SetNRGBA(x, y, art.unmix(mean, xs, ys, aroundColumns[x], aroundRows[y]))
			}
		}
	}
}

// tilePoints returns the pixels in the middle part of each column and row of tiles, and margin more on each side.
func tilePoints(picture *Picture, width int, part, margin float64) (columns, rows [][]int) {
	size, height := picture.Size(), HeightAt(picture, width)
	tileWidth, tileHeight := float64(size.X)/float64(width), float64(size.Y)/float64(height)
	if size.X%width == 0 { // probably enlarged pixel art: keep the tiles square, even if rows are left over
		tileHeight = tileWidth
	}
	columns = samplePoints(width, tileWidth, part+2*margin/tileWidth, size.X)
	rows = samplePoints(height, tileHeight, part+2*margin/tileHeight, size.Y)
	return columns, rows
}

// average averages the opaque pixels in the middle of each tile. part is the share of each side that it looks at. A tile stays transparent if
// less than opaqueMin of those pixels is opaque. It also counts the tiles that it painted, and those without a transparent pixel.
func average(picture *Picture, width int, part, opaqueMin float64) (tiles *image.NRGBA, painted, solid int) {
	columns, rows := tilePoints(picture, width, part, 0)
	tiles = image.NewNRGBA(image.Rect(0, 0, len(columns), len(rows)))
	for row, ys := range rows {
		for column, xs := range columns {
			var r, g, b, opaque int
			for _, y := range ys {
				for _, x := range xs {
					if pixel := picture.NRGBAAt(x, y); pixel.A >= alphaMin {
						r, g, b, opaque = r+int(pixel.R), g+int(pixel.G), b+int(pixel.B), opaque+1
					}
				}
			}
			if opaque == 0 || float64(opaque) < opaqueMin*float64(len(xs)*len(ys)) {
				continue
			}
			mean := func(sum int) uint8 { return uint8((2*sum + opaque) / (2 * opaque)) }
			tiles.SetNRGBA(column, row, color.NRGBA{R: mean(r), G: mean(g), B: mean(b), A: 0xff})
			painted++
			if opaque == len(xs)*len(ys) {
				solid++
			}
		}
	}
	return tiles, painted, solid
}

// samplePoints returns, for each of count tiles along one side, the pixels whose centres lie in its middle part. Each tile gets at least one.
func samplePoints(count int, side, part float64, size int) [][]int {
	points := make([][]int, count)
	for i := range points {
		centre := float64((float64(i) + 0.5) * side) // the conversion forbids a fused multiply-add, which would round differently from the page
		from := max(0, round(centre-side*part/2))
		length := min(size, round(centre+side*part/2)) - from
		if length <= 1 {
			points[i] = []int{min(size-1, int(centre))}
			continue
		}
		samples := min(length, samplesMax)
		for n := range samples {
			points[i] = append(points[i], from+(2*n+1)*length/(2*samples))
		}
	}
	return points
}

func round(x float64) int { return int(math.Round(x)) }
