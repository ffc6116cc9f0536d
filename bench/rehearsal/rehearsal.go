// Package rehearsal plays the busiest hour of an event against a node or a cluster, with every feature in use.
// Begin with Run.
//
// It paints a board (board.go), and then lets players place (placements.go) while an audience watches (audience.go,
// pages.go) and a moderator works (moderator.go). It kills a node once (kill.go). At the end, it checks every answer
// against the journals (journals.go). cluster.go has what only a cluster needs.
//
// Loss (loss.go) uses the same board and placements to measure the continuous backup.
package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/pprof/profile"
	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// Cooldown is the board's cooldown, as in r/place.
const Cooldown = 5 * time.Minute

// Part is something that happens beside the placements.
type Part string

// The parts of a rehearsal.
const (
	Newcomers Part = "newcomers"
	Viewers   Part = "viewers"
	Groups    Part = "groups"
	Rankings  Part = "rankings"
	Cards     Part = "cards"
	Slider    Part = "slider"
	Pages     Part = "pages"
	Stream    Part = "stream"
	Moderator Part = "moderator"
	Kill      Part = "kill"
	Resize    Part = "resize"
	Film      Part = "film"
)

// Config describes an event and the node that has to carry it.
type Config struct {
	Node     target.Options // Run sets the board's size, the cooldown and the folder
	BoardDir string         // keeps the painted board for later runs; empty for none

	Side       int   // of the square board, in tiles
	Players    int   // who have placed before
	Names      int   // how many of them have chosen a name
	Placements int64 // before the rehearsal

	Duration  time.Duration
	Rate      float64 // placements per second, without those of newcomers
	Newcomers float64 // per second
	Viewers   int
	Parts     []Part

	MemoryMax   int64    // the resident memory that the node may use, in bytes
	ProfileFile string   // receives the node's processor profile; empty for none
	SinkArgs    []string // start this program as a sink (package baseline)
	Logf        func(format string, args ...any)
}

// Validate says what is wrong with the numbers.
func (c *Config) Validate() error {
	const spare = 5 * time.Second // for answers that come late
	needed := int(c.Rate * min(c.Duration, Cooldown+spare).Seconds())
	switch {
	case c.Side < board.BlockSize || c.Side%board.BlockSize != 0 || c.Side*c.Side > board.WholeBoardTilesMax:
		return fmt.Errorf("the side %d is not one of 100, 200 ... 2000", c.Side)
	case c.Players < fill.PlayersMin || c.Placements < int64(c.Players):
		return fmt.Errorf("a rehearsal needs at least %d players, and as many placements as players", fill.PlayersMin)
	case c.Names < 1 || c.Names > c.Players:
		return fmt.Errorf("%d names are not between 1 and the number of players", c.Names)
	case c.Duration < time.Second || c.Rate < 1 || c.Newcomers < 0 || c.Viewers < 0 || c.Node.Cores < 0:
		return errors.New("the duration must be at least 1s and the rate at least 1; newcomers, viewers and cores must not be negative")
	case c.Players < needed:
		return fmt.Errorf("%g placements a second need %d players, because each waits %v", c.Rate, needed, Cooldown)
	}
	return nil
}

// run is a rehearsal in progress.
type run struct {
	Config
	history  *fill.History
	node     *target.Node     // the first node, which knows the others
	balancer *target.Balancer // nil if all people use the first node
	victim   *target.Node     // the node that the part Kill hits
	admin    *client.Admin    // of a node that runs at the end
	config   client.Config
	players  *players
	start    time.Time

	placements []placement // of the players, then of the newcomers; the index is the nonce minus 1
	earlier    int         // how many of them were made before start; only Loss plays more than once
	requests   requestLog
	health     health

	profileMu sync.Mutex       // guards profile
	profile   *profile.Profile // of all nodes' processor time; nil if they gave none

	mu        sync.Mutex // guards the fields below
	killedAt  time.Time
	readyAt   time.Time                // when the killed node was back, or the other nodes had taken over
	recovered map[string]time.Duration // the longest wait for rankings and for the past, by what was awaited
}

func newRun(c Config) *run {
	r := &run{Config: c, recovered: map[string]time.Duration{}, requests: requestLog{byName: map[string]*requestKind{}}}
	if !r.has(Newcomers) {
		r.Newcomers = 0
	}
	return r
}

