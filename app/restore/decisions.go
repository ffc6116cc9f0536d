package restore

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// This file finds out when a person last decided about each protecting setting of a board.
// A protecting setting is a setting that is a protection. setting_rules.go lists them.
//
// A decision about a setting is the value and the plans that a person has given that setting.
//
// The history of the settings has the time of each decision.
// But a decision that a restore has kept appears there with the time of the restore.
// So each restore writes the original times to a row in the store, called a decisions row. Each such row belongs to
// one version of the settings. The next restore reads all these rows together with the history.
//
// For example, a host turns the captcha on at 10:00 and off at 12:00. A backup of 11:00 is restored at 14:00.
// The decision of 12:00 is newer than the backup's decision of 10:00, so the restore turns the captcha off.
// The target's history dates that change 14:00, and its decisions row says 12:00.
//
// A restore usually applies the newest decision. Sometimes it refuses all or a part of it (see setting_rules.go):
//   - If the restore refuses to make the board public, or to let anybody sign in, the refusal is final.
//   - If the restore refuses a decision about pausing, closing or protected areas, it sets the decision aside.
//     This means that it saves the decision in the decisions row, for the next restore to try again.
//   - The restore also sets a decision aside if the resulting settings could not be stored (checkStorable).
//
// For example, a host removes all protected areas during event 2. A restore of event 1 sets that decision aside,
// because the pictures of event 1 still need their areas. If the operator then restores an earlier state of event 2,
// the decision applies.

// decisionTime orders the decisions about one setting, even if they were made on different boards.
type decisionTime struct {
	AtMs int64 `json:"at_ms"` // when a person last changed the setting or its plans; 0 if nobody has
	// Steps breaks ties between times with the same AtMs. Each of these changes adds a step, and leaves AtMs as it is:
	//   - A plan runs. This is the usual case. For example, at 10:00 a host plans a pause for 18:00. The time is
	//     {10:00, 0} at first, and {10:00, 1} once the pause has begun.
	//   - A person changes the setting, but a lagging clock dates the change no later than AtMs.
	//   - A restore applies only a part of a newer decision. The target's own, older time then gets the step.
	Steps int `json:"steps,omitempty"`
}

func (t decisionTime) after(other decisionTime) bool {
	if t.AtMs != other.AtMs {
		return t.AtMs > other.AtMs
	}
	return t.Steps > other.Steps
}

func (t decisionTime) nextStep() decisionTime { return decisionTime{t.AtMs, t.Steps + 1} }

// decision is the value and the plans that a person has given one setting.
// It includes the effect of any later steps, such as a plan that has run (see decisionTime.Steps).
type decision struct {
	Time     decisionTime   `json:"time"`
	Settings board.Settings `json:"settings"` // has only the value and the plans of that setting
	// EventStartMs identifies the event in which the decision was last in effect. The decision itself may be older.
	EventStartMs int64 `json:"event_start_ms"`
}

// knownDecisions is what a board knows about the decisions on one setting.
type knownDecisions struct {
	decisionTime // the time of the decision that is in effect

	// SetAside is a newer decision that a restore has not applied in full, or nil. A person's next decision removes it.
	SetAside *decision `json:"set_aside,omitempty"`
}

// timeInEffect returns the time of the decision that the board's settings follow.
func (known knownDecisions) timeInEffect() decisionTime { return known.decisionTime }

// newestTime returns the time of the newest decision that the board knows.
func (known knownDecisions) newestTime() decisionTime {
	if known.SetAside != nil {
		return known.SetAside.Time
	}
	return known.timeInEffect()
}

// knowsMoreThan compares two boards. The board whose newest decision is later knows more, even if that decision is set
// aside. In a tie, the board with the later decision in effect knows more.
func (known knownDecisions) knowsMoreThan(other knownDecisions) bool {
	if known.newestTime() != other.newestTime() {
		return known.newestTime().after(other.newestTime())
	}
	return known.timeInEffect().after(other.timeInEffect())
}

// decisionsBySetting has what a board knows about each protecting setting, by setting.name.
// A decisions row stores this map.
type decisionsBySetting map[string]knownDecisions

// addVersion records a decision for each setting that differs between a version and the version before it.
func (decisions decisionsBySetting) addVersion(previous, version *board.SettingsRecord) {
	// Plans are sorted by time, and leave the list when they run. So a plan has made this version if the list has
	// become shorter, and the previous version's earliest plan was due by version.AtMs.
	byPlan := len(previous.Plan) > len(version.Plan) && previous.Plan[0].AtMs <= version.AtMs
	for _, s := range protectingSettings {
		switch last := decisions[s.name()]; {
		case s.sameValueAndPlans(&previous.Settings, &version.Settings): // the version leaves this setting alone
		case byPlan:
			// A plan adds only a step, because a restored board runs its overdue plans late. With the time of this
			// version, an old plan would look newer than what a person has decided meanwhile.
			decisions[s.name()] = knownDecisions{decisionTime: last.timeInEffect().nextStep(), SetAside: last.SetAside}
		case version.AtMs <= last.newestTime().AtMs: // a later decision must rank later, even if the clock was behind
			decisions[s.name()] = knownDecisions{decisionTime: last.newestTime().nextStep()}
		default:
			decisions[s.name()] = knownDecisions{decisionTime: decisionTime{AtMs: version.AtMs}}
		}
	}
}

