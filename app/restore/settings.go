package restore

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// keptWhy is the note of the version of the settings that has the newer protections.
const keptWhy = "kept the newer protections"

// settingRule says how a setting protects.
type settingRule struct {
	fields []string // the JSON names by which a plan changes it
	// tighten makes s at least as strict as other, and reports whether that has changed s. It modifies no list in place.
	tighten func(s, other *board.Settings) bool
}

// higherIsStricter returns the rule for a switch or a wait.
func higherIsStricter(name string) *settingRule {
	return plainRule([]string{name}, func(own, other int64) bool { return other > own })
}

// lowerIsStricter returns the rule for limits. 0 stands for the flag of a node, which may be higher or lower.
// So the other value wins if either is 0.
func lowerIsStricter(names ...string) *settingRule {
	return plainRule(names, func(own, other int64) bool { return other < own || own == 0 && other != 0 })
}

func plainRule(names []string, isStricter func(own, other int64) bool) *settingRule {
	tighten := func(s, other *board.Settings) bool {
		var patch board.SettingsPatch
		for _, name := range names {
			field, _ := board.SettingNamed(name)
			if isStricter(field.Value(s), field.Value(other)) {
				field.Patch(&patch, field.Value(other))
			}
		}
		*s = patch.Apply(*s)
		return !patch.Empty()
	}
	return &settingRule{names, tighten}
}

// keepSignInMode takes over any mode but the open one, because the backup's mode could let other people in.
func keepSignInMode(s, other *board.Settings) bool {
	if other.SignIn == "" || other.SignIn == "open" || other.SignIn == s.SignIn {
		return false
	}
	s.SignIn = other.SignIn
	return true
}

// keepBlockedWords takes over the other list, if there is one. Two lists are not merged.
func keepBlockedWords(s, other *board.Settings) bool {
	if other.BlockedWordsID == "" || other.BlockedWordsID == s.BlockedWordsID {
		return false
	}
	s.BlockedWordsID = other.BlockedWordsID
	return true
}

// keepPause leaves a closed board closed.
func keepPause(s, other *board.Settings) bool {
	if s.Frozen || !other.Frozen || !other.Paused {
		return false
	}
	s.Frozen, s.Paused = true, true
	return true
}

func keepAreas(s, other *board.Settings) bool {
	before := len(s.Protected)
	for _, area := range other.Protected {
		covers := func(own board.Rect) bool { return own.Union(area) == own }
		if !slices.ContainsFunc(s.Protected, covers) {
			s.Protected = append(slices.Clip(s.Protected), area)
		}
	}
	return len(s.Protected) > before
}

// stricterIn returns the rules by which a is stricter than b.
func stricterIn(a, b board.Settings) (rules []*settingRule) {
	for _, p := range protections {
		if p.setting != nil && p.setting.tighten(&b, &a) {
			rules = append(rules, p.setting)
		}
	}
	return rules
}

// keepSettings adds a version of the settings that is at least as strict as those of a newer board, now and later.
func (k *keeper) keepSettings(ctx context.Context, from newerBoard) error {
	newer, err := newestSettings(ctx, from)
	if err != nil {
		k.report.unreadable("the settings of "+from.String(), err)
		return nil
	}
	current, err := newestSettings(ctx, k.to)
	if err != nil || current.Version == 0 || newer.Version == 0 {
		return err
	}
	if k.isOutdated(ctx, from, newer) {
		return nil
	}
	isRelated := k.isRelated(ctx, from)
	next := current
	next.Version, next.Why = current.Version+1, keptWhy
	changed := false
	for p := range Protection(len(protections)) {
		if !isRelated && p != Private && p != SignInMode {
			continue // another board's defences, areas and plans say nothing about this one
		}
		candidate := next
		count := adopt(p, &candidate.Settings, &newer.Settings)
		if count == 0 {
			continue
		}
		if err := checkStorable(candidate); err != nil {
			k.report.losef("The restore cannot keep %v: %v.", p, err)
			continue
		}
		next, changed = candidate, true
		k.report.Counts[p] = max(k.report.Counts[p], count)
	}
	if isRelated {
		k.noteSettings(&next.Settings, &newer.Settings)
	}
	if !changed {
		return nil
	}
	return commitSettings(ctx, k.to, next)
}

// isOutdated reports whether the backup, or the newest copy, has a board's newest settings in its history.
func (k *keeper) isOutdated(ctx context.Context, from newerBoard, newest board.SettingsRecord) bool {
	histories := []store.Store{k.to}
	if from.isReplaced && len(k.newer) > 1 {
		histories = append(histories, k.newer[0])
	}
	return slices.ContainsFunc(histories, func(st store.Store) bool {
		known, _ := settingsAt(ctx, st, newest.Version)
		return reflect.DeepEqual(known, newest)
	})
}

// noteSettings names the differences from the newer settings that an operator would not expect.
func (k *keeper) noteSettings(kept, newer *board.Settings) {
	k.reopened = newer.Frozen && !kept.Frozen
	for _, change := range newer.Plan {
		ends := partFor(&change.Patch, endedBy(newer, change))
		if !ends.Empty() && !hasChange(kept, board.PlannedChange{AtMs: change.AtMs, Patch: ends}) {
			k.report.notef("The plan %s would end a protection, and is newer than the backup. "+
				"Plan it again if you want it.", change.ID)
		}
	}
}

// adopt gives s one protection of newer settings, and returns how many changes that took.
func adopt(p Protection, s, newer *board.Settings) int {
	switch rule := protections[p].setting; {
	case p == CancelledPlans:
		return dropCancelledPlans(s, newer)
	case p == PlannedProtections:
		return addPlannedProtections(s, newer)
	case rule != nil && rule.tighten(s, newer):
		return 1
	}
	return 0
}

func checkStorable(r board.SettingsRecord) error {
	_, err := store.EncodeSettings(r)
	return errors.Join(err, r.Validate())
}

// keepAttachments copies the attachments that the new board's settings name.
// A reset copies only the settings themselves.
func (k *keeper) keepAttachments(ctx context.Context, from newerBoard) error {
	settings, err := newestSettings(ctx, k.to)
	if err != nil {
		return err
	}
	for _, kind := range board.Attachments {
		for _, id := range settings.AttachmentIDs(kind) {
			if _, err := store.ReadBlob(ctx, k.to, id); err == nil {
				continue
			}
			blob, err := store.ReadBlob(ctx, from, id)
			if err != nil {
				k.report.notef("The setting %q cannot be read, so set it again: %v.", kind, err)
				continue
			}
			if _, err := store.PutBlob(ctx, k.to, blob); err != nil {
				return err
			}
		}
	}
	return nil
}
