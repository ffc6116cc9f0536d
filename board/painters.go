package board

const (
	// PaintersMax is the length of a page of Painters.People, unless the request sets a limit.
	PaintersMax = 500
	// PaintersLimitMax is the highest limit that a request may set.
	PaintersLimitMax = 5000
)

// Painters lists who has painted in a rectangle in some period.
type Painters struct {
	Placements int       `json:"placements"` // by all people, listed or not
	People     []Painter `json:"people"`     // one page, sorted by most tiles, then most placements, then ID
	More       bool      `json:"more"`       // more people follow this page
	Total      int       `json:"total"`      // people who match the query, on all pages
	Painters   int       `json:"painters"`   // people who have painted, whatever their name or network
	// Examined is how many painters the node has checked for a search or for Groups. If it is below Painters, those results may be incomplete.
	Examined int `json:"examined"`
	// Groups are the largest groups, largest first. Only the first page of a list without a search has them.
	Groups []PainterGroup `json:"groups,omitzero"`
	// Narrowed confirms that the node has applied the query's colour and joining times.
	Narrowed bool `json:"narrowed,omitempty"`
}

// Painter summarises one person's placements in the rectangle. Times are Unix milliseconds.
type Painter struct {
	User          UserID `json:"user"`
	Tiles         int    `json:"tiles"`      // placements that are still visible
	Placements    int    `json:"placements"` // including those that were painted over or rolled back
	FirstMs       int64  `json:"first_ms"`
	LastMs        int64  `json:"last_ms"`
	BannedUntilMs int64  `json:"banned_until_ms"` // 0: not banned, or not looked up

	ID         UserID `json:"id,omitempty"`         // routes accept it instead of a name. It equals User if the real ID is an erased name
	Network    string `json:"network,omitempty"`    // the ID of the network from which they joined; "" if it is not known
	ArrivedMs  int64  `json:"arrived_ms,omitempty"` // when they joined; set with Network
	Role       Role   `json:"role,omitempty"`
	RolledBack int    `json:"-"` // how many of Placements were rolled back; not sent to clients
	Proxy      string `json:"-"` // see PainterGroup; not sent to clients
}

// UnknownProxy is the Proxy of a network that looks like a proxy, but belongs to no well-known CDN.
// The evidence may be a header, which a troll can forge.
const UnknownProxy = "unknown"

// PainterGroup sums up the painters who joined from one network. Times are Unix milliseconds.
type PainterGroup struct {
	Network        string `json:"network"` // an opaque ID
	Names          int    `json:"names"`
	Staff          int    `json:"staff"` // how many of them are moderators or hosts
	Tiles          int    `json:"tiles"`
	Placements     int    `json:"placements"`
	FirstArrivedMs int64  `json:"first_arrived_ms"`
	LastArrivedMs  int64  `json:"last_arrived_ms"`
	ClosedUntilMs  int64  `json:"closed_until_ms"` // 0: newcomers may join from this network

	// Proxy is set if the network is really a proxy, so the painters may be strangers.
	// It is the name of a CDN, such as "cloudflare", or UnknownProxy.
	Proxy string `json:"proxy,omitempty"`
}

// PaintersQuery selects a page of painters. Only Rect is required. Times are Unix milliseconds.
type PaintersQuery struct {
	Rect    Rect
	SinceMs int64
	UntilMs int64 // placements after this time are left out; 0 for none
	// AsOfUntil counts the tiles that were visible at UntilMs, and not now. That saves reading the later history.
	AsOfUntil bool
	Search    string // a part of the name, in any case
	Network   string // the ID of a group
	Offset    int    // people to skip
	Limit     int    // 0 means PaintersMax

	Colour *Colour // only placements of this colour count; nil for all
	// JoinedSinceMs and JoinedUntilMs select people by Painter.ArrivedMs; 0 sets no limit.
	// Somebody whose arrival is not known counts as old.
	JoinedSinceMs, JoinedUntilMs int64
}

// Narrows reports whether the query has a colour or a joining time.
func (q *PaintersQuery) Narrows() bool {
	return q.Colour != nil || q.JoinedSinceMs != 0 || q.JoinedUntilMs != 0
}

// ChecksPeople reports whether the query selects people by their name, their network or their joining time.
func (q *PaintersQuery) ChecksPeople() bool {
	return q.Search != "" || q.Network != "" || q.JoinedSinceMs != 0 || q.JoinedUntilMs != 0
}
