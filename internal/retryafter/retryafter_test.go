package retryafter

import (
	"net/http"
	"testing"
	"time"
)

// A service may block a client that comes back too early.
func TestWait(t *testing.T) {
	for value, want := range map[string]struct {
		wait time.Duration
		ok   bool
	}{
		"0":                             {0, true},
		"600":                           {10 * time.Minute, true},
		"7.5":                           {7500 * time.Millisecond, true},
		"1e300":                         {secondsMax * time.Second, true},
		"Mon, 01 Jan 2001 00:10:00 GMT": {10 * time.Minute, true},
		"Sun, 31 Dec 2000 00:00:00 GMT": {0, true},
		"":                              {},
		"-1":                            {},
		"NaN":                           {},
		"soon":                          {},
	} {
		wait, ok := Wait(http.Header{"Retry-After": {value}, "Date": {"Mon, 01 Jan 2001 00:00:00 GMT"}})
		if wait != want.wait || ok != want.ok {
			t.Errorf("%q: got %v, %v; want %v, %v", value, wait, ok, want.wait, want.ok)
		}
	}
}
