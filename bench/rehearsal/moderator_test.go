package rehearsal

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyARequestThatTheKillInterruptsIsRepeated(t *testing.T) {
	const killedAfter, readyAfter, requestTime = 10 * time.Second, 15 * time.Second, 4 * time.Second
	for _, tc := range []struct {
		name      string
		sentAfter time.Duration
		results   []error // of each expected attempt
	}{
		{"fails before the kill", time.Second, []error{io.EOF}},
		{"fails because of the kill", 7 * time.Second, []error{io.EOF, nil}},
		{"is sent while the node is down", 12 * time.Second, []error{io.EOF, nil}},
		{"fails twice", 7 * time.Second, []error{io.EOF, io.ErrClosedPipe}},
		{"succeeds despite the kill", 7 * time.Second, []error{nil}},
		{"fails after the restart", 16 * time.Second, []error{io.EOF}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &run{start: time.Now()}
				for after, at := range map[time.Duration]*time.Time{killedAfter: &r.killedAt, readyAfter: &r.readyAt} {
					time.AfterFunc(after, func() {
						r.mu.Lock()
						defer r.mu.Unlock()
						*at = time.Now()
					})
				}
				time.Sleep(tc.sentAfter)
				attempts := 0
				err := r.repeatAfterKill(t.Context(), func() error {
					attempts++
					if attempts > len(tc.results) || attempts > 1 && time.Since(r.start) < readyAfter {
						t.Fatalf("unexpected attempt %d after %v", attempts, time.Since(r.start))
					}
					time.Sleep(requestTime)
					return tc.results[attempts-1]
				})
				if want := tc.results[len(tc.results)-1]; attempts != len(tc.results) || !errors.Is(err, want) {
					t.Errorf("got %v after %d attempts, want %v after %d", err, attempts, want, len(tc.results))
				}
			})
		})
	}
}
