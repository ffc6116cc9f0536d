package worker

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/test/kit/testlog"
)

// Without the pauses, a worker would spin. Without the reset, it would continue from damaged state.
func TestRoundsFollowTheSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, wake := time.Now(), make(chan struct{})
		var calls []string
		g := NewGroup(slog.New(slog.DiscardHandler), nil)
		g.Start(Worker{
			Delay: 5 * time.Second, Every: 10 * time.Second, Wake: wake,
			Reset: func() { calls = append(calls, "reset") },
			Round: func(context.Context) error {
				calls = append(calls, time.Since(began).String())
				if len(calls) == 4 || len(calls) == 6 {
					panic("bug")
				}
				return nil
			},
		})
		time.Sleep(7 * time.Second)
		wake <- struct{}{}
		time.Sleep(30 * time.Second)
		g.Stop()
		if want := []string{"5s", "7s", "15s", "25s", "reset", "26s", "reset", "28s", "35s"}; !slices.Equal(calls, want) {
			t.Errorf("got %q, want %q", calls, want)
		}
	})
}

// Operators must see an outage while it lasts, without a log line for each round.
func TestOutageIsReportedWhileItLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		logs, outcomes := &testlog.Buffer{}, make(chan error)
		g := NewGroup(logs.Logger(), nil)
		stop := g.Start(Worker{Name: "mail", Outage: "no mail is sent", Round: func(context.Context) error { return <-outcomes }})
		want := func(outcome error, failing float64, warnings ...string) {
			t.Helper()
			outcomes <- outcome
			synctest.Wait()
			var metric dto.Metric
			g.failing.WithLabelValues("mail").Write(&metric)
			if got := metric.GetGauge().GetValue(); got != failing || !slices.Equal(g.Warnings(), warnings) {
				t.Errorf("after %v: failing %v and %q, want %v and %q", outcome, got, g.Warnings(), failing, warnings)
			}
		}
		want(nil, 0)
		want(errors.New("timeout"), 1, "no mail is sent: timeout")
		want(errors.New("refused"), 1, "no mail is sent: refused")
		want(nil, 0)

		go stop()
		synctest.Wait()
		want(context.Canceled, 0) // stopping is no outage
		if logs.Count("no mail is sent") != 1 || logs.Count("works again") != 1 {
			t.Errorf("the log is:\n%s", logs)
		}
	})
}

// A draining node sends no more copies. Its log must not say that the failing backup works again.
func TestADrainEndsNoOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		logs, outcomes := &testlog.Buffer{}, make(chan error, 1)
		g := NewGroup(logs.Logger(), nil)
		defer g.Stop()
		outcomes <- errors.New("no bucket")
		close(outcomes)
		g.Start(Worker{Name: "backup", Every: time.Second, Round: func(context.Context) error { return <-outcomes }})
		synctest.Wait()
		g.NoteDrain()
		time.Sleep(time.Minute)
		if logs.Count("works again") != 0 || len(g.Warnings()) != 1 {
			t.Errorf("got the warnings %q, and the log:\n%s", g.Warnings(), logs)
		}
	})
}

func TestRoundsAreUpkeepUnlessTheyStoreRequests(t *testing.T) {
	g := NewGroup((&testlog.Buffer{}).Logger(), nil)
	defer g.Stop()
	for _, storesRequests := range []bool{false, true} {
		isUpkeep := make(chan bool)
		g.Start(Worker{StoresRequests: storesRequests, Every: time.Hour, Round: func(ctx context.Context) error {
			isUpkeep <- upkeep.Is(ctx)
			return nil
		}})
		if got := <-isUpkeep; got == storesRequests {
			t.Errorf("with StoresRequests = %t, the round is upkeep: %t", storesRequests, got)
		}
	}
}

// An outage of the store makes most workers fail. Their warnings would bury the cause.
func TestExcusedFailuresAreNotReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		logs := &testlog.Buffer{}
		g := NewGroup(logs.Logger(), nil)
		defer g.Stop()
		var isExcused atomic.Bool
		g.SetExcuse(func(context.Context) bool { return isExcused.Load() })
		start := func(name string, alwaysWarns bool) {
			fail := func(context.Context) error { return errors.New("failed") }
			g.Start(Worker{Name: name, Outage: name, Every: time.Second, Round: fail, AlwaysWarns: alwaysWarns})
		}
		want := func(warnings ...string) {
			t.Helper()
			time.Sleep(time.Minute)
			if got := g.Warnings(); !slices.Equal(got, warnings) || strings.Count(logs.String(), "\n") != len(warnings) {
				t.Errorf("got %q, want %q, and a line for each in the log:\n%s", got, warnings, logs.String())
			}
		}
		start("earlier", false)
		want("earlier: failed")
		isExcused.Store(true)
		start("memory", true)
		start("later", false)
		want("earlier: failed", "memory: failed")
		isExcused.Store(false)
		want("earlier: failed", "memory: failed", "later: failed")
	})
}
