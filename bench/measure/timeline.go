package measure

import (
	"math"
	"sync"
	"time"
)

// Histograms of a Timeline: eight buckets per doubling from 1 us to over 60 s, so percentiles are accurate to 9%.
const (
	timelineOctaves = 26
	timelineSteps   = 8
	// timelineSecondsMax bounds a timeline; later events are added to its last second.
	timelineSecondsMax = 24 * 60 * 60
)

// Timeline counts events and their durations for each second of a run. The zero value is ready to use.
type Timeline struct {
	mu      sync.Mutex
	seconds []*timelineSecond // guarded by mu
}

type timelineSecond struct {
	count   int64
	buckets [timelineOctaves * timelineSteps]uint32
}

// Add records an event at a time since the start of the run. took is its duration, or 0 if it has none.
func (l *Timeline) Add(at, took time.Duration) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	n := min(max(0, int(at/time.Second)), timelineSecondsMax-1)
	for len(l.seconds) <= n {
		l.seconds = append(l.seconds, nil)
	}
	if l.seconds[n] == nil {
		l.seconds[n] = &timelineSecond{}
	}
	s := l.seconds[n]
	s.count++
	s.buckets[timelineBucket(took)]++
}

func timelineBucket(took time.Duration) int {
	us := max(1, float64(took)/float64(time.Microsecond))
	return min(int(math.Log2(us)*timelineSteps), timelineOctaves*timelineSteps-1)
}

// Rate is the count of each second, as points of a curve.
func (l *Timeline) Rate() []Point {
	l.mu.Lock()
	defer l.mu.Unlock()
	points := make([]Point, len(l.seconds))
	for i, s := range l.seconds {
		points[i] = Point{X: float64(i)}
		if s != nil {
			points[i].Y = float64(s.count)
		}
	}
	return points
}

// Percentile is that percentile of the durations of each second, in milliseconds; seconds without events have no point.
func (l *Timeline) Percentile(p float64) []Point {
	l.mu.Lock()
	defer l.mu.Unlock()
	var points []Point
	for i, s := range l.seconds {
		if s != nil {
			points = append(points, Point{X: float64(i), Y: s.percentileUs(p) / 1000})
		}
	}
	return points
}

// PercentileFrom is that percentile of all durations from the second of a time on. It is 0 without events.
func (l *Timeline) PercentileFrom(from time.Duration, p float64) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	var sum timelineSecond
	for _, s := range l.seconds[min(int(from/time.Second), len(l.seconds)):] {
		if s == nil {
			continue
		}
		sum.count += s.count
		for bucket, n := range s.buckets {
			sum.buckets[bucket] += n
		}
	}
	return time.Duration(sum.percentileUs(p) * float64(time.Microsecond))
}

func (s *timelineSecond) percentileUs(p float64) float64 {
	rank, seen := int64(math.Ceil(float64(s.count)*p/100)), int64(0)
	for bucket, n := range s.buckets {
		if seen += int64(n); n > 0 && seen >= rank {
			return math.Exp2((float64(bucket) + 0.5) / timelineSteps)
		}
	}
	return 0
}
