package board

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// During an upgrade, nodes of two releases share a board. The newer release may store settings that this one does not know, and they must
// survive when this node changes other settings. So Settings keeps the JSON that it was decoded from, if that has unknown fields.

// document is a JSON object. It must not be modified once it is shared.
type document = map[string]any

// DecodeStored decodes the JSON that [SettingsRecord.Stored] encoded, in any release of placed.
func DecodeStored(b []byte) (SettingsRecord, error) {
	var r SettingsRecord
	strict := json.NewDecoder(bytes.NewReader(b))
	strict.DisallowUnknownFields()
	if strict.Decode(&r) == nil && !strict.More() {
		return r, nil // the usual case: no unknown fields
	}
	r = SettingsRecord{}
	if err := json.Unmarshal(b, &r); err != nil {
		return r, err
	}
	stored, err := toDocument(json.RawMessage(b))
	if err != nil {
		return r, err
	}
	known, err := toDocument(r)
	if err == nil && !reflect.DeepEqual(stored, known) {
		r.stored = stored
		r.loadUnknownPatches()
	}
	return r, err
}

// Stored returns the settings as JSON for the store. It preserves fields that only a newer release of placed knows.
func (r SettingsRecord) Stored() ([]byte, error) {
	if r.stored == nil {
		return json.Marshal(r)
	}
	b, err := json.Marshal(r.stored)
	if err != nil {
		return nil, err
	}
	var before SettingsRecord
	if err := json.Unmarshal(b, &before); err != nil {
		return nil, err
	}
	base, err := toDocument(before)
	if err != nil {
		return nil, err
	}
	edited, err := toDocument(r)
	if err != nil {
		return nil, err
	}
	if next := merge(r.stored, base, edited); !reflect.DeepEqual(next, any(edited)) {
		return json.Marshal(next)
	}
	return json.Marshal(r)
}

// KeepUnknown copies the argument's unknown fields, which a newer release wrote, into s.
func (s *Settings) KeepUnknown(before *Settings) { s.stored = before.stored }

// toDocument converts a value to a generic JSON object.
func toDocument(v any) (document, error) {
	b, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	var d document
	decoder := json.NewDecoder(bytes.NewReader(b))
	decoder.UseNumber() // 64-bit numbers stay exact
	err = decoder.Decode(&d)
	return d, err
}

// merge is a three-way merge of JSON values. stored is the original, base is the original without its unknown fields, and edited is base after a
// change. It applies that change to the stored document. A modified list element counts as new, so it loses its unknown fields.
func merge(stored, base, edited any) any {
	if reflect.DeepEqual(base, edited) {
		return stored
	}
	switch edited := edited.(type) {
	case document:
		stored, _ := stored.(document)
		base, _ := base.(document)
		next := maps.Clone(stored)
		if next == nil {
			return edited
		}
		for name := range base {
			delete(next, name)
		}
		for name, value := range edited {
			next[name] = merge(stored[name], base[name], value)
		}
		return next
	case []any:
		stored, _ := stored.([]any)
		base, _ := base.([]any)
		next := slices.Clone(edited)
		for i, element := range edited {
			before := slices.IndexFunc(base, func(e any) bool { return reflect.DeepEqual(e, element) })
			if before >= 0 && before < len(stored) {
				next[i] = stored[before]
			}
		}
		return next
	}
	return edited
}

// loadUnknownPatches copies unknown fields of the stored plan into the patches of the planned changes.
func (s *Settings) loadUnknownPatches() {
	planned, _ := s.stored["plan"].([]any)
	for i := range min(len(planned), len(s.Plan)) {
		change, _ := planned[i].(document)
		patch, _ := change["patch"].(document)
		for name, value := range patch {
			if knownPatchFields[name] {
				continue
			}
			if s.Plan[i].Patch.unknown == nil {
				s.Plan[i].Patch.unknown = document{}
			}
			s.Plan[i].Patch.unknown[name] = value
		}
	}
}

// knownPatchFields is the set of JSON field names of SettingsPatch.
var knownPatchFields = func() map[string]bool {
	names := map[string]bool{}
	for field := range reflect.TypeFor[SettingsPatch]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names[name] = true
	}
	return names
}()

// setUnknown changes settings that this release does not know. It relies on patches and settings having the same JSON field names.
func (s *Settings) setUnknown(values document) {
	if len(values) > 0 {
		next := document{}
		maps.Copy(next, s.stored)
		maps.Copy(next, values)
		s.stored = next
	}
}
