package restore

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// This file keeps the protecting settings, which setting_rules.go lists. For each of these settings, the target gets
// the newest decision that any board has. decisions.go defines decisions and their order.
// A few settings have an exception to that rule: a function that may refuse the decision (setting.exception).

// keptWhy is the Why of the version of the settings that keepSettings adds.
const keptWhy = "kept the newer protections"

// boardSettings are the newest settings of a board, with what a restore needs to compare them.
type boardSettings struct {
	board.SettingsRecord // has version 0 if the board has no settings

	decisions    decisionsBySetting
	eventStartMs int64 // when the current event began; this time identifies the event on every board
}

// timeInEffect returns the time of the decision that a setting follows on this board.
func (b *boardSettings) timeInEffect(s *setting) decisionTime {
	return b.decisions[s.name()].timeInEffect()
}

// isBehind reports whether a setting on this board follows an earlier decision than d.
func (b *boardSettings) isBehind(s *setting, d *decision) bool {
	return d.Time.after(b.timeInEffect(s))
}

// readBoardSettings reads a board's newest settings, and the times of their decisions. It fails only if the newest
// version is unreadable. If the history is damaged, it calls reportDamage and estimates the times.
func readBoardSettings(ctx context.Context, st store.Store, reportDamage func(error)) (b boardSettings, err error) {
	b.SettingsRecord, err = newestSettings(ctx, st)
	if err != nil {
		return b, err
	}
	b.decisions, err = readDecisions(ctx, st)
	if err != nil {
		reportDamage(err)
		b.decisions = estimateDecisions(ctx, st, b.SettingsRecord)
	}
	if events, _ := readEvents(ctx, st); len(events) > 0 { // keepJobs reports damaged jobs
		b.eventStartMs = events[len(events)-1].startMs
	}
	return b, nil
}

// readNewerSettings returns the settings of the newer boards, and reports the boards whose settings are unreadable.
// A related board is the same board as the target, or may be linked to it by a reset (see isRelated).
func (k *keeper) readNewerSettings(ctx context.Context) (related, unrelated []boardSettings) {
	for _, from := range k.newer {
		settings, err := readBoardSettings(ctx, from, k.damageReporter("earlier settings", from))
		switch {
		case err != nil:
			k.report.addUnreadable("the settings of "+from.String(), err)
		case k.isRelated(ctx, from):
			related = append(related, settings)
		default:
			unrelated = append(unrelated, settings)
		}
	}
	return related, unrelated
}

// keepSettings stores the newest decisions about the protecting settings in the target, with their times.
func (k *keeper) keepSettings(ctx context.Context) error {
	reportDamage := func(err error) { k.report.addUnreadable("all earlier settings of the backup", err) }
	current, err := readBoardSettings(ctx, k.target, reportDamage)
	if err != nil || current.Version == 0 {
		return err
	}
	k.backupIsPrivate = current.Private
	// keepSettings runs a second time if the restore ends an event. The second call ignores the target's history,
	// because the changes that ended the event must not count as decisions.
	if k.initialDecisions == nil {
		k.initialDecisions = current.decisions
	}
	// next becomes the target's next version of the settings. It inherits the current version's time (AtMs), which is
	// the time of this restore or reset.
	next := current
	next.Version++
	next.Why = keptWhy
	next.decisions = maps.Clone(k.initialDecisions)
	related, unrelated := k.readNewerSettings(ctx)
	isChanged := false
	for _, s := range protectingSettings {
		if from := s.boardWithNewestDecision(next.decisions[s.name()], related); from != nil {
			k.applyNewest(&s, &next, from)
		}
		for _, other := range unrelated {
			k.applyAccessOfUnrelated(&s, &next, &other)
		}
		isChanged = isChanged || !s.sameValueAndPlans(&current.Settings, &next.Settings)
	}
	next.decisions.fitIntoRow(k.report)
	if !isChanged {
		// A decision may be newer all the same, as when a host has turned a setting on and off again since the backup.
		// Without that decision's time, a later restore of a backup from in between would leave the setting on.
		return writeDecisionsRow(ctx, k.target, &current.SettingsRecord, next.decisions)
	}
	// The row comes first, so that an interruption leaves no version without its decisions row.
	if err := writeDecisionsRow(ctx, k.target, &next.SettingsRecord, next.decisions); err != nil {
		return err
	}
	return commitSettings(ctx, k.target, next.SettingsRecord)
}

// boardWithNewestDecision returns the board with the newest decision about the setting, in effect or set aside.
// In a tie, the later decision in effect wins. The result is nil if no board wins against the target.
func (s *setting) boardWithNewestDecision(ofTarget knownDecisions, boards []boardSettings) (newest *boardSettings) {
	best := ofTarget
	for i := range boards {
		if known := boards[i].decisions[s.name()]; known.knowsMoreThan(best) {
			newest = &boards[i]
			best = known
		}
	}
	return newest
}

// decisionOn returns the value and the plans that the setting has on a board.
func (s *setting) decisionOn(b *boardSettings) *decision {
	d := &decision{Time: b.timeInEffect(s), EventStartMs: b.eventStartMs}
	s.copyValue(&d.Settings, &b.Settings)
	d.Settings.Plan = s.plansIn(&b.Settings)
	return d
}