// Run rehearses the event, and adds figures and checks to the report.
func Run(ctx context.Context, c Config, report *measure.Report) (err error) {
	r := newRun(c)
	if r.Node.Cores > 0 {
		if err := target.LeaveCores(r.Node.Cores); err != nil {
			return err
		}
	}
	closeBoard, err := r.openBoard(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeBoard()) }()
	if err := r.prepare(ctx, report); err != nil {
		return err
	}
	viewers, err := r.openViewers(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, viewers.close()) }()

	r.Logf("playing for %v", r.Duration)
	if err := r.play(ctx); err != nil {
		return err
	}
	r.Logf("checking the answers")
	if err := viewers.check(ctx, r, report); err != nil {
		return err
	}
	if err := r.node.StopAll(); err != nil {
		return err
	}
	if err := r.checkJournals(ctx, report); err != nil {
		return err
	}
	r.addFigures(report)
	return r.saveProfile()
}

// prepare brings the nodes into the state that they would have in the middle of an event.
func (r *run) prepare(ctx context.Context, report *measure.Report) error {
	if err := r.startBalancer(ctx); err != nil {
		return err
	}
	if err := r.awaitReaders(ctx, afterFirstStart, time.Now()); err != nil {
		return err
	}
	if err := r.warmUpCassandra(ctx); err != nil {
		return err
	}
	return r.drawStops(ctx, report)
}

// play runs all parts at once, and returns when the last answer has come.
func (r *run) play(ctx context.Context) error {
	groups, err := r.foundGroups(ctx)
	if err != nil {
		return fmt.Errorf("found the groups: %w", err)
	}
	if err := r.chooseVictim(ctx); err != nil {
		return err
	}
	pages, err := r.preparePages(ctx, groups)
	if err != nil {
		return fmt.Errorf("prepare the pages: %w", err)
	}
	r.prepareHealth(ctx)
	if err := r.health.countRequests(ctx, beforePlay, r.node.Nodes()...); err != nil {
		return err
	}
	r.placements = make([]placement, r.count(r.Rate)+r.count(r.Newcomers))
	r.start = time.Now().Add(connectAhead)

	if err := r.playParts(ctx, groups, pages); err != nil {
		return err
	}
	return r.health.countRequests(ctx, afterPlay, r.survivors()...)
}

func (r *run) playParts(ctx context.Context, groups []board.Group, pages pages) error {
	parts, ctx := errgroup.WithContext(ctx)
	parts.Go(func() error { return r.placeAll(ctx) })
	parts.Go(func() error { return r.watchHealth(ctx) })
	for _, node := range r.node.Nodes() {
		parts.Go(func() error { return r.profileNode(ctx, node) })
	}
	for part, play := range map[Part]func(context.Context) error{
		Newcomers: r.welcomeNewcomers,
		Groups:    func(ctx context.Context) error { return r.useGroups(ctx, groups) },
		Rankings:  r.readRankings,
		Cards:     r.openCards,
		Slider:    r.visitHistory,
		Pages:     func(ctx context.Context) error { return r.usePages(ctx, pages) },
		Stream:    r.listenToStream,
		Moderator: r.moderate,
		Kill:      r.killOnce,
		Resize:    r.resizeRegions,
		Film:      r.downloadFilm,
	} {
		if r.has(part) {
			parts.Go(func() error { return play(ctx) })
		}
	}
	return parts.Wait()
}

func (r *run) has(part Part) bool { return slices.Contains(r.Parts, part) }

// share returns a share of the rehearsal's time.
func (r *run) share(share float64) time.Duration { return time.Duration(share * float64(r.Duration)) }

// count returns how often something happens during the rehearsal, at a rate per second.
func (r *run) count(rate float64) int { return int(rate * r.Duration.Seconds()) }

// atLeastOnce raises a rate per second, so that even a short rehearsal has one occurrence.
func (r *run) atLeastOnce(rate float64) float64 {
	const once = 1.01 // count rounds down
	return max(rate, once/r.Duration.Seconds())
}

// dueAt returns the time of the nth of the things that happen at a rate per second.
func (r *run) dueAt(n int, rate float64) time.Time {
	return r.start.Add(time.Duration(float64(n) / rate * float64(time.Second)))
}

// atRate calls do in a new goroutine, rate times a second and ahead of each due time. It does not wait for slow calls, as people would not.
// It returns when all calls have returned.
func (r *run) atRate(ctx context.Context, rate float64, ahead time.Duration, do func(n int, due time.Time)) error {
	var calls sync.WaitGroup
	defer calls.Wait()
	for n := range r.count(rate) {
		due := r.dueAt(n, rate)
		if err := measure.TimerWait(ctx, due.Add(-ahead)); err != nil {
			return err
		}
		calls.Go(func() { do(n, due) })
	}
	return nil
}
