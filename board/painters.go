package board

// PaintersMax is how many people a Painters lists. Beyond it, More is set.
const PaintersMax = 500

// Painters lists who has painted in a rectangle since some time.
type Painters struct {
	Placements int       `json:"placements"` // by all people, listed or not
	People     []Painter `json:"people"`     // sorted by most tiles, then most placements, then name
	More       bool      `json:"more"`       // more people have painted than are listed
}

// Painter is one person's share of a Painters. Times are Unix milliseconds.
type Painter struct {
	User          UserID `json:"user"`
	Tiles         int    `json:"tiles"`      // placements that still show
	Placements    int    `json:"placements"` // including those that were painted over or rolled back
	FirstMs       int64  `json:"first_ms"`
	LastMs        int64  `json:"last_ms"`
	BannedUntilMs int64  `json:"banned_until_ms"` // 0: not banned, or not looked up
}
