package board

import "slices"

// Limits of settings.
const (
	CooldownMsMax        = 24 * 60 * 60 * 1000
	SavedTurnsMax        = 100
	PaletteMin           = 2
	PaletteMax           = 256
	PaletteNameBytesMax  = 32
	AnnouncementBytesMax = 500
	TitleCharsMax        = 60
	ProtectedMax         = 256
	WhyBytesMax          = 300
	SignInBytesMax       = 16
	// AddressLimitMax bounds ConnectionsPerAddress, RequestsPerSecond, SignInsPerHour and PlayersPerAddress.
	AddressLimitMax = 1_000_000
	// WholeBoardTilesMax is the largest board that clients can follow in full. On larger boards, they subscribe to the chunks in view.
	WholeBoardTilesMax = 4_000_000
)

// State says whether the board's data is ready. It is independent of Settings.Frozen.
type State string

// The states of a board.
const (
	StateLoaded  State = "open"    // the data is complete. Despite its value, this does not mean that people may place; see Settings.Frozen
	StateLoading State = "loading" // an import or restore is filling the board; no shard or region starts
)

// PaletteEntry is one colour of the palette. Entries are renamed, recoloured or closed, never removed.
type PaletteEntry struct {
	Name   string `json:"name"`
	RGB    uint32 `json:"rgb"`              // 0xRRGGBB
	Closed bool   `json:"closed,omitempty"` // still shown, but users can no longer choose it
}

// Settings is the board's configuration, stored as one versioned document. Operators change it while the board runs. The program itself sets
// Version, State, SignIn, PrivateByHost, OpensMs, ClosesMs and EndsMs.
type Settings struct {
	Version      uint64         `json:"version"`
	Width        int            `json:"width"`       // tiles
	Height       int            `json:"height"`      // tiles
	Palette      []PaletteEntry `json:"palette"`     // 2 to 256 entries; an entry's index is its Colour
	CooldownMs   int64          `json:"cooldown_ms"` // 0 to 24 h
	RegionSize   int            `json:"region_size"` // tiles; a multiple of 100
	Frozen       bool           `json:"frozen"`      // users cannot place; operators can still clear and roll back
	Protected    []Rect         `json:"protected"`   // areas in which users cannot place
	Announcement string         `json:"announcement"`
	// AnnouncementUntilMs is when the announcement ends, in Unix milliseconds; 0: it stays until it is removed.
	AnnouncementUntilMs int64 `json:"announcement_until_ms,omitempty"`
	// Plan lists the scheduled changes, earliest first.
	Plan  []PlannedChange `json:"plan,omitempty"`
	State State           `json:"state"`
	// OpensMs is when a frozen board is planned to unfreeze; 0: no opening is planned. It is never stored: Public derives it from Plan.
	OpensMs int64 `json:"opens_ms,omitempty"`
	// ClosesMs is when an unfrozen board is planned to freeze, for a pause or a closing; 0: never. Public derives it too.
	ClosesMs int64 `json:"closes_ms,omitempty"`
	// EndsMs is ClosesMs if that ends the event: it is no pause, and no opening is planned after it. Otherwise it is 0.
	EndsMs int64 `json:"ends_ms,omitempty"`
	// Paused marks a freeze as a pause, which moderators may end. A board that is Frozen but not Paused is closed.
	Paused bool `json:"paused,omitempty"`

	// Regions lists the regions that operators have split, merged or moved. Setting RegionSize empties the list.
	Regions []Region `json:"regions,omitempty"`

	// OpenArea is the part of the board that is shown and can be painted; zero: all of it. See Shown.
	OpenArea Rect `json:"open_area,omitzero"`

	// SavedTurns is how many unused turns a user can hold (Throttle); 0 means 1.
	SavedTurns int `json:"saved_turns,omitempty"`

	// Title is the event's name, one line of plain text. Without one, the board is called "placed".
	Title string `json:"title,omitempty"`
	// The IDs of the attachments; "": none.
	RulesID string `json:"rules_id,omitempty"`
	LinksID string `json:"links_id,omitempty"`
	LogoID  string `json:"logo_id,omitempty"`

	// RankingsOff turns rankings off: nothing is counted, and their routes answer 404.
	RankingsOff bool `json:"rankings_off,omitempty"`
	// Polling makes pages follow the live feed, which caches can serve, instead of opening a websocket.
	Polling bool `json:"polling,omitempty"`
	// GroupsOff hides all groups from players. The groups are kept.
	GroupsOff bool `json:"groups_off,omitempty"`
	// PinnedGroup is the group whose templates everybody sees; "": none.
	PinnedGroup GroupID `json:"pinned_group,omitempty"`

	// Curtain hides the board and the ending on projectors. Players see them as before.
	Curtain bool `json:"curtain,omitempty"`
	// ProjectorNamesOff keeps the names of players and groups off projectors.
	ProjectorNamesOff bool `json:"projector_names_off,omitempty"`

	// SignIn is how people sign in: open, invite, accounts, jwt or proxy. The node sets it at startup. It is "" on older boards.
	SignIn string `json:"sign_in,omitempty"`
	// Private hides the board from everybody who is not signed in.
	Private bool `json:"private,omitempty"`
	// PrivateByHost says that a host has made the board private, and so may publish it again.
	PrivateByHost bool `json:"private_by_host,omitempty"`
	// KeepNames reserves each name for its first user, if SignIn is "open". Without it, several people can use one name.
	KeepNames bool `json:"keep_names,omitempty"`
	// NewcomerWaitMs is how long a new identity waits before its first tile, 0 to 24 h. Invited guests do not wait.
	NewcomerWaitMs int64 `json:"newcomer_wait_ms,omitempty"`
	// Captcha makes newcomers solve a captcha before they get an identity. Invited guests need none.
	Captcha bool `json:"captcha,omitempty"`
	// InvitesOnly refuses newcomers without an invite, if SignIn is "open" or "accounts". Access says who stays.
	InvitesOnly bool `json:"invites_only,omitempty"`
	// BlockedWordsID is the attachment with the words that players may not use in names; "": none.
	BlockedWordsID string `json:"blocked_words_id,omitempty"`
	// Limits per IP address; 0: use the value of the node's flag.
	ConnectionsPerAddress int `json:"connections_per_address,omitempty"` // open connections
	RequestsPerSecond     int `json:"requests_per_second,omitempty"`     // HTTP requests
	SignInsPerHour        int `json:"sign_ins_per_hour,omitempty"`       // new identities
	// PlayersPerAddress is how many players' tiles one address may place; 0: it depends on who may join (limit.Budgets).
	PlayersPerAddress int `json:"players_per_address,omitempty"`

	stored document // the stored JSON, if it has fields from a newer release; see settings_stored.go
}

