package board

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testjson"
)

// newerSettings has unknown fields from a later version: at the top level, in a colour, in an area and in a planned change.
const newerSettings = `{"version":7,"width":300,"height":200,"cooldown_ms":1000,"region_size":100,"frozen":false,"announcement":"","state":"open",
	"palette":[{"name":"white","rgb":16777215,"glow":1},{"name":"red","rgb":15007744,"glow":2}],
	"protected":[{"x":0,"y":0,"width":5,"height":5,"label":"logo"},{"x":9,"y":9,"width":5,"height":5,"label":"flag"}],
	"plan":[{"id":"a","at_ms":100,"patch":{"frozen":true,"gravity":0},"by":"ada","why":"","made_ms":1},
		{"id":"b","at_ms":200,"patch":{"gravity":2},"by":"ada","why":"","made_ms":1}],
	"gravity":9007199254740993,"by":"ada","why":"","at_ms":5}`

// TestNewerSettingsAreKept: whatever this version changes, the rest of a newer document stays as it was.
func TestNewerSettingsAreKept(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*SettingsRecord)
		old    []string // replaced in the document by new
		new    []string
	}{
		"nothing": {func(*SettingsRecord) {}, nil, nil},
		"a known setting": {
			func(r *SettingsRecord) { r.CooldownMs, r.Version = 2000, 8 },
			[]string{`"cooldown_ms":1000`, `"version":7`},
			[]string{`"cooldown_ms":2000`, `"version":8`},
		},
		"a setting that was omitted": {
			func(r *SettingsRecord) { r.SignIn = "invite" },
			[]string{`"version":7`},
			[]string{`"version":7,"sign_in":"invite"`},
		},
		"a colour": {
			func(r *SettingsRecord) { r.Palette = []PaletteEntry{{Name: "snow", RGB: 0xffffff}, r.Palette[1]} },
			[]string{`"name":"white","rgb":16777215,"glow":1`},
			[]string{`"name":"snow","rgb":16777215`},
		},
		"a removed area": {
			func(r *SettingsRecord) { r.Protected = r.Protected[1:] },
			[]string{`{"x":0,"y":0,"width":5,"height":5,"label":"logo"},`},
			[]string{``},
		},
		"a planned change that falls due": {
			func(r *SettingsRecord) {
				step, ok := r.Step(150)
				if !ok || step.Dropped != nil {
					t.Errorf("step %+v, %t", step, ok)
				}
				r.Settings = step.Next
			},
			[]string{`{"id":"a","at_ms":100,"patch":{"frozen":true,"gravity":0},"by":"ada","why":"","made_ms":1},`, `"frozen":false`, `"gravity":9007199254740993`},
			[]string{``, `"frozen":true`, `"gravity":0`},
		},
		"all settings, as older clients send them": {
			func(r *SettingsRecord) {
				whole := Settings{
					Version: 7, Width: 300, Height: 200, CooldownMs: 1000, RegionSize: 100, State: StateLoaded,
					Palette: r.Palette, Protected: r.Protected, Plan: r.Plan, Announcement: "hi",
				}
				whole.KeepUnknown(&r.Settings)
				r.Settings = whole
			},
			[]string{`"announcement":""`},
			[]string{`"announcement":"hi"`},
		},
	} {
		r, err := DecodeStored([]byte(newerSettings))
		if err != nil {
			t.Fatal(err)
		}
		c.change(&r)
		got, err := r.Stored()
		if err != nil {
			t.Fatal(err)
		}
		want := newerSettings
		for i := range c.old {
			if !strings.Contains(want, c.old[i]) {
				t.Fatalf("%s: the document has no %s", name, c.old[i])
			}
			want = strings.Replace(want, c.old[i], c.new[i], 1)
		}
		if !reflect.DeepEqual(parseDocument(t, got), parseDocument(t, []byte(want))) {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, want)
		}
		again, err := DecodeStored(got)
		if b, _ := again.Stored(); err != nil || string(b) != string(got) {
			t.Errorf("%s: stored again as\n%s\nwas\n%s", name, b, got)
		}
	}
}

func parseDocument(t *testing.T, b []byte) document {
	t.Helper()
	d, err := toDocument(json.RawMessage(b))
	if err != nil {
		t.Fatalf("%v in %s", err, b)
	}
	return d
}

// TestKnownSettingsAreStoredPlainly: without unknown fields, Stored equals json.Marshal.
func TestKnownSettingsAreStoredPlainly(t *testing.T) {
	r := SettingsRecord{Settings: DefaultSettings(), By: "ada", Why: "a <b> & ü", AtMs: 1 << 52}
	want := testjson.Encode(t, r)
	back, err := DecodeStored(want)
	if err != nil || !reflect.DeepEqual(back, r) {
		t.Errorf("DecodeStored = %+v, %v; want %+v", back, err, r)
	}
	if got, err := back.Stored(); err != nil || string(got) != string(want) {
		t.Errorf("Stored = %s, %v; want %s", got, err, want)
	}
}
