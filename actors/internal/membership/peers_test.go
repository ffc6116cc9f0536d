package membership

import (
	"testing"

	"pgregory.net/rapid"
)

// Whatever the delays, a node never sees a larger error than there is. One quick round trip shows the true error, and
// later delays do not hide it again.
func TestDelayIsNotClockSkew(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		wrongMs := rapid.Int64Range(-2000, 2000).Draw(t, "error")
		delays := rapid.Int64Range(0, 10_000)
		var clock peerClock
		for i := range int64(20) {
			sentMs, thereMs, backMs := i*StatusEveryMs, delays.Draw(t, "there"), delays.Draw(t, "back")
			if i == 10 {
				thereMs, backMs = 2, 2
			}
			clock.addRoundTrip(sentMs, sentMs+thereMs+wrongMs, sentMs+thereMs+backMs)
			got := clock.skewMs(0, 0)
			exaggerates := got < min(0, wrongMs) || got > max(0, wrongMs)
			if exaggerates || i >= 10 && max(got-wrongMs, wrongMs-got) > 12 {
				t.Fatalf("after %d probes, an error of %d ms seems to be %d ms", i+1, wrongMs, got)
			}
		}
	})
}

func TestJumpsOfEitherClockShowAtOnce(t *testing.T) {
	var clock peerClock
	clock.addRoundTrip(0, 5, 10)
	if got := clock.skewMs(400, 0); got != -395 {
		t.Errorf("after this node's clock jumped: got %d, want -395", got)
	}
	clock.addRoundTrip(1000, 405, 1010)
	if got := clock.skewMs(0, 0); got != -595 {
		t.Errorf("after the peer's clock was set back: got %d, want -595", got)
	}
}
