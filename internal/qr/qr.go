// Package qr draws QR codes for pages and terminals.
package qr

import (
	"fmt"
	"strings"

	goqr "github.com/piglig/go-qr"
)

// border is the light margin that scanners need, in modules.
const border = 4

// Code is a QR code with its border.
type Code struct{ code *goqr.QrCode }

// New encodes a text.
func New(text string) (Code, error) {
	code, err := goqr.EncodeText(text, goqr.Medium)
	return Code{code}, err
}

// Size returns the length of a side, in modules.
func (c Code) Size() int { return c.code.Size() + 2*border }

func (c Code) dark(x, y int) bool {
	x, y = x-border, y-border
	return min(x, y) >= 0 && max(x, y) < c.code.Size() && c.code.Module(x, y)
}

// Path returns the dark modules as an SVG path.
func (c Code) Path() string {
	var path strings.Builder
	for y := range c.Size() {
		for x := range c.Size() {
			if c.dark(x, y) {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x, y)
			}
		}
	}
	return path.String()
}

// Terminal returns the code as block characters, two modules each. ANSI escapes make it black on white in any colour scheme.
func (c Code) Terminal() string {
	blocks := map[[2]bool]rune{{false, false}: ' ', {true, false}: '▀', {false, true}: '▄', {true, true}: '█'}
	var text strings.Builder
	for y := 0; y < c.Size(); y += 2 {
		text.WriteString("\x1b[30;107m")
		for x := range c.Size() {
			text.WriteRune(blocks[[2]bool{c.dark(x, y), c.dark(x, y+1)}])
		}
		text.WriteString("\x1b[0m\n")
	}
	return text.String()
}
