package board

import (
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"
)

// Limits of settings.
const (
	CooldownMsMax        = 24 * 60 * 60 * 1000
	PaletteMin           = 2
	PaletteMax           = 256
	PaletteNameBytesMax  = 32
	AnnouncementBytesMax = 500
	ProtectedMax         = 256
	WhyBytesMax          = 300
	SignInBytesMax       = 16
	// AddressLimitMax bounds ConnectionsPerAddress, RequestsPerSecond and SignInsPerHour.
	AddressLimitMax = 1_000_000
	// WholeBoardTilesMax is the largest board that is sent whole; above it sessions subscribe to the chunks in view.
	WholeBoardTilesMax = 4_000_000
)

// State says whether the board is open or still loading.
type State string

// The states of a board.
const (
	StateOpen    State = "open"
	StateLoading State = "loading" // import or restore fills the board; no shard or region starts
)

// PaletteEntry is one colour of the palette. Entries are renamed, recoloured or closed, never removed.
type PaletteEntry struct {
	Name   string `json:"name"`
	RGB    uint32 `json:"rgb"`              // 0xRRGGBB
	Closed bool   `json:"closed,omitempty"` // still shown, but users can no longer choose it
}

// Settings is the board's configuration, stored as one versioned document. Operators change it while the board runs. The program itself sets
// Version, State, SignIn, OpensMs and ClosesMs.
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
	// AnnouncementUntilMs is when the announcement ends, in Unix milliseconds; 0: when it is removed.
	AnnouncementUntilMs int64 `json:"announcement_until_ms,omitempty"`
	// Plan lists the scheduled changes, earliest first.
	Plan  []PlannedChange `json:"plan,omitempty"`
	State State           `json:"state"`
	// OpensMs is when a frozen board opens by its plan, in Unix milliseconds; 0: no opening is planned. Only Public sets it, from the plan.
	OpensMs int64 `json:"opens_ms,omitempty"`
	// ClosesMs is when an open board closes by its plan. It works like OpensMs.
	ClosesMs int64 `json:"closes_ms,omitempty"`
	// Paused tells players that a frozen board has only stopped for a while. A frozen board without it is closed.
	Paused bool `json:"paused,omitempty"`

	// SignIn is how people sign in: open, invite, accounts, jwt or proxy. The node sets it when it starts; "": the board is older than this field.
	SignIn string `json:"sign_in,omitempty"`
	// KeepNames makes a name chosen in open sign-in belong to whoever took it first. Without it, several people can use one name.
	KeepNames bool `json:"keep_names,omitempty"`
	// NewcomerWaitMs is how long a new identity waits before its first tile, 0 to 24 h. Invited guests do not wait.
	NewcomerWaitMs int64 `json:"newcomer_wait_ms,omitempty"`
	// The limits of one network address; 0: the node's flags decide.
	ConnectionsPerAddress int `json:"connections_per_address,omitempty"` // open connections
	RequestsPerSecond     int `json:"requests_per_second,omitempty"`     // HTTP requests
	SignInsPerHour        int `json:"sign_ins_per_hour,omitempty"`       // new guests

	stored document // the stored JSON, if it has fields that this version does not know; otherwise nil
}

// SettingsRecord is one version of the settings, with who made it, when and why.
type SettingsRecord struct {
	Settings
	By   string `json:"by"`
	Why  string `json:"why"`
	AtMs int64  `json:"at_ms"`
}

// DefaultSettings returns the settings of a new board: 1000x1000 tiles, the 16 colours of 2017, five minutes.
func DefaultSettings() Settings {
	return Settings{
		Version: 1, Width: 1000, Height: 1000, Palette: DefaultPalette(), CooldownMs: 5 * 60 * 1000,
		RegionSize: BlockSize, Protected: []Rect{}, State: StateOpen,
	}
}

// DefaultPalette returns the 16 colours of 2017.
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

// Whole reports whether the board is small enough to be sent whole.
func (s *Settings) Whole() bool { return s.Width*s.Height <= WholeBoardTilesMax }

// HasChunk reports whether the chunk overlaps the board.
func (s *Settings) HasChunk(c ChunkID) bool { return c.Rect().Meets(s.Bounds()) }

// HasBlock reports whether the block overlaps the board.
func (s *Settings) HasBlock(b BlockID) bool { return b.Rect().Meets(s.Bounds()) }

