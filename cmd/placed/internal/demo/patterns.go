package demo

import (
	"math"
	"math/cmplx"
	"math/rand/v2"

	"github.com/placed-board/placed/board"
)

// pattern returns the colour of a tile as one of colourLetters. x and y count from the top left of an artwork.
type pattern func(x, y int) byte

// rainbow has the letters of a rainbow's colours.
const rainbow = "roygcbum"

// Each of these strings has the letters of colours that go well together.
var (
	// A pair is the two colours of a background.
	pairs = []string{"cb", "bB", "yo", "pm", "gG", "Bu", "#u", "um", "wl", "ro", "cw", "#B", "pw", "yw", "r#", "bc"}
	// A ramp runs from dark to bright.
	ramps = []string{"#Bumpoy", "#Bbcw", "#uroyw", "Bbcgy", "umpw", "#Buroy"}
	// A tricolour is the stripes of an invented flag.
	tricolours = []string{"cwm", "ryc", "uwo", "Gyc", "pwb", "roy", "Bcw", "uyu", "mwm", "Bwo", "rwc", "gwB", "upy"}
)

func pick[T any](random *rand.Rand, choices []T) T { return choices[random.IntN(len(choices))] }

// background returns a calm pattern in two colours.
func background(random *rand.Rand, width, height int) pattern {
	pair, size := pick(random, pairs), 3+min(width, height)/16
	polar := func(x, y int) (distance, angle float64) {
		return cmplx.Polar(complex(float64(x-width/2), float64(y-height/2)))
	}
	return pick(random, []pattern{
		func(_, _ int) byte { return pair[0] },                      // plain
		func(x, y int) byte { return pair[(x/size+y/size)%2] },      // a chessboard
		func(x, y int) byte { return pair[(x+y)/size/2%2] },         // slanted stripes
		func(x, y int) byte { return shade(pair, y, height, x, y) }, // a gradient
		func(x, y int) byte { // rays
			_, angle := polar(x, y)
			return pair[int((angle/math.Pi+1)*10)%2]
		},
		func(x, y int) byte { // rings
			distance, _ := polar(x, y)
			return pair[int(distance)/size%2]
		},
		func(x, y int) byte { // bricks
			if y%size == 0 || (x+y/size*size)%(2*size) == 0 {
				return pair[1]
			}
			return pair[0]
		},
		func(x, y int) byte { // a night sky
			if (x*x*31+y*y*17+x*y*7+x)%71 == 0 {
				return 'w'
			}
			return '#'
		},
	})
}

// shade returns the colour that lies at step of steps along a ramp. Between two colours, it dithers by the position.
func shade(ramp string, step, steps, x, y int) byte {
	thresholds := [4][4]int{{0, 8, 2, 10}, {12, 4, 14, 6}, {3, 11, 1, 9}, {15, 7, 13, 5}} // Bayer's matrix
	sixteenths := 16*(len(ramp)-1)*step/steps + thresholds[y%4][x%4]
	return ramp[min(sixteenths/16, len(ramp)-1)]
}

// flag returns a flag with stripes or a cross.
func flag(random *rand.Rand, width, height int) pattern {
	colours := pick(random, tricolours)
	return pick(random, []pattern{
		func(x, _ int) byte { return colours[3*x/width] },  // vertical stripes
		func(_, y int) byte { return colours[3*y/height] }, // horizontal stripes
		func(_, y int) byte { return colours[3*y/height] }, // again, so that they are twice as common
		func(_, y int) byte { return rainbow[len(rainbow)*y/height] },
		func(x, y int) byte { // a Nordic cross with a border
			fromCross := min(max(x-width/3, width/3-x), max(y-height/2, height/2-y))
			return colours[2-min(2, 12*fromCross/min(width, height))]
		},
	})
}

// landscape returns a sun above mountains and a lake.
func landscape(random *rand.Rand, width, height int) pattern {
	sky, shore, phase := pick(random, ramps), height*3/4, 100*random.Float64()
	sunX, sunY := width/4+random.IntN(width/2), height*2/5
	// ridge returns the y of a skyline of two sine waves. A higher steepness gives lower and narrower mountains.
	ridge := func(x int, steepness float64) int {
		along := steepness*float64(x)/float64(height) + phase
		return shore - int(float64(height)*(1.7+math.Sin(along)+0.4*math.Sin(2.7*along))/steepness)
	}
	return func(x, y int) byte {
		switch {
		case y >= shore:
			return shade("cbB", y-shore, height-shore, x/4, y)
		case y >= ridge(x, 17): // the near hills
			return '#'
		case y >= ridge(x, 9): // the far mountains
			return 'u'
		case math.Hypot(float64(x-sunX), float64(y-sunY)) < float64(height)/6:
			return 'w'
		}
		return shade(sky, y, shore, x, y)
	}
}

// fractal returns a Julia set.
func fractal(random *rand.Rand, width, height int) pattern {
	const stepsMax = 24
	ramp := pick(random, ramps)
	c := pick(random, []complex128{-0.8 + 0.156i, -0.4 + 0.6i, -0.7 + 0.35i, -0.835 - 0.232i, -0.123 + 0.745i})
	tileSize := 2.8 / float64(max(width, height))
	return func(x, y int) byte {
		z := complex(float64(x-width/2)*tileSize, float64(y-height/2)*tileSize)
		steps := 0
		for steps < stepsMax && real(z)*real(z)+imag(z)*imag(z) < 4 {
			z = z*z + c
			steps++
		}
		return shade(ramp, steps, stepsMax, x, y)
	}
}

// with returns the pattern with a sprite in the middle of an area. The sprite is enlarged as far as the area allows.
// colour replaces its "*".
func (below pattern) with(s sprite, area board.Rect, colour byte) pattern {
	scale := min(area.Width/s.width(), area.Height/s.height())
	box := board.Rect{Width: scale * s.width(), Height: scale * s.height()}
	box.X, box.Y = area.X+(area.Width-box.Width)/2, area.Y+(area.Height-box.Height)/2
	return func(x, y int) byte {
		if !box.Contains(board.Point{X: x, Y: y}) {
			return below(x, y)
		}
		switch letter := s.enlargedAt(x-box.X, y-box.Y, scale); letter {
		case transparent:
			return below(x, y)
		case '*':
			return colour
		default:
			return letter
		}
	}
}
