//go:build crashpoints

package serve

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/actors/crashpoint"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/store"
)

// faultDeps returns the crash points and the shifted clock that the environment asks for.
func faultDeps() node.Deps {
	return node.Deps{WrapPeopleStore: withPeopleCrashPoint, CrashPoint: crashPoint(), Clock: testClock()}
}

// afterPeopleCommit is the crash point after each commit of the registry of names. Every step of a claim, a rename or an erasure is one commit.
const afterPeopleCommit = "after-people-commit"

// withPeopleCrashPoint returns a store that passes afterPeopleCommit.
func withPeopleCrashPoint(st store.Store) store.Store {
	if pass := crashPoint(); pass != nil {
		return crashingStore{st, pass}
	}
	return st
}

type crashingStore struct {
	store.Store
	pass func(point string)
}

// Commit implements store.Store.
func (s crashingStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	defer s.pass(afterPeopleCommit)
	return s.Store.Commit(ctx, c)
}

// crashPoint returns a hook that kills the process, like kill -9, at the point in PLACED_CRASH_AT.
// The value is "name", or "name:n" for the nth pass. PLACED_PANIC_AT makes the hook panic at every pass instead.
// Only test builds have this.
func crashPoint() func(point string) {
	if name := os.Getenv("PLACED_PANIC_AT"); name != "" {
		return func(point string) {
			if point == name {
				panic(point)
			}
		}
	}
	name, count, _ := strings.Cut(os.Getenv("PLACED_CRASH_AT"), ":")
	if name == "" {
		return nil
	}
	times := 1
	if count != "" {
		times, _ = strconv.Atoi(count)
	}
	if times < 1 || !slices.Contains(crashpoint.All, name) && name != afterPeopleCommit {
		panic(fmt.Sprintf("PLACED_CRASH_AT: no crash point %q", os.Getenv("PLACED_CRASH_AT")))
	}
	left := atomic.Int64{}
	left.Store(int64(times))
	return func(point string) {
		if point != name || left.Add(-1) != 0 {
			return
		}
		self, err := os.FindProcess(os.Getpid())
		if err == nil {
			err = self.Kill()
		}
		if err != nil {
			panic(err)
		}
		select {}
	}
}

// clockPollEvery is how often the file with the clock offset is read.
const clockPollEvery = 10 * time.Millisecond

// testClock returns a clock with an offset such as "10m" or "-3s", which it keeps reading from the file in PLACED_CLOCK_FILE.
// It returns nil if the variable is unset. Only test builds have this.
func testClock() actors.Clock {
	file := os.Getenv("PLACED_CLOCK_FILE")
	if file == "" {
		return nil
	}
	c := &shiftedClock{clock: actors.DefaultConfig().Clock}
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