// Validate returns every invalid value, joined into one error.
func (s *Settings) Validate() error {
	var errs []error
	fail := func(format string, a ...any) { errs = append(errs, fmt.Errorf(format, a...)) }
	if s.Width < 1 || s.Width > SideMax {
		fail("width %d is not possible: a board has 1 to %d tiles a side", s.Width, SideMax)
	}
	if s.Height < 1 || s.Height > SideMax {
		fail("height %d is not possible: a board has 1 to %d tiles a side", s.Height, SideMax)
	}
	if s.CooldownMs < 0 || s.CooldownMs > CooldownMsMax {
		fail("a cooldown of %g hours is not possible: use 0 to 24", float64(s.CooldownMs)/(60*60*1000))
	}
	if s.RegionSize < BlockSize || s.RegionSize > SideMax || s.RegionSize%BlockSize != 0 {
		fail("region size %d is not possible: use a multiple of %d, up to %d", s.RegionSize, BlockSize, SideMax)
	}
	if n := len(s.Palette); n < PaletteMin || n > PaletteMax {
		fail("palette of %d colours is not within %d..%d", n, PaletteMin, PaletteMax)
	}
	for i, e := range s.Palette {
		if e.RGB > 0xffffff {
			fail("palette entry %d: colour %#x is not within 0..0xffffff", i, e.RGB)
		}
		if e.Name == "" || len(e.Name) > PaletteNameBytesMax || !utf8.ValidString(e.Name) {
			fail("palette entry %d: name must have 1..%d bytes of UTF-8", i, PaletteNameBytesMax)
		}
	}
	if len(s.Palette) > 0 && !slices.ContainsFunc(s.Palette, func(e PaletteEntry) bool { return !e.Closed }) {
		fail("every palette entry is closed: freeze the board instead")
	}
	if len(s.Protected) > ProtectedMax {
		fail("%d protected areas are more than %d", len(s.Protected), ProtectedMax)
	}
	for _, r := range s.Protected {
		if !r.Valid() {
			fail("the protected area %d,%d,%d,%d is empty, or reaches beyond the %d tiles of the largest board's side", r.X, r.Y, r.Width, r.Height, SideMax)
		}
	}
	if n := len(s.Announcement) - AnnouncementBytesMax; n > 0 {
		fail("the announcement is %d bytes too long, at most %d are possible", n, AnnouncementBytesMax)
	}
	if !utf8.ValidString(s.Announcement) {
		fail("the announcement is not UTF-8")
	}
	if s.AnnouncementUntilMs < 0 || s.AnnouncementUntilMs > 0 && s.Announcement == "" {
		fail("there is no announcement that could end at that time: give one too")
	}
	if s.OpensMs != 0 || s.ClosesMs != 0 {
		fail("opens_ms and closes_ms follow from the plan and cannot be set: plan a change of frozen instead")
	}
	if s.NewcomerWaitMs < 0 || s.NewcomerWaitMs > CooldownMsMax {
		fail("the newcomers' wait must be between 0 and 24 hours")
	}
	if len(s.SignIn) > SignInBytesMax {
		fail("the sign-in mode has %d bytes, at most %d are allowed", len(s.SignIn), SignInBytesMax)
	}
	for _, limit := range []struct {
		name  string
		value int
	}{
		{"connections per address", s.ConnectionsPerAddress},
		{"requests per second", s.RequestsPerSecond},
		{"sign-ins per hour", s.SignInsPerHour},
	} {
		if limit.value < 0 || limit.value > AddressLimitMax {
			fail("%s: %d is not within 0..%d", limit.name, limit.value, AddressLimitMax)
		}
	}
	if err := s.validatePlan(); err != nil {
		errs = append(errs, err)
	}
	if s.State != StateOpen && s.State != StateLoading {
		fail("state %q is neither %q nor %q", s.State, StateOpen, StateLoading)
	}
	return errors.Join(errs...)
}

// ValidateChange checks next as the successor of s: valid by itself, without removing a palette entry. Changes that it plans must still be
// valid when they are due.
func (s *Settings) ValidateChange(next *Settings) error {
	err := next.Validate()
	if len(next.Palette) < len(s.Palette) {
		err = errors.Join(err, fmt.Errorf("palette shrinks from %d to %d colours: close entries instead", len(s.Palette), len(next.Palette)))
	}
	if fault := s.validatePlanOf(next); fault != nil {
		err = errors.Join(err, fault)
	}
	return err
}

// CheckPlacement checks a user's placement against the settings, and returns a refusal or CodeOK.
func (s *Settings) CheckPlacement(p Point, c Colour) Code {
	switch {
	case s.State != StateOpen:
		return CodeLoading
	case p.X < 0 || p.Y < 0 || p.X >= s.Width || p.Y >= s.Height:
		return CodeBounds
	case int(c) >= len(s.Palette) || s.Palette[c].Closed:
		return CodeColour
	case s.Frozen:
		return CodeFrozen
	case slices.ContainsFunc(s.Protected, func(r Rect) bool { return r.Contains(p) }):
		return CodeProtected
	}
	return CodeOK
}

// Errors of operators' requests, shared by all layers.
var (
	// ErrConflict means that settings were changed by somebody else since the version that a change was based on.
	ErrConflict = errors.New("settings were changed since: read them again")
	// ErrRefused is wrapped by refusals: nothing has changed, and the rest of the message says why.
	ErrRefused = errors.New("refused")
	// ErrUnknown is wrapped when a write may or may not have been applied. Check the status before retrying.
	ErrUnknown = errors.New("outcome unknown: look at the status and ask again")
)
