package board

// PaintersMax limits the length of Painters.People.
const PaintersMax = 500

// Painters lists who has painted in a rectangle since some time.
type Painters struct {
	Placements int       `json:"placements"` // by all people, listed or not
	People     []Painter `json:"people"`     // sorted by most tiles, then most placements, then name
	More       bool      `json:"more"`       // more people have painted than are listed
}

// Painter summarises one person's placements in the rectangle. Times are Unix milliseconds.
type Painter struct {
	User          UserID `json:"user"`
	Tiles         int    `json:"tiles"`      // placements that are still visible
	Placements    int    `json:"placements"` // including those that were painted over or rolled back
	FirstMs       int64  `json:"first_ms"`
	LastMs        int64  `json:"last_ms"`
	BannedUntilMs int64  `json:"banned_until_ms"` // 0: not banned, or not looked up
}
