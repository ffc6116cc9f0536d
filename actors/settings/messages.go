package settings

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Message is what the settings actor understands.
//
//sumtype:decl
type Message interface{ settingsMessage() }

// Change asks for a new version on top of version Base. From: the admin API. Reply gets board.ErrConflict when Base
// is not the newest.
type Change struct {
	Base    uint64
	Next    board.Settings
	By, Why string // the author and the reason, for the settings' history
	// Upkeep says that the node makes this change by itself. A restored board starts its backups only after a change by
	// a person; see package upkeep.
	Upkeep bool
	Reply  func(board.SettingsRecord, error) // must not block
}

// CommitDone reports the outcome of a settings commit. From: the store.
type CommitDone struct {
	Attempt uint64
	Result  store.Result
}

// VersionsRead answers ReadVersions. From: the store.
type VersionsRead struct {
	Records []board.SettingsRecord
	Failed  bool
}

// NewerExists says that another node has committed the given version of the settings.
// From: that node, or a shard or block that has seen the version in its partition's head.
type NewerExists struct{ Version uint64 }

// Reload says that the store may have versions that the node has not read. From: the shell, after a panic,
// and the node, after a change of the cluster's members.
type Reload struct{}

// Tick gives the writer the time, so that it commits the steps that are due. From: the node's timer.
type Tick struct{}

// SuspendPlans says that no step may run until the next Tick.
// From: the shell, which replaces each Tick by this message on a faulty node, or on an edge (a node that only serves
// clients for another node).
type SuspendPlans struct{}

func (SuspendPlans) settingsMessage() {}
func (Reload) settingsMessage()       {}
func (Tick) settingsMessage()         {}
func (NewerExists) settingsMessage()  {}
func (Change) settingsMessage()       {}
func (CommitDone) settingsMessage()   {}
func (VersionsRead) settingsMessage() {}

// Effect is an action that a settings core asks its shell to carry out.
//
//sumtype:decl
type Effect interface{ settingsEffect() }

// MakeCommit sends a sealed commit to the store. Answer: CommitDone.
type MakeCommit struct{ Commit *store.Commit }

// ReadVersions asks the store for version From and all later versions. Answer: VersionsRead.
type ReadVersions struct{ From uint64 }

// Announce sends newer settings to every shard, region and feed of the node. It is unrelated to the announcement for
// players.
type Announce struct{ Rules *partition.Rules }

// AnswerChange answers Change. It follows Announce, so the caller already sees the new settings on this node.
type AnswerChange struct {
	Reply  func(board.SettingsRecord, error)
	Record board.SettingsRecord
	Err    error
}

// PlanStepDone says that a step was committed. The shell counts the step, and logs a dropped change.
type PlanStepDone struct {
	Step   board.PlanStep
	Record board.SettingsRecord
}

func (AnswerChange) settingsEffect() {}
func (PlanStepDone) settingsEffect() {}
func (MakeCommit) settingsEffect()   {}
func (ReadVersions) settingsEffect() {}
func (Announce) settingsEffect()     {}