// SettingsRecord is one version of the settings, with who made it, when and why.
type SettingsRecord struct {
	Settings
	By   string `json:"by"`
	Why  string `json:"why"`
	AtMs int64  `json:"at_ms"`
}

// DefaultSettings returns the settings of a new board: 1000x1000 tiles, the default palette and a cooldown of five minutes.
func DefaultSettings() Settings {
	return Settings{
		Version: 1, Width: 1000, Height: 1000, Palette: DefaultPalette(), CooldownMs: 5 * 60 * 1000,
		RegionSize: BlockSize, Protected: []Rect{}, State: StateLoaded,
	}
}

// DefaultPalette returns the 16 colours of r/place in 2017.
func DefaultPalette() []PaletteEntry {
	return []PaletteEntry{
		{Name: "white", RGB: 0xffffff},
		{Name: "light grey", RGB: 0xe4e4e4},
		{Name: "grey", RGB: 0x888888},
		{Name: "black", RGB: 0x222222},
		{Name: "pink", RGB: 0xffa7d1},
		{Name: "red", RGB: 0xe50000},
		{Name: "orange", RGB: 0xe59500},
		{Name: "brown", RGB: 0xa06a42},
		{Name: "yellow", RGB: 0xe5d900},
		{Name: "light green", RGB: 0x94e044},
		{Name: "green", RGB: 0x02be01},
		{Name: "cyan", RGB: 0x00d3dd},
		{Name: "light blue", RGB: 0x0083c7},
		{Name: "blue", RGB: 0x0000ea},
		{Name: "magenta", RGB: 0xcf6ee4},
		{Name: "purple", RGB: 0x820080},
	}
}

// Bounds returns the board's tiles as a rectangle.
func (s *Settings) Bounds() Rect { return Rect{0, 0, s.Width, s.Height} }

// ColourWidth returns the number of bits that encode a colour under these settings.
func (s *Settings) ColourWidth() Width { return WidthFor(len(s.Palette)) }

// Whole reports whether the board is small enough for clients to follow all of it (WholeBoardTilesMax).
func (s *Settings) Whole() bool { return s.Width*s.Height <= WholeBoardTilesMax }

// HasChunk reports whether the chunk overlaps the board.
func (s *Settings) HasChunk(c ChunkID) bool { return c.Rect().Overlaps(s.Bounds()) }

// HasBlock reports whether the block overlaps the board.
func (s *Settings) HasBlock(b BlockID) bool { return b.Rect().Overlaps(s.Bounds()) }

// SavesTurns reports whether users can hold more than one turn.
func (s *Settings) SavesTurns() bool { return s.SavedTurns > 1 }

// CheckPlacement checks a user's placement against the settings, and returns a refusal or CodeOK.
func (s *Settings) CheckPlacement(p Point, c Colour) Code {
	switch {
	case s.State != StateLoaded:
		return CodeLoading
	case !s.Bounds().Contains(p):
		return CodeBounds
	case int(c) >= len(s.Palette) || s.Palette[c].Closed:
		return CodeColour
	case s.Frozen:
		return CodeFrozen
	case !s.Shown().Contains(p), slices.ContainsFunc(s.Protected, func(r Rect) bool { return r.Contains(p) }):
		return CodeProtected
	}
	return CodeOK
}

// Public returns the settings that everybody may see. It omits the sign-in mode, the private settings,
// the listed regions, which contain nodes' addresses, and the plan, which contains operators' names.
// Of the plan, it reveals only the time of the next planned opening or closing,
// and whether that ends the event.
// It lists the board outside the open area as protected, for clients that do not know open areas.
func (s *Settings) Public() Settings {
	public := *s
	public.Plan, public.Regions, public.SignIn, public.PrivateByHost = nil, nil, "", false
	public.Protected = append(slices.Clip(s.Protected), s.outsideOpenArea()...)
	for _, f := range SettingFields {
		if f.Private {
			f.inSettings(&public).SetZero()
		}
	}
	flip, planned := s.nextFlip()
	if s.Frozen {
		public.OpensMs = flip.Change.AtMs
	} else {
		public.ClosesMs = flip.Change.AtMs
	}
	if planned && flip.Next.StaysClosed() {
		public.EndsMs = flip.Change.AtMs
	}
	return public
}
