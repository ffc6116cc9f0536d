package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/measure"
)

const (
	sliderVisitors = 20
	sliderStops    = 240             // the most moments that the page's slider offers
	sliderPause    = 3 * time.Second // the average time that a visitor looks at a past board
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
		if err == nil || sleep(ctx, awaitPollEvery) != nil {
			return err
		}
	}
}

// moveSliders lets visitors jump to one moment of the past after the other.
func (r *run) moveSliders(ctx context.Context) error {
	var visitors sync.WaitGroup
	defer visitors.Wait()
	for visitor := range sliderVisitors {
		visitors.Go(func() {
			pause := min(sliderPause, r.Duration/2)
			for sleep(ctx, rand.N(2*pause)) == nil && time.Since(r.start) < r.Duration {
				atMs := r.stopMs(rand.N(sliderStops))
				_ = r.timed(pastRequest, func() error { return r.fetchPast(ctx, r.players.url, visitor, atMs) })
			}
		})
	}
	return nil
}

// fetchPast downloads a past board. It does not unpack it, because that would take processor time from the node.
func (r *run) fetchPast(ctx context.Context, server string, visitor int, atMs int64) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	url := fmt.Sprintf("%s/api/v1/past/%s/board?at_ms=%d", server, r.config.Epoch, atMs/1000*1000)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Accept-Encoding", "gzip")
	response, err := r.players.visitor(visitor).HTTPClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode == http.StatusOK {
		return err
	}
	return errors.New(response.Status)
}
