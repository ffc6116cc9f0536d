package board

import "reflect"

// SettingsPatch is a partial update of Settings; nil fields stay as they are. Lists are replaced as a whole.
// Each field has a row in SettingFields.
type SettingsPatch struct {
	Width        *int           `json:"width,omitempty"`
	Height       *int           `json:"height,omitempty"`
	Palette      []PaletteEntry `json:"palette,omitempty"`
	CooldownMs   *int64         `json:"cooldown_ms,omitempty"`
	RegionSize   *int           `json:"region_size,omitempty"`
	Frozen       *bool          `json:"frozen,omitempty"`
	Protected    *[]Rect        `json:"protected,omitempty"`
	Announcement *string        `json:"announcement,omitempty"` // without AnnouncementUntilMs it stays until it is removed
	// AnnouncementUntilMs is when the announcement ends, in Unix milliseconds.
	AnnouncementUntilMs *int64 `json:"announcement_until_ms,omitempty"`
	// Paused marks a freeze as temporary. A patch that sets Frozen and omits Paused clears Settings.Paused.
	Paused *bool `json:"paused,omitempty"`

	// OpenArea is the part of the board that is shown and can be painted. The zero Rect opens all of it.
	OpenArea *Rect `json:"open_area,omitempty"`

	SavedTurns *int `json:"saved_turns,omitempty"`

	Title   *string `json:"title,omitempty"`
	RulesID *string `json:"rules_id,omitempty"`
	LinksID *string `json:"links_id,omitempty"`
	LogoID  *string `json:"logo_id,omitempty"`

	RankingsOff *bool    `json:"rankings_off,omitempty"`
	Polling     *bool    `json:"polling,omitempty"`
	GroupsOff   *bool    `json:"groups_off,omitempty"`
	PinnedGroup *GroupID `json:"pinned_group,omitempty"`

	Curtain           *bool `json:"curtain,omitempty"`
	ProjectorNamesOff *bool `json:"projector_names_off,omitempty"`

	Private        *bool  `json:"private,omitempty"`
	KeepNames      *bool  `json:"keep_names,omitempty"`
	NewcomerWaitMs *int64 `json:"newcomer_wait_ms,omitempty"`
	Captcha        *bool  `json:"captcha,omitempty"`

	InvitesOnly    *bool   `json:"invites_only,omitempty"`
	BlockedWordsID *string `json:"blocked_words_id,omitempty"`

	// Limits per IP address; 0: use the value of the node's flag.
	ConnectionsPerAddress *int `json:"connections_per_address,omitempty"`
	RequestsPerSecond     *int `json:"requests_per_second,omitempty"`
	SignInsPerHour        *int `json:"sign_ins_per_hour,omitempty"`

	PlayersPerAddress *int `json:"players_per_address,omitempty"` // 0: the default

	unknown document // changes to settings that only newer releases know
}

// Empty reports whether the patch changes nothing.
func (p *SettingsPatch) Empty() bool {
	known := *p
	known.unknown = nil
	return reflect.ValueOf(known).IsZero() && len(p.unknown) == 0
}

// Apply returns a copy of s with the patch applied.
func (p *SettingsPatch) Apply(s Settings) Settings {
	if p.Frozen != nil {
		s.Paused = false
	}
	if p.RegionSize != nil {
		s.Regions = nil
	}
	if p.Private != nil {
		s.PrivateByHost = false
	}
	if p.Announcement != nil {
		s.AnnouncementUntilMs = 0
	}
	for _, f := range SettingFields {
		if f.IsPatched(p) {
			f.inSettings(&s).Set(reflect.Indirect(f.inPatch(p)))
		}
	}
	if p.Paused != nil {
		s.Paused = s.Paused && s.Frozen
	}
	s.setUnknown(p.unknown)
	return s
}

// Only returns the part of the patch for whose settings keep is true. Settings of newer releases stay in it.
func (p *SettingsPatch) Only(keep func(SettingField) bool) SettingsPatch {
	part := *p
	for _, f := range SettingFields {
		if !keep(f) {
			f.inPatch(&part).SetZero()
		}
	}
	return part
}
