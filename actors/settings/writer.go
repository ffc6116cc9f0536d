package settings

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// queueMax is how many changes can be unanswered, including the one in flight. More get errBusy.
const queueMax = 16

// errBusy says that too many changes wait.
var errBusy = fmt.Errorf("actors: change settings: %w: too many changes at once: try again", board.ErrRefused)

// Writer commits new versions of the settings, one at a time. It is the core of the settings actor.
type Writer struct {
	commits    partition.Committer
	rules      *partition.Rules // the newest version that the writer knows
	waiting    []Change         // unanswered changes, oldest first
	lastTickMs int64            // steps up to this time are due; 0 while plans are suspended

	sealed       board.SettingsRecord // the record in the newest commit of this writer
	sealedBytes  []byte               // the encoding of that record
	stepInFlight *board.PlanStep      // if nil, any commit in flight is for waiting[0]
	// inDoubt says that the commit for waiting[0] got a conflict. An earlier send of that commit may still have been
	// applied, so the writer looks for w.sealed among the stored versions.
	inDoubt bool

	reading     bool   // ReadVersions has no answer yet
	mustRead    bool   // the writer reads the newer versions as soon as it is idle
	checkedBase uint64 // the last unknown Change.Base that caused a read; later changes with that Base cause none

	out     []Effect // the effects of the current call, without the answers
	answers []Effect // the AnswerChange effects, which must come after any Announce
}

// NewWriter returns a Writer that continues from rules, the newest settings that the node has read.
func NewWriter(node partition.Node, rules *partition.Rules, random func() uint64) *Writer {
	w := &Writer{rules: rules, commits: partition.NewCommitter(store.Settings(), node, random)}
	w.commits.Version = rules.Version()
	return w
}

// Receive handles one message at wall time wallMs (Unix milliseconds) and returns what to do. The result is valid until
// the next call.
func (w *Writer) Receive(wallMs int64, message Message) []Effect {
	w.out, w.answers = w.out[:0], w.answers[:0]
	switch m := message.(type) {
	case Change:
		if len(w.waiting) >= queueMax {
			m.Reply(board.SettingsRecord{}, errBusy)
			break
		}
		w.waiting = append(w.waiting, m)
	case CommitDone:
		w.commitDone(m)
	case VersionsRead:
		w.versionsRead(m)
	case Reload:
		w.mustRead = true
	case Tick:
		w.lastTickMs = wallMs
	case SuspendPlans:
		w.lastTickMs = 0 // the last tick may have had a wrong time
	case NewerExists:
		// A busy writer ignores the message. Its read usually finds the version, or its commit conflicts and causes a
		// read. Otherwise, the other node's next status message causes another NewerExists.
		if m.Version > w.rules.Version() && !w.reading && w.commits.InFlight == nil {
			w.readNewer()
		}
	}
	w.advance(wallMs)
	return append(w.out, w.answers...)
}

func (w *Writer) commitDone(m CommitDone) {
	switch w.commits.Result(m.Attempt, m.Result) {
	case partition.OutcomeCommitted:
		w.rules = w.rules.Next(w.sealed)
		w.out = append(w.out, Announce{w.rules})
		if w.stepInFlight != nil {
			w.out = append(w.out, PlanStepDone{*w.stepInFlight, w.sealed})
			w.stepInFlight = nil
			return
		}
		w.answerOldest(w.sealed, nil)
	case partition.OutcomeConflict:
		// Only a Change has a caller who must learn the outcome. A step that is still due after the read is simply
		// tried again.
		w.inDoubt = w.stepInFlight == nil
		w.stepInFlight = nil
		w.readNewer()
	case partition.OutcomeNone: // the commit may be from before a panic
		w.mustRead = w.mustRead || m.Result.Applied || m.Result.Head.Version > w.rules.Version()
	}
}

// versionsRead adopts versions that other nodes made. The writer reads them after it loses a conflict, or hears of a
// newer version.
func (w *Writer) versionsRead(m VersionsRead) {
	if !w.reading {
		// After a panic, the answer to an older read may have ended the wait. That answer may have lacked a version.
		isNewer := func(r board.SettingsRecord) bool { return r.Version > w.rules.Version() }
		w.mustRead = w.mustRead || m.Failed || slices.ContainsFunc(m.Records, isNewer)
		return
	}
	if m.Failed {
		w.readNewer()
		return
	}
	w.reading = false
	for _, r := range m.Records {
		if r.Version == w.rules.Version()+1 {
			w.rules = w.rules.Next(r)
		}
		w.resolveDoubt(r)
	}
	w.commits.Version = w.rules.Version()
	w.out = append(w.out, Announce{w.rules})
}

