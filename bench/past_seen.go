package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/placed-board/placed/bench/measure"
)

const (
	// seenShareMax is the limit for the processor time of a past board that somebody has seen, as a share of that of a new one.
	seenShareMax = 0.1
	// seenStops is how many past boards are compared. They are an hour apart, and more than a node keeps in memory.
	seenStops = 48
	// seenRounds is how often each is fetched again. One round takes too little processor time to measure it.
	seenRounds = 5
)

// compareSeen fetches past boards for the first time and then again, and compares the node's processor time.
func (r *pastRun) compareSeen(ctx context.Context) error {
	fresh, err := r.timeStops(ctx, 1)
	if err != nil {
		return err
	}
	seen, err := r.timeStops(ctx, seenRounds)
	if err != nil || fresh == 0 { // only Linux tells the processor time
		return err
	}
	table := r.report.AddTable("processor time of a past board", []string{"new, ms", "seen before, ms"})
	table.Add(measure.Millis(fresh), measure.Millis(seen))
	r.report.AddChecks(measure.AtMost("processor time of a past board, seen / new", float64(seen)/float64(fresh), seenShareMax, "%.3f"))
	return nil
}

// timeStops fetches all stops some number of times, and returns the node's processor time for one board.
func (r *pastRun) timeStops(ctx context.Context, rounds int) (time.Duration, error) {
	config, err := r.srv.api.Config(ctx)
	if err != nil {
		return 0, err
	}
	before, _ := measure.ProcessCPU(r.srv.node.PID())
	for n := range rounds * seenStops {
		atMs := r.atMs - int64(1+n%seenStops)*time.Hour.Milliseconds()
		if err := download(ctx, fmt.Sprintf("%s/api/v1/past/%s/board?at_ms=%d", r.srv.api.URL, config.Epoch, atMs)); err != nil {
			return 0, err
		}
	}
	after, _ := measure.ProcessCPU(r.srv.node.PID())
	return (after - before) / time.Duration(rounds*seenStops), nil
}

// errBusy says that a node is still computing an answer.
var errBusy = errors.New("the node is busy")

// download fetches a past board. A node answers "busy" after five seconds, but goes on computing, so download asks again.
func download(ctx context.Context, url string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		if err := downloadOnce(ctx, url); !errors.Is(err, errBusy) {
			return err
		}
	}
}

func downloadOnce(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode == http.StatusOK {
		return err
	}
	if response.StatusCode == http.StatusServiceUnavailable {
		return errBusy
	}
	return fmt.Errorf("GET %s: %s", url, response.Status)
}
