package polling

import (
	"math"
	"math/rand/v2"
	"net/netip"
	"testing"
)

const start = 1_800_000_000 // Unix seconds

func address(n uint32) netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)}), 32)
}

// The estimate follows an audience of any size within two minutes, from about one report a second. It ends when they leave.
func TestEstimateFollowsTheAudience(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, watchers := range []int{60, 6000, 10_000_000} {
		var e estimate
		var reports int // in the last minute
		const end = start + 120
		for now := int64(start); now < end; now++ {
			n := e.publishedN(now, 0)
			due := float64(watchers) / reportEverySeconds / float64(n)
			for range min(int(due+random.Float64()), 1000) { // the first second's flood is cut short to save time
				e.report(now, address(random.Uint32()), false, n, 0)
				if now >= end-reportEverySeconds {
					reports++
				}
			}
		}
		if got := e.count(end - 1); math.Abs(float64(got)/float64(watchers)-1) > 0.05 || reports > 1.2*reportsPerSecond*reportEverySeconds {
			t.Errorf("%d watchers are estimated as %d, from %d reports in a minute", watchers, got, reports)
		}
		if later, earlier := e.count(end+reportEverySeconds), e.count(start-3600); later != 0 || earlier != 0 {
			t.Errorf("%d watchers remain after a minute, and %d after the clock was set back", later, earlier)
		}
	}
}

// 5,000 pages that open at once would send 83 reports a second until the estimate has followed.
func TestARushSendsFewReports(t *testing.T) {
	var e estimate
	reports, due := 0, 0.0
	for now := int64(start); now < start+reportEverySeconds; now++ {
		n := e.publishedN(now, 0)
		for due += 5000.0 / reportEverySeconds / float64(n); due >= 1; due-- {
			reports++
			e.report(now, address(uint32(reports)), false, n, 0)
		}
	}
	if reports > 160 {
		t.Errorf("got %d reports in the first minute, want at most 160", reports)
	}
}

func TestOneAddressCannotInflateTheEstimate(t *testing.T) {
	var e estimate
	for now := int64(start); now < start+300; now++ {
		for range 100 {
			e.report(now, address(1), false, math.MaxInt, 0)
		}
		if got := e.count(now); got > 2*addressWatchersMax+100 { // the last minute overlaps two of the clock's
			t.Fatalf("after %d s, one address has reported %d watchers", now-start, got)
		}
	}
}