// resolveDoubt checks whether the stored record r is the commit that is in doubt. If so, it answers the change with
// success. If another commit took that version, the change stays queued, and advance refuses it as a conflict.
func (w *Writer) resolveDoubt(r board.SettingsRecord) {
	if !w.inDoubt || r.Version != w.sealed.Version {
		return
	}
	if found, err := store.EncodeSettings(r); err == nil && bytes.Equal(found, w.sealedBytes) {
		w.answerOldest(w.sealed, nil)
	}
	w.inDoubt = false
}

// advance starts the next commit, if the writer is idle. It takes the oldest waiting change, and refuses outdated or
// invalid changes on the way. If no change is left, it commits a step that is due.
func (w *Writer) advance(wallMs int64) {
	if w.mustRead && w.commits.InFlight == nil && !w.reading {
		w.mustRead = false
		w.readNewer()
	}
	for w.commits.InFlight == nil && !w.reading && len(w.waiting) > 0 {
		m := w.waiting[0]
		if m.Base > w.rules.Version() && m.Base != w.checkedBase { // another node may have committed that version
			w.checkedBase = m.Base
			w.readNewer()
			return
		}
		if m.Base != w.rules.Version() {
			w.answerOldest(w.rules.Record, board.ErrConflict)
			continue
		}
		next := m.Next
		next.Version = m.Base + 1
		next.KeepUnknown(w.rules.Settings()) // fields that a newer release has written
		if err := w.rules.Settings().ValidateChange(&next); err != nil {
			w.answerOldest(board.SettingsRecord{}, err)
			continue
		}
		if err := w.rules.Settings().CheckTimes(&next, wallMs); err != nil {
			w.answerOldest(board.SettingsRecord{}, fmt.Errorf("actors: change settings: %w: %w", board.ErrRefused, err))
			continue
		}
		w.sealed = w.newRecord(wallMs, next, m.By, m.Why)
		if store.RecordsRestore(w.rules.Record, w.sealed) { // a person's note must not pass for a restore
			w.sealed.Why = toShortLine("note: "+m.Why, board.WhyBytesMax)
		}
		value, err := store.EncodeSettings(w.sealed)
		if err != nil {
			w.answerOldest(board.SettingsRecord{}, err)
			continue
		}
		w.startCommit(value)
	}
	w.commitDueStep(wallMs)
}

// newRecord returns the record for the next version. Its time is never before that of the current version, even if the
// clock has jumped back.
func (w *Writer) newRecord(wallMs int64, next board.Settings, by, why string) board.SettingsRecord {
	return board.SettingsRecord{Settings: next, By: by, Why: why, AtMs: max(wallMs, w.rules.Record.AtMs)}
}

// startCommit seals a commit and asks the shell to send it. value is the encoding of w.sealed.
func (w *Writer) startCommit(value []byte) {
	w.sealedBytes = value
	commit := w.commits.Seal(w.sealed.Version, nil, []store.Row{{Value: value}})
	commit.Upkeep = w.stepInFlight != nil || w.waiting[0].Upkeep // a step only carries out an earlier decision
	w.out = append(w.out, MakeCommit{commit})
}

func (w *Writer) readNewer() {
	w.reading = true
	w.out = append(w.out, ReadVersions{From: w.rules.Version() + 1})
}

// answerOldest answers the oldest waiting change, and removes it from the queue.
func (w *Writer) answerOldest(r board.SettingsRecord, err error) {
	w.answers = append(w.answers, AnswerChange{Reply: w.waiting[0].Reply, Record: r, Err: err})
	w.waiting = w.waiting[1:]
}

// Check returns an error if more than queueMax changes wait. The simulation calls it.
func (w *Writer) Check() error {
	if len(w.waiting) > queueMax {
		return fmt.Errorf("%d changes wait", len(w.waiting))
	}
	return nil
}
