package demo

import (
	"math/rand/v2"
	"strings"

	"github.com/placed-board/placed/board"
)

const (
	// bannerRatio says that an artwork is a banner if it is this many times wider than high.
	bannerRatio = 3
	// captionedHeightMin is the height in tiles from which an artwork has room for a slogan below its sprite.
	captionedHeightMin = 40
	// dividedSideMin is the length in tiles from which a long area has room for two sprites.
	dividedSideMin = 44
	// spriteColours has the letters that the "*" of a sprite may stand for.
	spriteColours = "rrobmgcp"
	// textColours has the letters of the colours of texts.
	textColours = "wwy"
)

// slogans are the texts on the mural.
var slogans = strings.Split("HELLO,HOLA,SALUT,HALLO,CIAO,AHOY,WOW,YAY,ART,HI MUM,PEACE,PIXELS,GOSSIP,ACTORS,JOIN US,"+
	"TEAM BLUE,TEAM RED,CAT CLUB,BE KIND,FRIENDS,NIGHT SHIFT,WE WERE HERE,ONE MORE TILE,HOLD THE LINE,NO TILE LOST,"+
	"MADE WITH GO,STILL AWAKE,GOOD MORNING,PAINT WITH US,ONE TILE AT A TIME,EVERYBODY PAINTS,THIS IS OUR CORNER", ",")

// artist invents artworks from sprites, slogans and patterns.
type artist struct {
	random  *rand.Rand
	sprites []sprite // the one that was used longest ago first
	slogans []sprite // likewise
}

func newArtist(random *rand.Rand) *artist {
	a := &artist{random: random, sprites: loadSprites()}
	for _, slogan := range slogans {
		a.slogans = append(a.slogans, lettering(slogan))
	}
	return a
}

// invent returns a new artwork of a size.
func (a *artist) invent(width, height int) pattern {
	whole := board.Rect{Width: width, Height: height}
	roll := a.random.IntN(20) // of 20 artworks, 2 are landscapes, 1 is a fractal, 3 are flags, and the rest are sprites
	switch {
	case width >= bannerRatio*height:
		return a.addSlogan(background(a.random, width, height), whole)
	case roll < 2:
		return landscape(a.random, width, height)
	case roll < 3:
		return fractal(a.random, width, height)
	case roll < 6:
		middle := board.Rect{X: width / 6, Y: height / 6, Width: width * 2 / 3, Height: height * 2 / 3}
		return a.addSprite(flag(a.random, width, height), middle)
	case roll < 12 && height >= captionedHeightMin:
		above := board.Rect{Width: width, Height: height * 3 / 4}
		below := board.Rect{Y: above.Height, Width: width, Height: height - above.Height}
		return a.addSlogan(a.addSprite(background(a.random, width, height), above), below)
	}
	return a.addSprite(background(a.random, width, height), whole)
}

// addSprite puts a sprite into an area. It divides a long area, and puts a sprite into each part.
func (a *artist) addSprite(below pattern, area board.Rect) pattern {
	long, short := max(area.Width, area.Height), min(area.Width, area.Height)
	isLong := 2*long > 3*short // more than 3:2
	if isLong && long >= dividedSideMin {
		first, second := cut(area, 0.5)
		return a.addSprite(a.addSprite(below, first), second)
	}
	return a.add(below, area, a.sprites, spriteColours)
}

func (a *artist) addSlogan(below pattern, area board.Rect) pattern {
	return a.add(below, area, a.slogans, textColours)
}

// add puts the first of some sprites that fits into an area. It moves that sprite to the end, so that they take turns.
func (a *artist) add(below pattern, area board.Rect, sprites []sprite, colours string) pattern {
	for i, s := range sprites {
		if s.width() <= area.Width && s.height() <= area.Height {
			copy(sprites[i:], sprites[i+1:])
			sprites[len(sprites)-1] = s
			return below.with(s, area, pick(a.random, []byte(colours)))
		}
	}
	return below
}

// cut divides the longer side of a rectangle. The first part gets a share of it, from 0 to 1.
func cut(r board.Rect, share float64) (first, second board.Rect) {
	if r.Width < r.Height {
		return cutBelow(r, int(share*float64(r.Height)))
	}
	first, second = r, r
	first.Width = int(share * float64(r.Width))
	second.X, second.Width = r.X+first.Width, r.Width-first.Width
	return first, second
}

// cutBelow divides a rectangle below a number of rows.
func cutBelow(r board.Rect, rows int) (upper, lower board.Rect) {
	upper, lower = r, r
	upper.Height = rows
	lower.Y, lower.Height = r.Y+rows, r.Height-rows
	return upper, lower
}
