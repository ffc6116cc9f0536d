package user

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
)

// This file answers the question "may this person place here, now?" for every API.

// FirstTurn is the turn of a user's first placement.
const FirstTurn = 1

// Attempt is a new placement, with all that is known about its user. A retry never becomes an Attempt, because the
// user's core answers a retry with the outcome of the original placement (I3).
type Attempt struct {
	At     board.Point
	Colour board.Colour
	Facts  player.Facts
	Row    *store.UserRow // the user's previous placement and their ban
}

// Check returns why the placement is refused at nowMs (Unix milliseconds), or CodeOK.
// waitMs is the time until the ban ends if the code is CodeBanned, until the address gets a tile if it is
// CodeAddress, and otherwise until the next turn.
//
// The user's core calls Check for each request. The shard calls it again when it commits the placement, because the
// settings or the ban may have changed in between.
func (a Attempt) Check(nowMs int64, rules *partition.Rules, node partition.Node) (code board.Code, waitMs int64) {
	settings := rules.Settings()
	waitMs = a.waitForTurnMs(nowMs, rules, node)
	if code := settings.CheckPlacement(a.At, a.Colour); code != board.CodeOK {
		return code, waitMs
	}
	if a.Row.BannedUntilMs > nowMs {
		return board.CodeBanned, a.Row.BannedUntilMs - nowMs
	}
	if waitMs > 0 {
		return board.CodeCooldown, waitMs
	}
	if a.Facts.AddressWaitMs > 0 {
		return board.CodeAddress, a.Facts.AddressWaitMs
	}
	return board.CodeOK, 0
}

// waitForTurnMs returns the time until both the user's cooldown and the newcomers' wait are over.
func (a Attempt) waitForTurnMs(nowMs int64, rules *partition.Rules, node partition.Node) int64 {
	turns, _ := TurnsAt(nowMs, a.Row, rules, node)
	nextTurn := a.Row.Turn + 1
	return max(turns.WaitMs(), NewcomerWaitMs(nowMs, a.Facts, nextTurn, rules.Settings()))
}

// TurnsAt returns how many tiles a user may place at atMs without waiting, and when they earn another tile (I1).
// savedMs is the unused waiting time that the user keeps if they place at atMs. It counts towards their saved turns.
//
// If another node recorded the last placement, that node's clock may have been behind. So TurnsAt adds MaxClockSkewMs
// to the placement's time. This delays the next turn a little, but costs none of the turns that the user has saved.
func TurnsAt(
	atMs int64, row *store.UserRow, rules *partition.Rules, node partition.Node,
) (turns board.Turns, savedMs int64) {
	last := board.LastTurn{Turn: row.Turn, AtMs: row.AtMs, SettingsVersion: row.SettingsVersion, SavedMs: row.SavedMs}
	if row.Node != node.ID {
		last.AtMs += MaxClockSkewMs
	}
	return rules.Throttle.Turns(last, atMs)
}

// NewcomerWaitMs returns how long a person still has to wait before their first tile. Hosts and moderators never wait.
//
// The wait counts from the person's arrival. Its length is the setting at their arrival or the current setting,
// whichever is shorter. So a host can shorten running waits, and a new wait does not affect earlier players.
func NewcomerWaitMs(nowMs int64, facts player.Facts, nextTurn uint64, settings *board.Settings) int64 {
	// Somebody who has placed is no newcomer. But other people may have placed under a user ID that is a name, so the
	// earlier turns of such an ID prove nothing.
	hasPlaced := nextTurn > FirstTurn && !facts.IDIsName
	if hasPlaced || facts.Role != board.RoleNone {
		return 0
	}
	totalMs := min(facts.WaitMs, settings.NewcomerWaitMs)
	passedMs := max(nowMs-facts.ArrivedMs, 0)
	return max(totalMs-passedMs, 0)
}

// WithNewcomerWait adds the newcomers' wait to a status that a user's core has sent.
// The core cannot add the wait itself: it sends one status to all sessions of the user, and their facts may differ.
func WithNewcomerWait(
	nowMs int64, status board.UserStatus, facts player.Facts, settings *board.Settings,
) board.UserStatus {
	waitMs := NewcomerWaitMs(nowMs, facts, status.Turn, settings)
	if waitMs <= status.WaitMs {
		return status
	}
	status.WaitMs = waitMs
	if settings.SavesTurns() {
		status.Turns = board.Turns{Count: 0, NextMs: waitMs}
	}
	return status
}
