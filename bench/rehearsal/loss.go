package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/tests3"
)

// The aims of the continuous backup.
const (
	lostAgeMax      = 15 * time.Second
	trafficRatioMax = 2 // bytes sent for the large board, divided by those for the small one
	restoreRatioMax = 2 // time to restore, divided by the time to download
)

const (
	// largeFactor is how many times more players and placements the large board has.
	largeFactor = 10
	// baselineMax bounds the run without a backup, which only gives a p99. It also bounds the warm-up after each start.
	baselineMax = time.Minute
	// backupEvery is the default interval of the backup. Kills are spread over one interval, and come late enough to miss lostAgeMax.
	backupEvery = 10 * time.Second
	// firstCopyTimeout ends the wait for the first copy of a board.
	firstCopyTimeout = 10 * time.Minute
)

// backedUp is a board with a continuous backup.
type backedUp struct {
	*run
	name  string // also its prefix in the bucket
	meter *meter

	without, with time.Duration // p99 of an answer
	sent          traffic       // in the run with the backup
	lostAge       time.Duration // the worst of all losses
	verified      int           // restored boards
	restoreRatios []float64

	banned      int             // names
	lostBanAges []time.Duration // of the oldest lost ban, for each loss with bans
}

// Loss measures the continuous backup. The board of c and a larger one play side by side, without the backup and then with it.
// Then the large board loses its server once, and the small one kills times. With a duration of 0, only these last losses happen.
// At the end, the small board loses its server banKills times while the operator bans.
func Loss(ctx context.Context, c Config, kills, banKills int, report *measure.Report) (err error) {
	m, err := startMeter(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.close()) }()
	small, large := &backedUp{run: &run{Config: c}, name: "small", meter: m}, &backedUp{run: &run{Config: c}, name: "large", meter: m}
	large.Players, large.Placements = largeFactor*c.Players, largeFactor*c.Placements
	boards := []*backedUp{small, large}
	if c.Duration == 0 {
		boards = boards[:1]
	}
	for _, b := range boards {
		if c.BoardDir != "" {
			b.BoardDir = filepath.Join(c.BoardDir, b.name)
		}
		closeBoard, openErr := b.openBoard(ctx)
		if openErr != nil {
			return openErr
		}
		defer func() { err = errors.Join(err, closeBoard()) }()
	}
	if c.Duration == 0 {
		err = small.turnOn(ctx)
	} else {
		err = compare(ctx, small, large, report)
	}
	for i := 0; i < kills && err == nil; i++ {
		err = small.lose(ctx)
	}
	for i := 0; i < banKills && err == nil; i++ {
		err = small.loseBans(ctx)
	}
	if err == nil {
		addLosses(report, boards)
	}
	return err
}

// compare lets both boards play, and the large one lose its server. It stops that one, whose next copy would slow the other down.
func compare(ctx context.Context, small, large *backedUp, report *measure.Report) error {
	for _, step := range []func(*backedUp, context.Context) error{
		(*backedUp).warmUp, (*backedUp).playWithout, (*backedUp).turnOn, (*backedUp).warmUp, (*backedUp).playWith,
	} {
		both, ctx := errgroup.WithContext(ctx)
		both.Go(func() error { return step(small, ctx) })
		both.Go(func() error { return step(large, ctx) })
		if err := both.Wait(); err != nil {
			return err
		}
	}
	addCosts(report, small, large)
	return errors.Join(large.lose(ctx), large.node.Stop())
}

func (b *backedUp) backupURL() string { return tests3.Location + "/" + b.name }

// placeFor lets the next players place, and returns their placements.
func (b *backedUp) placeFor(ctx context.Context, d time.Duration) ([]placement, error) {
	defer func(configured time.Duration) { b.Duration = configured }(b.Duration)
	b.Duration, b.earlier, b.start = d, len(b.placements), time.Now().Add(connectAhead)
	b.placements = append(b.placements, make([]placement, b.count(b.Rate))...)
	err := b.placeAll(ctx)
	return b.placements[b.earlier:], err
}

