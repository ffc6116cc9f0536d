package main

import (
	"slices"
	"time"
)

// fullRateShare is the share of the offered rate that counts as full. Answers come in bursts, so it is below 1.
const fullRateShare = 0.95

// recovery finds when the rate and the viewers are back after a fault. All times count from the fault.
type recovery struct {
	rate    float64       // offered placements per second
	window  time.Duration // over which the accepted rate is averaged
	samples []rateSample  // ascending; the first is from the fault

	slowUntil   time.Duration // the last time at which the average was below the full rate
	viewersBack time.Duration // since when all viewers are connected; 0 while some are missing
}

// rateSample is how many placements had been accepted at a time.
type rateSample struct {
	at       time.Duration
	accepted int64
}

// observe adds a sample. Within the first window, the average covers only the time since the fault.
func (r *recovery) observe(at time.Duration, accepted int64, allViewers bool) {
	var from rateSample
	for _, from = range slices.Backward(r.samples) {
		if at-from.at >= r.window {
			break
		}
	}
	if float64(accepted-from.accepted) < fullRateShare*r.rate*(at-from.at).Seconds() {
		r.slowUntil = at
	}
	r.samples = append(r.samples, rateSample{at, accepted})
	if !allViewers {
		r.viewersBack = 0
	} else if r.viewersBack == 0 {
		r.viewersBack = at
	}
}

// rateIsBack reports whether the average has been at the full rate for a window.
func (r *recovery) rateIsBack() bool {
	return r.samples[len(r.samples)-1].at-r.slowUntil >= r.window
}
