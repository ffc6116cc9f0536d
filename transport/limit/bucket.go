package limit

import "time"

// Bucket is a token bucket. Its value is the time (Unix ns) at which it will be full again, so the zero value is full.
type Bucket int64

// Take removes cost tokens, or returns how long to wait if there are too few.
// The bucket holds burst tokens, and gets one back after each interval.
func (b *Bucket) Take(now time.Time, cost int, interval time.Duration, burst int) (wait time.Duration, ok bool) {
	at := now.UnixNano()
	full := max(int64(*b), at) + int64(cost)*int64(interval)
	if over := full - at - int64(burst)*int64(interval); over > 0 {
		return time.Duration(over), false
	}
	*b = Bucket(full)
	return 0, true
}

// stretch multiplies the time until the bucket is full again, up to a maximum.
func (b *Bucket) stretch(now time.Time, factor float64, longest time.Duration) {
	if left := int64(*b) - now.UnixNano(); left > 0 {
		*b = Bucket(now.UnixNano() + int64(min(float64(left)*factor, float64(longest))))
	}
}

func (b Bucket) full(now time.Time) bool { return int64(b) <= now.UnixNano() }