// answerP99 plays for some time. It fails unless the node carries the load.
func (b *backedUp) answerP99(ctx context.Context, d time.Duration) (time.Duration, error) {
	placements, err := b.placeFor(ctx, d)
	answers, accepted := measure.NewRecorder(), 0
	for _, p := range placements {
		if answers.Record(0, p.waited); p.sequence != 0 {
			accepted++
		}
	}
	if err == nil && float64(accepted) < acceptedMin*float64(len(placements)) {
		err = fmt.Errorf("the %s board accepted only %d of %d placements", b.name, accepted, len(placements))
	}
	return answers.Summary().P99, err
}

func (b *backedUp) warmUp(ctx context.Context) error {
	_, err := b.placeFor(ctx, min(b.Duration, baselineMax))
	return err
}

func (b *backedUp) playWithout(ctx context.Context) (err error) {
	d := min(b.Duration, baselineMax)
	b.Logf("%s board: playing for %v without a backup", b.name, d)
	b.without, err = b.answerP99(ctx, d)
	return err
}

func (b *backedUp) turnOn(ctx context.Context) error {
	if err := b.node.Stop(); err != nil {
		return err
	}
	b.node.AddFlags("--backup-to=" + b.backupURL())
	if err := b.node.Start(ctx); err != nil {
		return err
	}
	return b.awaitCopy(ctx)
}

func (b *backedUp) playWith(ctx context.Context) (err error) {
	b.Logf("%s board: playing for %v with a backup", b.name, b.Duration)
	b.meter.take(b.name)
	b.with, err = b.answerP99(ctx, b.Duration)
	b.sent = b.meter.take(b.name)
	b.Logf("%s board: p99 %v without and %v with; %d requests, %d bytes", b.name, b.without, b.with, b.sent.requests, b.sent.bytes)
	return err
}

// awaitCopy waits until the node has completed a copy.
func (b *backedUp) awaitCopy(ctx context.Context) error {
	return b.awaitStatus(ctx, func(s *board.BackupStatus) bool { return s.Copied })
}

func (b *backedUp) awaitStatus(ctx context.Context, isGood func(*board.BackupStatus) bool) error {
	ctx, cancel := context.WithTimeout(ctx, firstCopyTimeout)
	defer cancel()
	for {
		status, err := b.admin.Status(ctx)
		if err != nil || status.Backup != nil && isGood(status.Backup) {
			return err
		}
		if err := load.Sleep(ctx, retryAfter); err != nil {
			return fmt.Errorf("wait for the first copy: %w; the status is %+v", err, status.Backup)
		}
	}
}

// lose kills the node under load and deletes its folder. It then restores the board, and checks it.
func (b *backedUp) lose(ctx context.Context) error {
	if err := b.awaitCopy(ctx); err != nil {
		return err
	}
	var killedAt time.Time
	var killer errgroup.Group
	playing, stopPlaying := context.WithCancel(ctx)
	killer.Go(func() error {
		defer stopPlaying()
		err := load.Sleep(playing, connectAhead+lostAgeMax+rand.N(backupEvery))
		killedAt = time.Now()
		return errors.Join(err, b.node.Kill())
	})
	_, _ = b.placeFor(playing, 3*backupEvery) // the kill ends it
	if err := errors.Join(killer.Wait(), os.RemoveAll(b.node.DataDir)); err != nil {
		return err
	}
	restore, download, err := b.timeRestore(ctx)
	if err != nil {
		return err
	}
	b.Logf("%s board: restored in %.2f s, downloaded in %.2f s", b.name, restore.Seconds(), download.Seconds())
	lostAge, err := b.oldestLost(ctx, killedAt)
	if err != nil {
		return err
	}
	if err := b.startRestored(ctx); err != nil {
		return err
	}
	verdict, err := b.admin.Verify(ctx, nil)
	if err == nil && verdict.Count == 0 && int64(verdict.Placements) >= b.Placements {
		b.verified++
	}
	b.lostAge, b.restoreRatios = max(b.lostAge, lostAge), append(b.restoreRatios, restore.Seconds()/download.Seconds())
	b.Logf("%s board: lost %.1f s; %d of %d verified", b.name, lostAge.Seconds(), b.verified, len(b.restoreRatios))
	return err
}

