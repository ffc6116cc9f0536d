package mem

import (
	"time"

	"github.com/placed-board/placed/store"
)

// Op names a method of Store.
type Op uint8

// The scripted methods.
const (
	OpMeta Op = iota + 1
	OpCreate
	OpCommit
	OpHead
	OpRow
	OpRows
	OpJournal
	OpBlocks
	OpPutSnapshot
	OpSnapshot
)

// Call describes a call to a Script.
type Call struct {
	Op        Op
	Partition store.Partition // zero for OpMeta, OpCreate and OpBlocks; the block for snapshots
	Commit    *store.Commit   // of OpCommit; not to be changed or kept
}

// Script decides what happens to a call. It runs concurrently in the callers' goroutines, so it must guard any state it
// has. A nil Script means Normal for every call.
type Script func(Call) Outcome

// Outcome is what happens to a call. The functions below create outcomes.
type Outcome struct {
	kind  kind
	after int
	rival *store.Commit
	err   error
	delay time.Duration
}

type kind uint8

const (
	normal kind = iota
	unknownApplied
	unknownNot
	appliedLate
	conflict
	fail
	refuse
)

// Normal runs the call without a fault.
func Normal() Outcome { return Outcome{} }

// UnknownApplied attempts the commit, then returns store.ErrUnknown whatever the result.
func UnknownApplied() Outcome { return Outcome{kind: unknownApplied} }

// UnknownDropped drops the commit and returns store.ErrUnknown.
func UnknownDropped() Outcome { return Outcome{kind: unknownNot} }

// AppliedLate returns store.ErrUnknown at once and attempts the commit later. It arrives after n more commits of the
// same Store, right before the next one.
func AppliedLate(n int) Outcome { return Outcome{kind: appliedLate, after: n} }

// Conflict first applies another owner's commit, so that the call conflicts. A nil rival stands for a commit by RivalOwner
// that only advances the version (see Data.Rival).
func Conflict(rival *store.Commit) Outcome { return Outcome{kind: conflict, rival: rival} }

// Fail returns err. A commit is dropped, and its error also wraps store.ErrUnknown.
func Fail(err error) Outcome { return Outcome{kind: fail, err: err} }

// Refuse returns err without store.ErrUnknown, as a full disk does with store.ErrFull.
func Refuse(err error) Outcome { return Outcome{kind: refuse, err: err} }

// After delays the outcome by d (virtual time in a synctest bubble). If the context ends first, the call fails; a
// commit then returns store.ErrUnknown.
func (o Outcome) After(d time.Duration) Outcome {
	o.delay = d
	return o
}

// RivalOwner is the owner of the commits that Conflict(nil) makes.
var RivalOwner = store.Owner{Address: "rival.invalid:1", Incarnation: 0x717a1}

// rivalAttempt is a bit that is set in the attempt IDs of those commits.
const rivalAttempt = 1 << 63
