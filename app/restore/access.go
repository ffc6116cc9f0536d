package restore

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/store"
)

// This file reports who may see the target, and keeps a private board behind a room code.
// The other switches behind board.Access are settings, so setting_rules.go has their rules.

// accessSwitches has everything that decides who may see a board.
type accessSwitches struct {
	settings    board.Settings
	hasRoomCode bool
}

// readAccessSwitches reads a board's switches. After an error, the result has those that it could read.
func readAccessSwitches(ctx context.Context, st store.Store) (accessSwitches, error) {
	newest, err := newestSettings(ctx, st)
	s := accessSwitches{settings: newest.Settings}
	if err != nil {
		return s, err
	}
	s.settings.SignIn, err = people.StoredSignIn(ctx, st, &s.settings)
	if err != nil {
		return s, err
	}
	s.hasRoomCode, err = people.HasRoomCode(ctx, st)
	return s, err
}

// accessAt returns who may see the board once its plans up to a time have run.
func (s accessSwitches) accessAt(atMs int64) board.Access {
	future := afterPlansUpTo(&s.settings, atMs)
	return future.Access(s.hasRoomCode)
}

func (s accessSwitches) isPrivateWithRoomCode() bool { return s.settings.Private && s.hasRoomCode }

// setAccess records who may see the target. Overdue plans count, because a node runs them when it starts.
func (r *Report) setAccess(target accessSwitches) {
	nowMs := time.Now().UnixMilli()
	r.Access = target.accessAt(nowMs)
	r.PlanWidensAccess = false
	for _, plan := range target.settings.Plan {
		if plan.AtMs > nowMs && target.accessAt(plan.AtMs).IsWiderThan(r.Access) {
			r.PlanWidensAccess = true
		}
	}
}

// setAccessOfBackup records who may see a backup that has just been unpacked.
func (r *Report) setAccessOfBackup(ctx context.Context, unpacked store.Store) {
	switches, _ := readAccessSwitches(ctx, unpacked) // no node serves a board that is damaged in these parts
	r.setAccess(switches)
	r.backupNeededRoomCode = switches.isPrivateWithRoomCode()
}

// keepAccess gives the target a new room code if strangers could otherwise see a board that used to need a code.
// That concerns the mode accounts, because a private board in the mode open always asks for a code.
// It also updates Report.Access. It runs after the settings and the people have been kept.
func (k *keeper) keepAccess(ctx context.Context) error {
	target, err := readAccessSwitches(ctx, k.target)
	if err != nil {
		return err
	}
	nowMs := time.Now().UnixMilli()
	withCode := accessSwitches{settings: target.settings, hasRoomCode: true}
	codeKeepsStrangersOut := target.accessAt(nowMs).IsWiderThan(withCode.accessAt(nowMs))
	if codeKeepsStrangersOut && k.needsRoomCode(ctx) {
		// The code is a new one, because the host may have withdrawn the old code after strangers had learnt it.
		const why = "the restored board is private"
		if err := people.StoreNewRoomCode(ctx, k.target, target.settings.SignIn, ownerAddress, why); err != nil {
			return err
		}
		target = withCode
		k.report.addNotef("The board has a new room code, because it had one when it was private. " +
			"To see the code, run: placed ctl room show")
	}
	k.report.setAccess(target)
	return nil
}

// needsRoomCode reports whether the backup, or an unrelated replaced board, was private with a room code.
func (k *keeper) needsRoomCode(ctx context.Context) bool {
	for _, from := range k.newer {
		if k.isRelated(ctx, from) {
			continue
		}
		unrelated, _ := readAccessSwitches(ctx, from) // keepSettings and keepPeople have reported any damage
		if unrelated.isPrivateWithRoomCode() {
			return true
		}
	}
	return k.report.backupNeededRoomCode
}
