package archive

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/textfile"
)

// parser turns the fields of a row into a Row.
type parser struct {
	columns columns
	layout  Layout
	colours map[uint32]board.Colour // by value
}

func newParser(c columns, l Layout) *parser {
	p := &parser{columns: c, layout: l, colours: map[uint32]board.Colour{}}
	for i := len(l.Palette) - 1; i >= 0; i-- {
		p.colours[l.Palette[i].RGB] = board.Colour(i)
	}
	return p
}

func (p *parser) row(fields []string, row *Row) (err error) {
	c := &p.columns
	*row = Row{}
	if c.shape == ShapePxls {
		if fields, row.Unranked, err = pxlsFields(fields); err != nil {
			return err
		}
	}
	if len(fields) != c.count {
		return fmt.Errorf("%d columns instead of %d", len(fields), c.count)
	}
	if row.AtMs, err = parseTime(fields[c.time]); err != nil {
		return err
	}
	if row.User, err = userOf(textfile.UnescapeCell(strings.TrimSpace(fields[c.user]))); err != nil {
		return fmt.Errorf("user %q: %w", fields[c.user], err)
	}
	if row.Colour, err = p.colour(fields[c.colour]); err != nil {
		return err
	}
	if c.separate {
		x, errX := parseInteger(fields[c.x])
		y, errY := parseInteger(fields[c.y])
		if l := &p.layout; mayBeThousands(fields[c.x], x, l.Origin.X, l.Width) || mayBeThousands(fields[c.y], y, l.Origin.Y, l.Height) {
			return fmt.Errorf("coordinates %q, %q are ambiguous: save them without decimals or thousands separators", fields[c.x], fields[c.y])
		}
		if err := errors.Join(errX, errY); err != nil {
			return fmt.Errorf("coordinates %q, %q are not whole numbers: write them like 1200", fields[c.x], fields[c.y])
		}
		row.Area, err = p.area(x, y, x, y)
		return err
	}
	row.Area, err = p.coordinate(fields[c.x])
	return err
}

// mayBeThousands reports whether a text such as "1,000" is ambiguous: it was parsed as n, but n*1000 is on the board too.
func mayBeThousands(text string, n, origin, size int) bool {
	text = strings.TrimSpace(text)
	return n != 0 && origin <= n*1000 && n*1000 < origin+size && (strings.HasSuffix(text, ",000") || strings.HasSuffix(text, ".000"))
}

// parseInteger reads a number, also one that pandas or a spreadsheet has written as 12.0, 12,0 or 1.20E+01. It refuses 1.2E+03,
// which may be any number from 1150 to 1249.
func parseInteger(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err == nil {
		return n, nil
	}
	text = strings.Replace(text, "\u2212", "-", 1) // the minus sign of some locales
	mantissa, exponent, scientific := strings.Cut(strings.ToUpper(strings.TrimSpace(text)), "E")
	whole, decimals := mantissa, ""
	if i := strings.IndexAny(mantissa, ".,"); i > 0 {
		whole, decimals = mantissa[:i], mantissa[i+1:]
	}
	shift := 0
	if scientific {
		shift, err = strconv.Atoi(exponent)
	}
	if scientific && err != nil || shift < 0 || shift > len(decimals) || strings.Trim(decimals[shift:], "0") != "" {
		return 0, fmt.Errorf("%q is not a whole number", text)
	}
	return strconv.Atoi(whole + decimals[:shift])
}

func (p *parser) colour(text string) (board.Colour, error) {
	if p.columns.indexed {
		n, err := parseInteger(text)
		if err != nil || n < 0 || n >= len(p.layout.Palette) {
			return 0, fmt.Errorf("colour %q is not within 0..%d", text, len(p.layout.Palette)-1)
		}
		return board.Colour(n), nil
	}
	digits, hasHash := strings.CutPrefix(strings.TrimSpace(text), "#")
	value, err := strconv.ParseUint(digits, 16, 24)
	if err != nil || !hasHash || len(digits) != 6 {
		return 0, fmt.Errorf("colour %q is not of the form #RRGGBB", text)
	}
	c, ok := p.colours[uint32(value)]
	if !ok {
		return 0, fmt.Errorf("colour %q is not in the palette of %d colours", text, len(p.layout.Palette))
	}
	return c, nil
}

