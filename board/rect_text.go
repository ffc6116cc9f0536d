package board

import (
	"fmt"
	"strconv"
	"strings"
)

// FormatRect returns "x,y,width,height", the form that rectangles have in commands, URLs and messages.
// It is no String method, because every type that embeds Rect would inherit that method.
func FormatRect(r Rect) string { return fmt.Sprintf("%d,%d,%d,%d", r.X, r.Y, r.Width, r.Height) }

// ParseRect reads "x,y,width,height", without spaces. It checks only the form, so the result may not be Valid.
func ParseRect(text string) (r Rect, ok bool) {
	parts := strings.Split(text, ",")
	fields := []*int{&r.X, &r.Y, &r.Width, &r.Height}
	if len(parts) != len(fields) {
		return Rect{}, false
	}
	for i, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil {
			return Rect{}, false
		}
		*fields[i] = n
	}
	return r, true
}