// readDecisions returns a board's known decisions, from its history and its decisions rows.
func readDecisions(ctx context.Context, st store.Store) (decisionsBySetting, error) {
	history, err := store.ReadSettings(ctx, st, 1)
	if err != nil {
		return nil, err
	}
	stored, err := readDecisionsRows(ctx, st)
	if err != nil {
		return nil, err
	}
	return decisionsIn(history, stored), nil
}

// decisionsIn returns the known decisions after the last version in history. stored is from readDecisionsRows.
func decisionsIn(history []board.SettingsRecord, stored map[string]decisionsBySetting) decisionsBySetting {
	decisions := decisionsBySetting{}
	var before board.SettingsRecord // empty at first, so the plans and non-zero values of version 1 count as decisions
	for _, version := range history {
		if fromRow := stored[decisionsRowKey(&version).Key]; fromRow != nil {
			decisions = maps.Clone(fromRow) // a restore has stored all known decisions as of this version
		} else {
			decisions.addVersion(&before, &version)
		}
		before = version
	}
	return decisions
}

// estimateDecisions is the fallback for readDecisions if a board's history is damaged. Each setting with plans or with
// a non-zero value gets the time of the board's last change of any setting. So the estimate may be too late.
// It skips the versions that recordRestore has written, because they change nothing.
func estimateDecisions(ctx context.Context, st store.Store, newest board.SettingsRecord) decisionsBySetting {
	dated := newest // the version that gives the time
	for version := newest.Version - 1; version > 0 && whyBeginsWith(dated, restoredWord); version-- {
		// An unreadable version normally leaves dated zero, which ends the loop. The estimate is then time 0.
		// So any decision of another board counts as newer.
		previous, err := settingsAt(ctx, st, version)
		if err == nil && !store.RecordsRestore(previous, dated) {
			break // a person has given that reason
		}
		dated = previous
	}
	newest.AtMs = dated.AtMs
	decisions := decisionsBySetting{}
	// Comparing with empty settings makes each setting with plans or a non-zero value look newly decided.
	decisions.addVersion(&board.SettingsRecord{}, &newest)
	return decisions
}

const decisionsPrefix = store.RestorePrefix + "decided/"

// decisionsRowKey returns the key of the decisions row for a version of the settings.
// The key includes the version's time, because a restored board reuses the version numbers that followed its backup.
func decisionsRowKey(version *board.SettingsRecord) store.ClaimKey {
	key := fmt.Sprintf("%s%d-%d", decisionsPrefix, version.Version, version.AtMs)
	// The store has 256 partitions for claims. This package puts all its claims into partition 0.
	return store.ClaimKey{Partition: store.Claims(0), Key: key}
}

// readDecisionsRows returns the known decisions that earlier restores have stored, by the key of their row.
func readDecisionsRows(ctx context.Context, st store.Store) (map[string]decisionsBySetting, error) {
	stored := map[string]decisionsBySetting{}
	for row, err := range st.Rows(ctx, store.Claims(0), decisionsPrefix) {
		if err != nil {
			return nil, err
		}
		if !strings.HasPrefix(row.Key, decisionsPrefix) {
			break // Rows only starts at the prefix, and goes on to later keys
		}
		var decisions decisionsBySetting
		if err := json.Unmarshal(row.Value, &decisions); err != nil {
			continue // without its row, the restore's version counts as a person's decision
		}
		stored[row.Key] = decisions
	}
	return stored, nil
}

// fitIntoRow drops the decisions that are set aside if the decisions row would be too large. It adds a note if so.
func (decisions decisionsBySetting) fitIntoRow(report *Report) {
	value, _ := json.Marshal(decisions) // writeDecisionsRow returns the error
	if len(value) <= store.CommitRowBytesMax {
		return
	}
	for name, known := range decisions {
		decisions[name] = knownDecisions{decisionTime: known.timeInEffect()}
	}
	report.addNotef("The newer settings that this restore did not apply in full are too large to remember. " +
		"If you restore another backup, check its pause and its protected areas.")
}

// writeDecisionsRow stores the known decisions for a version of the settings. It overwrites an existing row.
func writeDecisionsRow(
	ctx context.Context, st store.Store, version *board.SettingsRecord, decisions decisionsBySetting,
) error {
	value, err := json.Marshal(decisions)
	if err != nil {
		return err
	}
	overwrite := func([]byte) []byte { return value }
	_, err = decisionsRowKey(version).Update(ctx, st, nil /* first guess at the current value */, overwrite)
	return err
}
