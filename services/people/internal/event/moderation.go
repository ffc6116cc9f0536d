package event

import "github.com/placed-board/placed/board"

// This file has the events about reports, bans and bulk actions. They change no entry.

// Reported says that a player has sent a report. If it merges into an open report, it has that report's ID.
type Reported struct {
	Epoch  uint64 // the board's
	Report board.Report
}

func (Reported) validate() error { return nil }

// ReportHandled says that a report was closed. If the report's state is open, it says that the report was reopened.
type ReportHandled struct {
	Epoch  uint64 // the board's
	Report board.Report
}

func (ReportHandled) validate() error { return nil }

// Banned says that one user was banned or unbanned.
type Banned struct {
	Ban   board.Ban
	Found []board.Ban // the ban that it has replaced, if the journal lacked that
}

func (Banned) validate() error { return nil }

// BansFound adds bans that were in force, but that the journal lacked.
type BansFound struct {
	Bans []board.Ban
}

func (BansFound) validate() error { return nil }

// BulkBegun says that the staff has decided on a removal or an undo.
type BulkBegun struct {
	Epoch  uint64 // the board's
	Action board.BulkAction
}

func (BulkBegun) validate() error { return nil }

// BulkFinished says that all bulk actions up to a time are carried out.
type BulkFinished struct {
	ThroughMs int64
}

func (BulkFinished) validate() error { return nil }

// Board identifies the board that reads the journal. The journal may be older, because it survives restores and resets.
type Board struct {
	Epoch     uint64 // changes with each restore and each reset
	CreatedMs int64  // changes with each reset
}

// WasResetAfter reports whether a reset has deleted the tiles that an event of this epoch and time is about.
func (b Board) WasResetAfter(epoch uint64, atMs int64) bool {
	return epoch != b.Epoch && atMs <= b.CreatedMs
}
