//go:build crashpoints

package main

import (
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/actors"
)

// clockPollEvery is how often the file with the clock offset is read.
const clockPollEvery = 10 * time.Millisecond

// testClock returns a clock with an offset such as "10m" or "-3s", which it keeps reading from the file in PLACED_CLOCK_FILE.
// It returns nil if the variable is unset. Only test builds have this.
func testClock() actors.Clock {
	file := os.Getenv("PLACED_CLOCK_FILE")
	if file == "" {
		return nil
	}
	c := &shiftedClock{clock: actors.NewSystemClock()}
	reload := func() {
		text, err := os.ReadFile(file)
		if err != nil {
			panic(fmt.Sprintf("PLACED_CLOCK_FILE: %v", err))
		}
		d, err := time.ParseDuration(strings.TrimSpace(string(text)))
		if err == nil { // otherwise it is being written
			c.shiftMs.Store(d.Milliseconds())
		}
	}
	reload()
	go func() {
		for range time.Tick(clockPollEvery) {
			reload()
		}
	}()
	return c
}

type shiftedClock struct {
	clock   actors.Clock
	shiftMs atomic.Int64
}

// Read implements actors.Clock.
func (c *shiftedClock) Read() (wallMs, monoMs int64) {
	wallMs, monoMs = c.clock.Read()
	return wallMs + c.shiftMs.Load(), monoMs
}
