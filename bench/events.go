package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/measure"
)

// eventsP99 limits the latency of events during a storm.
const eventsP99 = 2 * time.Second

type eventsCommand struct {
	binaryFlag
	resultsFlag
	storeFlags
	Listeners int           `help:"Listeners that hear every event." default:"200"`
	Rate      float64       `help:"Placements per second." default:"333"`
	Duration  time.Duration `help:"Measured time of each storm." default:"10s"`
	Pairs     int           `help:"Pairs of storms (without, then with listeners)." default:"5"`
	Seed      uint64        `help:"Random seed for the placements." default:"1"`
}

func (c *eventsCommand) Run(ctx context.Context, out *output) (err error) {
	if c.Listeners < 1 || c.Pairs < 1 || c.Rate <= 0 || c.Duration <= 0 {
		return usageError(fmt.Errorf("listeners %d, pairs %d, rate %g and duration %v must be above 0", c.Listeners, c.Pairs, c.Rate, c.Duration))
	}
	out.results = c.Results
	srv, err := (&targetFlags{Placed: c.Placed, storeFlags: c.storeFlags, Width: boardSide, Height: boardSide}).open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	report := out.start(srv.describe(), fmt.Sprintf("storms of %g/s for %v; every other storm has %d listeners", c.Rate, c.Duration, c.Listeners))
	acks := report.AddTable("acknowledgements of the storm", measure.SummaryColumns("run", "server CPU"))
	arrivals := report.AddTable("arrival of events, from their at_ms", measure.SummaryColumns("pair"))
	var ratios, ackP99s, p99s []float64
	var checks [][]measure.Check
	for pair := range c.Pairs {
		var p99 [2]time.Duration
		for i, listeners := range []int{0, c.Listeners} {
			run, arrival, err := c.run(ctx, srv, pair, listeners)
			if err != nil {
				return err
			}
			response := run.latencies.Response.Summary()
			p99[i], checks = response.P99, append(checks, run.checks)
			acks.AddSummary(fmt.Sprintf("%d, %d listeners", pair+1, listeners), response, run.serverCPU)
			if listeners > 0 {
				arrivals.AddSummary(fmt.Sprint(pair+1), arrival)
				p99s = append(p99s, float64(arrival.P99))
			}
		}
		ackP99s = append(ackP99s, float64(p99[1]))
		ratios = append(ratios, float64(p99[1])/float64(max(1, p99[0])))
	}
	report.Figures["eventsP99Ns"] = measure.Median(p99s)
	report.Figures["eventsStormRatio"] = measure.Median(ratios)
	report.AddChecks(mergeChecks(checks)...)
	report.AddChecks(
		measure.Within(fmt.Sprintf("p99 of the arrival of events, median of %d", c.Pairs), time.Duration(measure.Median(p99s)), eventsP99),
		measure.AnswerP99("with listeners", ackP99s),
		measure.Plain(fmt.Sprintf("acknowledgement p99: with listeners / without, median of %d pairs", c.Pairs),
			measure.Median(ratios)))
	return out.finish(report)
}

// run runs one storm while listeners are connected, and returns how late they got the events.
func (c *eventsCommand) run(ctx context.Context, srv *server, pair, listeners int) (*stormRun, measure.Summary, error) {
	var reading sync.WaitGroup
	defer reading.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	arrival, heard, sinceMs := measure.NewRecorder(), make([]atomic.Int64, listeners), time.Now().UnixMilli()
	for i := range listeners {
		stream, err := openEvents(ctx, srv.urls()[i%len(srv.urls())])
		if err != nil {
			return nil, measure.Summary{}, err
		}
		reading.Go(func() {
			defer stream.Close()
			readEventTimes(stream, func(atMs int64) {
				if atMs >= sinceMs { // the stream may begin with the end of the previous storm
					arrival.Record(i, time.Since(time.UnixMilli(atMs)))
					heard[i].Add(1)
				}
			})
		})
	}
	storm := lightStorm(c.Seed+uint64(pair), c.Duration)
	storm.Rate = c.Rate
	run, err := storm.storm(ctx, srv, stormOptions{name: fmt.Sprintf("events%d-%d", pair, listeners)})
	if err != nil {
		return nil, measure.Summary{}, err
	}
	accepted, wrong, deadline := int64(run.result.Totals.Accepted), 0, time.Now().Add(catchUpTimeout)
	for i := range heard {
		for heard[i].Load() < accepted && time.Now().Before(deadline) {
			if err := sleep(ctx, 10*time.Millisecond); err != nil {
				return nil, measure.Summary{}, err
			}
		}
		if heard[i].Load() != accepted {
			wrong++
		}
	}
	run.checks = append(run.checks, measure.Zero("listeners that heard too few or too many events", wrong, ""))
	return run, arrival.Summary(), nil
}

func openEvents(ctx context.Context, url string) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/api/v1/events", nil)
	if err != nil {
		return nil, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode != http.StatusOK {
		return nil, errors.Join(fmt.Errorf("open an event stream: %s", res.Status), res.Body.Close())
	}
	return res.Body, nil
}

// readEventTimes visits the at_ms of each event. The Go client would decode all the JSON, and so delay the storm that runs in this process.
func readEventTimes(stream io.Reader, visit func(atMs int64)) {
	for lines := bufio.NewScanner(stream); lines.Scan(); {
		_, rest, _ := bytes.Cut(lines.Bytes(), []byte(`"at_ms":`))
		if number, _, found := bytes.Cut(rest, []byte(",")); found {
			atMs, _ := strconv.ParseInt(string(number), 10, 64)
			visit(atMs)
		}
	}
}
