package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
)

// This file measures which protections a lost server loses. It has losses of its own, because the early copy of a ban
// also saves the tiles before it.

const (
	// lostBanAgeMax is the aim for the age of the oldest lost protection.
	lostBanAgeMax = 2 * time.Second
	// banPause is the wait between two bans. It is short, so that every kill loses some.
	banPause = 50 * time.Millisecond
	// banningMin is how long bans are made before a kill, so that they can miss their aim. A random second is added.
	banningMin = 2 * lostBanAgeMax
)

// sentBan is a ban that the node has acknowledged.
type sentBan struct {
	user   board.UserID
	sentAt time.Time
}

// loseBans kills the node while people place and the operator bans. It then restores the board, and looks for the bans.
func (b *backedUp) loseBans(ctx context.Context) error {
	if err := b.awaitOwnCopy(ctx); err != nil {
		return err
	}
	banning := banningMin + rand.N(time.Second)
	playing, stopPlaying := context.WithCancel(ctx)
	var bans []sentBan
	var killedAt time.Time
	var others errgroup.Group
	others.Go(func() error {
		bans = b.keepBanning(playing)
		return nil
	})
	others.Go(func() error {
		defer stopPlaying()
		err := load.Sleep(playing, connectAhead+banning)
		killedAt = time.Now()
		return errors.Join(err, b.node.Kill())
	})
	_, _ = b.placeFor(playing, banning) // the kill ends it
	if err := errors.Join(others.Wait(), os.RemoveAll(b.node.DataDir)); err != nil {
		return err
	}
	if len(bans) == 0 || killedAt.Sub(bans[0].sentAt) <= lostBanAgeMax {
		return fmt.Errorf("the node has accepted only %d bans, too late to measure their loss", len(bans))
	}
	lost, err := b.restoreBans(ctx, bans)
	if err != nil {
		return err
	}
	var age time.Duration
	if len(lost) > 0 {
		age = killedAt.Sub(lost[0].sentAt)
	}
	b.lostBanAges = append(b.lostBanAges, age)
	b.Logf("%s board: lost %d of %d bans, the oldest %.2f s old", b.name, len(lost), len(bans), age.Seconds())
	return nil
}

// awaitOwnCopy waits until a restored board has sent its first full copy. No log counts before that.
func (b *backedUp) awaitOwnCopy(ctx context.Context) error {
	if _, err := b.ban(ctx); err != nil { // a restored board sends nothing until it changes
		return err
	}
	return b.awaitStatus(ctx, func(s *board.BackupStatus) bool { return s.Copied && s.BehindMs == 0 })
}

// keepBanning bans one new name after another, until ctx ends. It returns the acknowledged bans, oldest first.
func (b *backedUp) keepBanning(ctx context.Context) (bans []sentBan) {
	for load.Sleep(ctx, banPause) == nil {
		ban, err := b.ban(ctx)
		if err == nil {
			bans = append(bans, ban)
		}
	}
	return bans
}

func (b *backedUp) ban(ctx context.Context) (sentBan, error) {
	b.banned++
	sentAt := time.Now()
	user, err := b.admin.BanUnseen(ctx, board.UserID(fmt.Sprint("troll", b.banned)), board.BannedForever, "")
	return sentBan{user, sentAt}, err
}

// restoreBans restores the board, starts its node, and returns the bans that it lacks.
func (b *backedUp) restoreBans(ctx context.Context, bans []sentBan) (lost []sentBan, _ error) {
	if err := b.node.Restore(ctx, b.backupURL()); err != nil {
		return nil, err
	}
	if err := b.startRestored(ctx); err != nil {
		return nil, err
	}
	restored, err := b.admin.Bans(ctx)
	return slices.DeleteFunc(slices.Clone(bans), func(sent sentBan) bool {
		return slices.ContainsFunc(restored, func(ban board.Ban) bool { return ban.User == sent.user })
	}), err
}
