package board

import "errors"

// FinishedEvent is an event that a host has ended by starting the next one. A board's first event has the number 1.
// Times are Unix milliseconds.
type FinishedEvent struct {
	Number  int    `json:"number"`
	Title   string `json:"title"`    // the board's title when it closed, unless a host has corrected it
	StartMs int64  `json:"start_ms"` // when the event before it ended; 0 for the first
	EndMs   int64  `json:"end_ms"`
	Path    string `json:"path"` // the URL path of its page, relative to the board's page

	// X, Y, Width and Height enclose all that the board showed between the event's first tile and its closing.
	X      int  `json:"x,omitempty"`
	Y      int  `json:"y,omitempty"`
	Width  int  `json:"width"`
	Height int  `json:"height"`
	Hidden bool `json:"hidden,omitempty"` // only the staff can see the event
}

// EventCorrection changes a finished event. A nil field stays as it is.
type EventCorrection struct {
	Title  *string `json:"title,omitempty"`
	Hidden *bool   `json:"hidden,omitempty"`
}

// Validate returns an error if the correction is empty, or if its title is not valid.
func (c EventCorrection) Validate() error {
	switch {
	case c.Title != nil:
		return checkLine("the title", *c.Title, TitleCharsMax)
	case c.Hidden == nil:
		return errors.New("nothing would change: give a title, or say whether the event is hidden")
	}
	return nil
}

// EventEffect says what a rollback, a removal or an undo would do to a finished event.
type EventEffect struct {
	Number int `json:"number"`
	// Placements is how many would leave the event's page, or return to it. It is 0 if only a stamp or a clear would.
	Placements int `json:"placements"`
	// LeftOut is true if the event stays as it is, although the requested period reaches into it.
	LeftOut bool `json:"left_out,omitempty"`
}
