package serve

import "testing"

func TestTheStoreGetsOnlySpareFiles(t *testing.T) {
	for fileLimit, want := range map[int]int{0: 0, 20_000: 0, 101_000: 0, 103_000: 1000, 1 << 20: 8000} {
		if got := spareStoreFiles(100_000, fileLimit); got != want {
			t.Errorf("%d files leave %d for the store, want %d", fileLimit, got, want)
		}
	}
}

func TestSessionsWithinTheFileLimit(t *testing.T) {
	for fileLimit, want := range map[int]int{0: 100_000, 1024: 512, 20_000: 19_000, 1 << 20: 100_000} {
		if got := sessionsWithin(100_000, fileLimit); got != want {
			t.Errorf("%d files allow %d sessions, want %d", fileLimit, got, want)
		}
	}
}