// coordinate parses "x,y", "x1,y1,x2,y2" and, where the shape has circles, "x,y,r" and "{X: x, Y: y, R: r}".
func (p *parser) coordinate(text string) (Area, error) {
	invalid := func() (Area, error) {
		return Area{}, fmt.Errorf("coordinate %q is not valid in a file of %s", text, p.columns.shape)
	}
	inner, circle := text, false
	if strings.HasPrefix(text, "{") && strings.HasSuffix(text, "}") {
		inner, circle = text[1:len(text)-1], true
	}
	var n [4]int
	count := 0
	for part := range strings.SplitSeq(inner, ",") {
		if count == len(n) {
			return invalid()
		}
		part = strings.TrimSpace(part)
		if circle {
			name := []string{"X:", "Y:", "R:", ""}[count]
			value, ok := strings.CutPrefix(part, name)
			if name == "" || !ok {
				return invalid()
			}
			part = strings.TrimSpace(value)
		}
		v, err := strconv.Atoi(part)
		if err != nil {
			return invalid()
		}
		n[count] = v
		count++
	}
	switch {
	case count == 2 && !circle:
		return p.area(n[0], n[1], n[0], n[1])
	case count == 4 && !circle:
		return p.area(n[0], n[1], n[2], n[3])
	case count == 3 && p.columns.circles:
		return p.circle(n[0], n[1], n[2])
	}
	return invalid()
}

// errOutside means that a row has no tile on the board.
var errOutside = errors.New("outside of the board")

// coordinateMax bounds coordinates, so that sums of them cannot overflow.
const coordinateMax = 1 << 20

// area returns the rectangle between two corners in file coordinates, both inclusive.
// If it crosses an edge of the board, the area is clipped.
func (p *parser) area(x1, y1, x2, y2 int) (Area, error) {
	for _, v := range [...]int{x1, y1, x2, y2} {
		if v > coordinateMax || v < -coordinateMax {
			return Area{}, fmt.Errorf("coordinate %d is outside of every board", v)
		}
	}
	o := p.layout.Origin
	r := board.Rect{X: x1 - o.X, Y: y1 - o.Y, Width: x2 - x1 + 1, Height: y2 - y1 + 1}
	if r.Width < 1 || r.Height < 1 {
		return Area{}, fmt.Errorf("rectangle from (%d,%d) to (%d,%d) has no tiles", x1, y1, x2, y2)
	}
	left, top := max(r.X, 0), max(r.Y, 0)
	right, bottom := min(r.X+r.Width, p.layout.Width), min(r.Y+r.Height, p.layout.Height)
	inside := board.Rect{X: left, Y: top, Width: right - left, Height: bottom - top}
	if inside.Width < 1 || inside.Height < 1 {
		x, y := x2, y2
		if r.X < 0 || r.Y < 0 {
			x, y = x1, y1
		}
		return Area{}, fmt.Errorf("coordinate (%d,%d) is %w, which has (%d,%d) to (%d,%d)", x, y, errOutside,
			o.X, o.Y, o.X+p.layout.Width-1, o.Y+p.layout.Height-1)
	}
	if inside.Width*inside.Height > AreaTilesMax {
		return Area{}, fmt.Errorf("area of %d tiles, at most %d", inside.Width*inside.Height, AreaTilesMax)
	}
	if inside != r {
		return Area{Rect: r, Clip: inside}, nil
	}
	return Area{Rect: r}, nil
}

// circle returns the tiles within a radius.
func (p *parser) circle(x, y, radius int) (Area, error) {
	if radius < 0 || radius > coordinateMax || x > coordinateMax || x < -coordinateMax || y > coordinateMax || y < -coordinateMax {
		return Area{}, fmt.Errorf("circle around (%d,%d) with radius %d is outside of every board", x, y, radius)
	}
	a, err := p.area(x-radius, y-radius, x+radius, y+radius)
	a.Circle = true
	return a, err
}
