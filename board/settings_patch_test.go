package board

import (
	"reflect"
	"testing"
)

// TestPatchHasEverySetting fails when a field of SettingsPatch is left out of Apply or Empty: the setting would be accepted and ignored.
func TestPatchHasEverySetting(t *testing.T) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[SettingsPatch]()) {
		if !field.IsExported() {
			continue
		}
		var patch SettingsPatch
		value := reflect.ValueOf(&patch).Elem().FieldByIndex(field.Index)
		if field.Type.Kind() == reflect.Slice {
			value.Set(reflect.MakeSlice(field.Type, 1, 1))
		} else {
			value.Set(reflect.New(field.Type.Elem()))
			switch v := value.Elem(); v.Kind() {
			case reflect.Bool:
				v.SetBool(true)
			case reflect.String:
				v.SetString("x")
			case reflect.Slice:
				v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			case reflect.Struct:
				v.Field(0).SetInt(1)
			default:
				v.SetInt(1)
			}
		}
		if patch.Empty() {
			t.Errorf("Empty ignores %s", field.Name)
		}
		changed := patch.Apply(Settings{Frozen: field.Name == "Paused"}) // only a frozen board can be paused
		if reflect.ValueOf(changed).FieldByName(field.Name).IsZero() {
			t.Errorf("Apply ignores %s", field.Name)
		}
	}
}

func TestPauseEndsWithTheNextOpeningOrClosing(t *testing.T) {
	pause := SettingsPatch{Frozen: new(true), Paused: new(true)}
	for name, c := range map[string]struct {
		patch          SettingsPatch
		frozen, paused bool
	}{
		"another change":  {SettingsPatch{Width: new(10)}, true, true},
		"close":           {SettingsPatch{Frozen: new(true)}, true, false},
		"resume":          {SettingsPatch{Frozen: new(false)}, false, false},
		"open but paused": {SettingsPatch{Frozen: new(false), Paused: new(true)}, false, false},
	} {
		if s := c.patch.Apply(pause.Apply(DefaultSettings())); s.Frozen != c.frozen || s.Paused != c.paused {
			t.Errorf("%s: got frozen %t, paused %t; want %t, %t", name, s.Frozen, s.Paused, c.frozen, c.paused)
		}
	}
}
