package main

import (
	"testing"
	"time"
)

// TestRecovery checks that a cluster which stays slow, or collapses later, does not count as recovered.
func TestRecovery(t *testing.T) {
	for _, c := range []struct {
		name      string
		perSecond []int64
		slowUntil time.Duration
		back      bool
	}{
		{"no dip", []int64{100, 100}, 0, true},
		{"a pause", []int64{0, 0, 100, 100, 100}, 3 * time.Second, true},
		{"a seventh stays away", []int64{86, 86, 86}, 3 * time.Second, false},
		{"a later collapse", []int64{100, 100, 100, 0}, 4 * time.Second, false},
	} {
		r := recovery{rate: 100, window: 2 * time.Second, samples: []rateSample{{}}}
		accepted := int64(0)
		for i, n := range c.perSecond {
			accepted += n
			r.observe(time.Duration(i+1)*time.Second, accepted, true)
		}
		if r.slowUntil != c.slowUntil || r.rateIsBack() != c.back {
			t.Errorf("%s: slow until %v, back %v; want %v, %v", c.name, r.slowUntil, r.rateIsBack(), c.slowUntil, c.back)
		}
	}
}
