// Package retryafter reads the HTTP header Retry-After. It imports only the standard library, because the Go client
// uses it.
package retryafter

import (
	"math"
	"net/http"
	"strconv"
	"time"
)

// secondsMax shortens a wait that would overflow a time.Duration. Callers set their own, lower bounds.
const secondsMax = math.MaxInt32

// Wait returns the wait that a response asks for, which is never negative. ok is false without a valid header.
// The header has seconds or a date. A date is compared with the server's own clock, if the response has a Date.
func Wait(header http.Header) (wait time.Duration, ok bool) {
	value := header.Get("Retry-After")
	at, err := http.ParseTime(value)
	if err != nil {
		return Seconds(value)
	}
	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return max(at.Sub(now), 0), true
}

// Seconds reads a header's value that is a number of seconds. Some services, such as Discord, send fractions.
func Seconds(value string) (wait time.Duration, ok bool) {
	seconds, err := strconv.ParseFloat(value, 64)
	if err != nil || seconds < 0 || math.IsNaN(seconds) {
		return 0, false
	}
	return time.Duration(min(seconds, secondsMax) * float64(time.Second)), true
}
