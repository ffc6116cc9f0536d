package verify

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// turnBytes is roughly the memory of a turn with its user's ID.
const turnBytes = 128

// userCheck checks each user's turns against each other, and against the user's row.
type userCheck struct {
	store     store.Store
	report    *report
	throttles throttleCache

	readUpTo    map[board.BlockID]uint64    // the version up to which each journal was read
	namedByRows map[board.BlockID]uint64    // the highest version beyond readUpTo that a user's row names
	users       map[board.UserID]*userState // of the current shard
}

// userState is what is known of a user after the turns so far. They come in order, so only the newest one is kept.
type userState struct {
	newest turn // its number is 0 if the user has only imported placements
	// savedMs is the most waiting time that the user can have saved for further turns, after the newest one.
	// The row may have less, because nodes deduct the difference of their clocks.
	savedMs int64
	chain   userChain
	hasRow  bool
}

func newUserCheck(st store.Store, r *report, options Options) *userCheck {
	return &userCheck{
		store:       st,
		report:      r,
		throttles:   throttleCache{readSettings: options.Settings},
		readUpTo:    map[board.BlockID]uint64{},
		namedByRows: map[board.BlockID]uint64{},
	}
}

// checkAll groups the turns of some blocks by their user's shard, and then checks one shard at a time.
// Half of bufferBytes is for reading the journals, and half for the spool.
func (c *userCheck) checkAll(ctx context.Context, blocks []board.BlockID, bufferBytes int) error {
	spool := &turnSpool{bufferBytes: bufferBytes / 2 / board.UserShards}
	defer spool.close()
	if err := c.fillSpool(ctx, spool, blocks, bufferBytes/2); err != nil {
		return err
	}
	for shard := range board.UserShards {
		c.users = map[board.UserID]*userState{}
		checkTurn := func(t *turn) error { return c.checkTurn(ctx, t) }
		if err := spool.each(shard, checkTurn); err != nil {
			return err
		}
		if err := c.checkRows(ctx, shard); err != nil {
			return err
		}
		c.report.showProgress(phaseUsers, shard+1, board.UserShards)
		c.report.Users += len(c.users)
	}
	return c.checkUnreadCommits(ctx)
}

// fillSpool writes the turns of some blocks to a spool. It reads ahead by about bufferBytes in all.
func (c *userCheck) fillSpool(ctx context.Context, spool *turnSpool, blocks []board.BlockID, bufferBytes int) error {
	turnsPerBlock := bufferBytes / turnBytes / max(len(blocks), 1)
	order := &turnOrder{
		store:     c.store,
		spool:     spool,
		readAhead: max(turnsPerBlock, readAheadMin),
		readers:   map[board.BlockID]*turnReader{},
	}
	for i, block := range blocks {
		head, err := c.store.Head(ctx, store.Block(block))
		if err != nil {
			return err
		}
		if err := order.spoolUpTo(ctx, order.readerOf(block), head.Version); err != nil {
			return err
		}
		c.readUpTo[block] = head.Version
		c.report.showProgress(phaseOrder, i+1, len(blocks))
	}
	return nil
}

// checkTurn compares a turn with the one that its user made before.
// It checks its number (I2, I3), its link (I6) and its time (I1).
func (c *userCheck) checkTurn(ctx context.Context, t *turn) error {
	state := c.users[t.user]
	if state == nil {
		state = new(userState)
		c.users[t.user] = state
	}
	state.chain.add(t)
	if t.kind == board.KindImport {
		return nil
	}
	before := state.newest
	if t.number <= before.number {
		c.report.addViolation("I3", "user %q: turn %d is on the board twice", t.user, t.number)
		return nil
	}
	state.newest = *t
	isNext := t.number == before.number+1
	if !isNext {
		c.report.addViolation("I2", "user %q: turn %d follows turn %d: placements between are not on the board",
			t.user, t.number, before.number)
	}
	if before.number == 0 { // the user has no earlier turn to compare with
		return nil
	}
	if isNext && t.previous != before.commit {
		c.report.addViolation("I6", "user %q: turn %d links back to %v, but turn %d is in %v",
			t.user, t.number, t.previous, before.number, before.commit)
	}
	return c.checkCooldown(ctx, state, &before)
}

// checkCooldown checks that a user had waited long enough for their newest turn (I1).
// The journals do not store what a user has saved, so it computes that from turn to turn.
func (c *userCheck) checkCooldown(ctx context.Context, state *userState, before *turn) error {
	t := &state.newest
	throttle, ok, err := c.throttles.at(ctx, t.settingsVersion)
	if err != nil {
		return fmt.Errorf("read settings: %w", err)
	}
	versionsInOrder := 1 <= before.settingsVersion && before.settingsVersion <= t.settingsVersion
	if !ok || !versionsInOrder {
		c.report.addViolation("I1", "user %q: turn %d is under settings version %d, after version %d",
			t.user, t.number, t.settingsVersion, before.settingsVersion)
		return nil
	}
	last := board.LastTurn{
		Turn:            before.number,
		AtMs:            before.atMs,
		SettingsVersion: before.settingsVersion,
		SavedMs:         state.savedMs,
	}
	available, savedMs := throttle.Turns(last, t.atMs)
	state.savedMs = savedMs
	waitedMs := t.atMs - before.atMs
	if available.Count == 0 || waitedMs < 0 {
		tooEarlyMs := max(available.WaitMs(), -waitedMs)
		c.report.addViolation("I1", "user %q: turn %d at %d ms comes %d ms after turn %d, which is %d ms too early",
			t.user, t.number, t.atMs, waitedMs, before.number, tooEarlyMs)
	}
	return nil
}

// throttleCache keeps the throttle, which is the rule of the cooldown, for each version of the settings.
type throttleCache struct {
	readSettings func(context.Context) ([]board.SettingsRecord, error)
	throttles    []board.Throttle // the first is that of version 1
	loadedFor    uint64           // the newest version that has caused a load; it causes no second one
}

// at returns the throttle of a version. ok is false if there is no such version.
func (c *throttleCache) at(ctx context.Context, version uint64) (throttle board.Throttle, ok bool, err error) {
	if version > uint64(len(c.throttles)) && version > c.loadedFor {
		if err := c.load(ctx); err != nil {
			return board.Throttle{}, false, err
		}
		c.loadedFor = version
	}
	if version < 1 || version > uint64(len(c.throttles)) {
		return board.Throttle{}, false, nil
	}
	return c.throttles[version-1], true, nil
}

func (c *throttleCache) load(ctx context.Context) error {
	records, err := c.readSettings(ctx)
	if err != nil {
		return err
	}
	c.throttles = c.throttles[:0]
	var throttle board.Throttle
	for i := range records {
		throttle = throttle.With(&records[i])
		c.throttles = append(c.throttles, throttle)
	}
	return nil
}
