package wire

import "testing"

func TestCountOfConcatenatedMessages(t *testing.T) {
	var joined Sealed
	for i, size := range []int{0, 125, 126, 1<<16 - 1, 1 << 16, 1} {
		joined = append(joined, Seal(make([]byte, SealRoom+size))...)
		if got := joined.Count(); got != i+1 {
			t.Errorf("after a message of %d bytes: %d messages, want %d", size, got, i+1)
		}
	}
}
