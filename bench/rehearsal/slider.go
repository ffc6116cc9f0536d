package rehearsal

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

const (
	sliderVisitors = 20
	sliderStops    = 240             // the page offers 64 at a time, and they move as the event goes on
	sliderPause    = 3 * time.Second // the average time that a visitor looks at a past board

	openEvery = 10 * time.Second // somebody opens the history
	// stopsWaitMax is how long the page waits for the slider's stops. A later answer counts as a failure.
	stopsWaitMax = 4 * time.Second
)

// stopMs returns the time of one of the slider's stops.
func (r *run) stopMs(stop int) int64 {
	firstMs := r.history.AtMs(0)
	return firstMs + (r.history.EndMs-firstMs)*int64(stop)/sliderStops
}

// drawStops has each node draw the slider's stops, one after the other, and reports how long a board took.
// In a real event, earlier visitors have asked for them. The moderator's removals still make them stale.
func (r *run) drawStops(ctx context.Context, report *measure.Report) error {
	if !r.has(Slider) {
		return nil
	}
	r.Logf("drawing the slider's %d stops, as earlier visitors would have", sliderStops)
	ctx, cancel := context.WithTimeout(ctx, awaitTimeout)
	defer cancel()
	times := measure.NewRecorder()
	for _, node := range r.node.Nodes() {
		for stop := range sliderStops {
			begin := time.Now()
			if err := r.awaitStop(ctx, node.URL, stop); err != nil {
				return fmt.Errorf("draw the slider's stops: %w", err)
			}
			times.Record(0, time.Since(begin))
		}
	}
	summary := times.Summary()
	table := report.AddTable("the slider's stops, drawn before the rehearsal", measure.SummaryColumns("request"))
	table.AddSummary("a new past board", summary)
	report.Figures["newPastP50Ns"] = float64(summary.P50)
	return nil
}

// awaitStop asks for a stop until it arrives. A node that still has to read the history answers "busy" at first.
func (r *run) awaitStop(ctx context.Context, server string, stop int) error {
	for {
		visitor := sliderVisitors + stop // each stop has its own, so that no visitor's rate limit applies
		err := r.fetchPast(ctx, server, visitor, r.stopMs(stop))
		if err == nil || load.Sleep(ctx, awaitPollEvery) != nil {
			return err
		}
	}
}

// visitHistory lets visitors jump to one moment of the past after the other, while further visitors open the history.
func (r *run) visitHistory(ctx context.Context) error {
	var visitors sync.WaitGroup
	defer visitors.Wait()
	for visitor := range sliderVisitors {
		visitors.Go(func() {
			pause := min(sliderPause, r.Duration/2)
			for load.Sleep(ctx, rand.N(2*pause)) == nil && time.Since(r.start) < r.Duration {
				atMs := r.stopMs(rand.N(sliderStops))
				_ = r.timed(pastRequest, func() error { return r.fetchPast(ctx, r.players.url, visitor, atMs) })
			}
		})
	}
	return r.atRate(ctx, r.atLeastOnce(1/openEvery.Seconds()), 0, func(int, time.Time) { r.openHistory(ctx) })
}

// openHistory does what the page does when a player presses "History". It fetches the slider's span and its stops
// at once, and then the board of the last stop.
func (r *run) openHistory(ctx context.Context) {
	player := r.randomPlayer()
	api, getSpan := r.players.signedIn(player), "GET /api/v1/past/"+r.config.Epoch
	var span struct {
		LastMs int64 `json:"last_ms"`
	}
	_ = r.timed(openingRequest, func() error {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		begin := time.Now()
		var answer bytes.Buffer
		var both errgroup.Group
		both.Go(func() error { return send(ctx, api, getSpan, &answer) })
		both.Go(func() error { return send(ctx, api, getSpan+"/film?fine=1", nil) })
		if err := both.Wait(); err != nil {
			return err
		}
		if took := time.Since(begin); took > stopsWaitMax {
			return fmt.Errorf("the answers came after %v, when the page has stopped waiting", took)
		}
		return json.Unmarshal(answer.Bytes(), &span)
	})
	lastStop := time.UnixMilli(span.LastMs + 999).Truncate(time.Second) // may be in the future
	if span.LastMs == 0 || measure.TimerWait(ctx, lastStop) != nil {
		return
	}
	_ = r.timed(pastRequest, func() error { return r.fetchPast(ctx, r.players.url, player, lastStop.UnixMilli()) })
}

// fetchPast downloads a past board.
func (r *run) fetchPast(ctx context.Context, server string, visitor int, atMs int64) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	api := r.players.visitor(visitor)
	api.URL = server
	return send(ctx, api, fmt.Sprintf("GET /api/v1/past/%s/board?at_ms=%d", r.config.Epoch, atMs/1000*1000), nil)
}
