package board

import (
	"reflect"
	"slices"
	"strings"
)

// SettingKind says how a setting is checked and shown.
type SettingKind uint8

// The kinds of settings. The table SettingFields says all there is to say about a plain setting, which is any kind but SettingSpecial.
const (
	SettingSpecial      SettingKind = iota // Settings.Validate and placed ctl have code of their own for it
	SettingSwitch                          // a bool
	SettingCount                           // an int from 0 to Max
	SettingMilliseconds                    // an int64 from 0 to Max
)

// SettingField describes one setting that can be changed while the board runs.
type SettingField struct {
	Name    string // the JSON name in Settings and in SettingsPatch
	Role    Role   // who may change it, besides operators. With RoleNone, only operators may
	Private bool   // Settings.Public leaves it out
	// KeepIfOmitted keeps the value when a request replaces all settings and leaves this one out. Set it for every new setting,
	// because a program that follows the manual may not know it.
	KeepIfOmitted bool

	// The rest is only for plain settings.
	Kind  SettingKind
	Label string // its name for operators
	Max   int64
	Zero  string // what 0 means, if it has a special meaning
}

const byNodeFlag = "set by each node's flag"

// SettingFields has a row for each field of SettingsPatch. placed ctl prints the plain settings in this order. Callers must not change it.
var SettingFields = []SettingField{
	{Name: "width", Role: RoleHost},
	{Name: "height", Role: RoleHost},
	{Name: "open_area", Role: RoleHost, KeepIfOmitted: true},
	{Name: "palette", Role: RoleHost},
	{Name: "cooldown_ms", Role: RoleHost},
	{Name: "region_size"},
	{Name: "frozen", Role: RoleModerator},
	{Name: "paused", Role: RoleModerator, KeepIfOmitted: true},
	{Name: "protected", Role: RoleModerator},
	{Name: "announcement", Role: RoleHost},
	{Name: "announcement_until_ms", Role: RoleHost},
	{Name: "title", Role: RoleHost, KeepIfOmitted: true},
	{Name: "rules_id", Role: RoleHost, KeepIfOmitted: true},
	{Name: "links_id", Role: RoleHost, KeepIfOmitted: true},
	{Name: "logo_id", Role: RoleHost, KeepIfOmitted: true},
	{Name: "blocked_words_id", Role: RoleHost, Private: true, KeepIfOmitted: true},
	{Name: "pinned_group", Role: RoleHost, KeepIfOmitted: true},

	{Name: "groups_off", Label: "groups off", Kind: SettingSwitch, Role: RoleHost, KeepIfOmitted: true},
	{Name: "saved_turns", Label: "saved turns", Kind: SettingCount, Max: SavedTurnsMax, Zero: "1", Role: RoleHost, KeepIfOmitted: true},
	{Name: "private", Label: "private", Kind: SettingSwitch, Role: RoleHost, KeepIfOmitted: true},
	{Name: "keep_names", Label: "keep names", Kind: SettingSwitch, Role: RoleHost, Private: true, KeepIfOmitted: true},
	{
		Name: "invites_only", Label: "invites only", Kind: SettingSwitch,
		Role: RoleHost, Private: true, KeepIfOmitted: true,
	},
	{Name: "newcomer_wait_ms", Label: "newcomers wait", Kind: SettingMilliseconds, Max: CooldownMsMax, Role: RoleHost, Private: true, KeepIfOmitted: true},
	{Name: "captcha", Label: "captcha", Kind: SettingSwitch, Role: RoleHost, Private: true, KeepIfOmitted: true},
	{Name: "rankings_off", Label: "rankings off", Kind: SettingSwitch, Role: RoleHost, KeepIfOmitted: true},
	{Name: "polling", Label: "polling", Kind: SettingSwitch, KeepIfOmitted: true},
	{Name: "curtain", Label: "curtain", Kind: SettingSwitch, Role: RoleModerator, KeepIfOmitted: true},
	{Name: "projector_names_off", Label: "projector names off", Kind: SettingSwitch, Role: RoleHost, KeepIfOmitted: true},
	{Name: "connections_per_address", Label: "connections per address", Kind: SettingCount, Max: AddressLimitMax, Zero: byNodeFlag, Private: true, KeepIfOmitted: true},
	{Name: "requests_per_second", Label: "requests per second", Kind: SettingCount, Max: AddressLimitMax, Zero: byNodeFlag, Private: true, KeepIfOmitted: true},
	{Name: "sign_ins_per_hour", Label: "sign-ins per hour", Kind: SettingCount, Max: AddressLimitMax, Zero: byNodeFlag, Private: true, KeepIfOmitted: true},
	{
		Name: "players_per_address", Label: "players per address", Kind: SettingCount, Max: AddressLimitMax,
		Zero: "the default", Role: RoleHost, Private: true, KeepIfOmitted: true,
	},
}

// SettingNamed returns the row of SettingFields with this JSON name.
func SettingNamed(name string) (SettingField, bool) {
	i := slices.IndexFunc(SettingFields, func(f SettingField) bool { return f.Name == name })
	if i < 0 {
		return SettingField{}, false
	}
	return SettingFields[i], true
}

// The indexes of struct fields, by JSON name.
var (
	settingsIndex = indexByJSONName[Settings]()
	patchIndex    = indexByJSONName[SettingsPatch]()
)

func indexByJSONName[T any]() map[string][]int {
	index := map[string][]int{}
	for field := range reflect.TypeFor[T]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			index[name] = field.Index
		}
	}
	return index
}

func (f *SettingField) inSettings(s *Settings) reflect.Value {
	return reflect.ValueOf(s).Elem().FieldByIndex(settingsIndex[f.Name])
}

func (f *SettingField) inPatch(p *SettingsPatch) reflect.Value {
	return reflect.ValueOf(p).Elem().FieldByIndex(patchIndex[f.Name])
}

// Value returns the value of a plain setting. A switch is 0 or 1.
func (f *SettingField) Value(s *Settings) int64 {
	switch v := f.inSettings(s); {
	case f.Kind != SettingSwitch:
		return v.Int()
	case v.Bool():
		return 1
	}
	return 0
}

// IsPatched reports whether a patch sets the setting.
func (f *SettingField) IsPatched(p *SettingsPatch) bool { return !f.inPatch(p).IsNil() }

// Patch makes a patch set a plain setting to a value, given as Value returns it.
func (f *SettingField) Patch(p *SettingsPatch, value int64) {
	field := f.inPatch(p)
	field.Set(reflect.New(field.Type().Elem()))
	if f.Kind == SettingSwitch {
		field.Elem().SetBool(value != 0)
	} else {
		field.Elem().SetInt(value)
	}
}

// validate checks the range of a plain setting.
func (f *SettingField) validate(s *Settings, errs *errorList) {
	if f.Kind != SettingCount && f.Kind != SettingMilliseconds {
		return
	}
	switch value := f.Value(s); {
	case value >= 0 && value <= f.Max:
	case f.Kind == SettingMilliseconds:
		errs.addf("%s: use 0 to %g hours", f.Label, float64(f.Max)/(60*60*1000))
	default:
		errs.addf("%s: %d is not within 0..%d", f.Label, value, f.Max)
	}
}

// KeptIfOmitted returns settings with only the values that a replacement keeps unless it names them. Decode the replacement into the result.
func (s *Settings) KeptIfOmitted() Settings {
	kept := Settings{SignIn: s.SignIn}
	for _, f := range SettingFields {
		if f.KeepIfOmitted {
			f.inSettings(&kept).Set(f.inSettings(s))
		}
	}
	return kept
}