// applyNewest applies a newer board's newest decision about one setting to the target's settings, in memory.
// The newer board has one or two decisions:
//   - the decision in effect, which its settings follow;
//   - possibly a later decision, which an earlier restore has set aside.
func (k *keeper) applyNewest(s *setting, target, newer *boardSettings) {
	inEffect := s.decisionOn(newer)
	setAside := newer.decisions[s.name()].SetAside
	newest := cmp.Or(setAside, inEffect)
	k.applyDecision(s, target, newest)
	// applyDecision gives the target the decision's time after applying the whole decision, or a final refusal.
	// Otherwise the target stays behind.
	if setAside != nil && target.isBehind(s, inEffect) {
		// setAside did not apply. Fall back on the newer board's decision in effect, which is later than the target's.
		k.applyDecision(s, target, inEffect)
	}
	// If the newest decision still does not apply, set it aside for the next restore.
	if target.isBehind(s, newest) {
		target.decisions[s.name()] = knownDecisions{decisionTime: target.timeInEffect(s), SetAside: newest}
	}
}

// applyDecision copies a decision's value, plans and time to the target's settings, in memory. It also:
//   - lets the setting's exception, if any, refuse all or a part of the decision;
//   - adds the outcome to the report;
//   - sets k.reopened, for the note in keepProtections.
func (k *keeper) applyDecision(s *setting, target *boardSettings, d *decision) {
	timeBefore := target.timeInEffect(s)
	c := choice{
		before:          target.Settings,
		chosen:          target.Settings,
		nowMs:           time.Now().UnixMilli(),
		backupIsPrivate: k.backupIsPrivate,
		otherEvent:      target.eventStartMs != d.EventStartMs,
		onlyStepsDiffer: d.Time.AtMs == timeBefore.AtMs,
	}
	// c.chosen is a scratch copy with the decision's value and plans, which the exception may change.
	// The result takes only this one setting from c.chosen.
	s.copyValue(&c.chosen, &d.Settings)
	c.chosen.Plan = d.Settings.Plan
	if s.exception != nil {
		s.exception(&c)
	}
	result := target.SettingsRecord
	s.copyValue(&result.Settings, &c.chosen)
	changedPlans := s.replacePlans(&result.Settings, &c.chosen)
	if err := checkStorable(result); err != nil {
		k.report.addLossf("The restore cannot keep %v: %v.", s.protection, err)
		return
	}
	target.SettingsRecord = result
	switch {
	case !c.setsAside: // the decision is dealt with: it was applied, or the refusal is final
		target.decisions[s.name()] = knownDecisions{decisionTime: d.Time}
	case s.sameValueAndPlans(&c.before, &c.chosen): // nothing was applied, so the old time stays
	default: // protected areas were merged; the step lets a later restore prefer them to the backup's areas
		target.decisions[s.name()] = knownDecisions{decisionTime: timeBefore.nextStep()}
	}

	k.report.addSetting(s, &c.before, &c.chosen)
	k.report.Counts[Plans] += changedPlans
	if c.note != "" {
		k.report.addNotef("%s", c.note)
	}
	if s.protection == Pause {
		k.reopened = isClosed(&d.Settings) && isOpen(&result.Settings)
	}
}

// applyAccessOfUnrelated copies the restrictions of access from an unrelated board: being private, the sign-in mode,
// and a private board's guest list. So a private server does not let strangers in when it is restored from the backup
// of a different board. The unrelated board's other settings, and the times of its decisions, say nothing about the
// target.
func (k *keeper) applyAccessOfUnrelated(s *setting, target, other *boardSettings) {
	isPrivateGuestList := s.protection == InvitesOnly && other.Private
	isAccess := s.protection == Private || s.protection == SignInMode || isPrivateGuestList
	if !isAccess || !s.isOn(&other.Settings) {
		return
	}
	changed := target.Settings
	s.copyValue(&changed, &other.Settings)
	if k.backupIsPrivate && widensAccess(&target.Settings, &changed) {
		return
	}
	// The setting gets no plans. A plan from either board could let strangers in:
	//   - The backup's plans were not made for this private server.
	//   - The unrelated board's plans were not made for the backup's tiles.
	cancelledPlans := s.replacePlans(&target.Settings, &board.Settings{})
	if cancelledPlans > 0 { // the other board is then private, because the sign-in mode cannot be planned
		k.report.addNotef("The replaced board was private, so this board is private too. " +
			"The backup's planned changes of who may see it are cancelled. " +
			"To make the board public, run: placed ctl settings set --private=false")
	} else if s.sameValue(&target.Settings, &other.Settings) {
		return
	}
	k.report.addSetting(s, &target.Settings, &other.Settings)
	s.copyValue(&target.Settings, &other.Settings)
	// The restriction counts as a new decision, made at the time of this restore, which is target.AtMs.
	target.decisions[s.name()] = knownDecisions{decisionTime: decisionTime{AtMs: target.AtMs}}
	// A second call of keepSettings must start with this decision, or the decisions row would lose it.
	k.initialDecisions[s.name()] = target.decisions[s.name()]
}

func checkStorable(r board.SettingsRecord) error {
	_, err := store.EncodeSettings(r)
	return errors.Join(err, r.Validate())
}

// keepAttachments copies the blobs that the target's settings refer to, and that the target lacks.
// An example is a newer list of blocked words.
func (k *keeper) keepAttachments(ctx context.Context) error {
	settings, err := newestSettings(ctx, k.target)
	if err != nil {
		return err
	}
	for _, kind := range board.Attachments {
		for _, id := range settings.AttachmentIDs(kind) {
			if _, err := store.ReadBlob(ctx, k.target, id); err == nil {
				continue
			}
			blob, err := k.readBlobOfAnyNewerBoard(ctx, id)
			if err != nil {
				k.report.addNotef("The setting %q cannot be read, so set it again: %v.", kind, err)
				continue
			}
			if _, err := store.PutBlob(ctx, k.target, blob); err != nil {
				return err
			}
		}
	}
	return nil
}

func (k *keeper) readBlobOfAnyNewerBoard(ctx context.Context, id string) (blob []byte, err error) {
	for _, from := range k.newer {
		blob, err = store.ReadBlob(ctx, from, id)
		if err == nil {
			break
		}
	}
	return blob, err
}