func (b *backedUp) startRestored(ctx context.Context) (err error) {
	if err := b.node.Start(ctx); err != nil {
		return err
	}
	b.admin, err = b.node.Admin()
	return err
}

// timeRestore restores the board, and then downloads the same objects.
func (b *backedUp) timeRestore(ctx context.Context) (restore, download time.Duration, err error) {
	b.meter.take(b.name)
	begin := time.Now()
	if err := b.node.Restore(ctx, b.backupURL()); err != nil {
		return 0, 0, err
	}
	restore = time.Since(begin)
	download, err = timeDownload(ctx, b.meter.take(b.name).fetched)
	return restore, download, err
}

// oldestLost returns how long before the kill the oldest accepted placement was made that the restored store lacks.
func (b *backedUp) oldestLost(ctx context.Context, killedAt time.Time) (time.Duration, error) {
	stored := map[uint64]bool{}
	err := b.location().Use(ctx, func(st store.Loader) error {
		return fill.PlacedSince(ctx, st, b.history, func(p *board.Placement) { stored[p.Nonce] = true })
	})
	for n, p := range b.placements[b.earlier:] {
		if p.sequence != 0 && !stored[b.request(b.earlier+n).Nonce] {
			return killedAt.Sub(b.dueAt(n, b.Rate)), err
		}
	}
	return 0, err
}

func addCosts(report *measure.Report, small, large *backedUp) {
	table := report.AddTable("continuous backup", []string{
		"earlier placements", "p99 ms without", "p99 ms with", "requests", "MB sent", "requests a day", "GB a day",
	})
	for _, b := range []*backedUp{small, large} {
		perDay, bytes := 24/b.Duration.Hours(), float64(b.sent.bytes)
		table.Add(b.Placements, measure.Millis(b.without), measure.Millis(b.with), b.sent.requests, fmt.Sprintf("%.1f", bytes/1e6),
			int(float64(b.sent.requests)*perDay), fmt.Sprintf("%.1f", bytes*perDay/1e9))
		slowdown := b.with.Seconds() / b.without.Seconds()
		report.AddChecks(
			measure.Within("acknowledgement p99 with the backup, "+b.name+" board", b.with, measure.AnswerP99Max),
			measure.Plain("acknowledgement p99, with / without, "+b.name+" board", slowdown))
	}
	growth := float64(large.sent.bytes) / float64(small.sent.bytes)
	report.AddChecks(measure.AtMost("bytes sent, large board / small board", growth, trafficRatioMax, "%.2f"))
}

func addLosses(report *measure.Report, boards []*backedUp) {
	for _, b := range boards {
		losses, of := len(b.restoreRatios), ", "+b.name+" board"
		report.AddChecks(
			measure.Within(fmt.Sprintf("age of the oldest lost placement, worst of %d%s", losses, of), b.lostAge, lostAgeMax),
			measure.Zero(fmt.Sprintf("restored boards that fail verify, of %d%s", losses, of), losses-b.verified, ""),
			measure.AtMost("time to restore / to download, median"+of, measure.Median(b.restoreRatios), restoreRatioMax, "%.2f"),
		)
		if len(b.lostBanAges) > 0 {
			name := fmt.Sprintf("age of the oldest lost protection, worst of %d%s", len(b.lostBanAges), of)
			report.AddChecks(measure.Within(name, slices.Max(b.lostBanAges), lostBanAgeMax))
		}
	}
}
