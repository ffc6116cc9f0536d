package membership

import "testing"

// TestRecentMedian: two pauses do not make a node slow, but three do. Three quick rounds end that.
func TestRecentMedian(t *testing.T) {
	var m recentDelays
	want := []int64{0, 0, 700, 700, 700, 3}
	for i, sample := range []int64{900, 800, 700, 1, 2, 3} {
		m.add(sample)
		if got := m.summary().MedianMs; got != want[i] {
			t.Errorf("after sample %d: got %d, want %d", i, got, want[i])
		}
	}
}
