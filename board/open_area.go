package board

import (
	"cmp"
	"slices"
)

// Shown returns the part of the board that players see and paint: the open area, or else the whole board.
func (s *Settings) Shown() Rect { return cmp.Or(s.OpenArea, s.Bounds()) }

// outsideOpenArea returns up to four rectangles that cover the board around the open area.
func (s *Settings) outsideOpenArea() []Rect {
	open := s.Shown()
	right, bottom := open.X+open.Width, open.Y+open.Height
	sides := []Rect{
		{X: 0, Y: 0, Width: s.Width, Height: open.Y},
		{X: 0, Y: open.Y, Width: open.X, Height: open.Height},
		{X: right, Y: open.Y, Width: s.Width - right, Height: open.Height},
		{X: 0, Y: bottom, Width: s.Width, Height: s.Height - bottom},
	}
	return slices.DeleteFunc(sides, func(r Rect) bool { return !r.Valid() })
}

func (s *Settings) validateOpenArea(errs *errorList) {
	switch r := s.OpenArea; {
	case r == Rect{}:
	case !r.Valid() || r.Union(s.Bounds()) != s.Bounds():
		errs.addf("the open area %s is empty, or does not fit on a board of %dx%d tiles: "+
			"change the area and the size together, or choose another area", FormatRect(r), s.Width, s.Height)
	case len(s.Protected)+len(s.outsideOpenArea()) > ProtectedMax: // Public lists both
		errs.addf("there are %d protected areas, but with this open area at most %d are allowed",
			len(s.Protected), ProtectedMax-len(s.outsideOpenArea()))
	}
}
