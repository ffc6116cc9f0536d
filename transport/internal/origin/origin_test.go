package origin

import "testing"

func TestSameHost(t *testing.T) {
	for _, c := range []struct {
		origin, host string
		want         bool
	}{
		{"https://board.example", "board.example", true},
		{"https://board.example", "board.example:443", true},
		{"https://board.example:443", "board.example", true},
		{"http://board.example", "board.example:80", true},
		{"http://board.example", "board.example:443", false},
		{"http://BOARD.example", "board.EXAMPLE", true},
		{"http://[::1]:8080", "[::1]:8080", true},
		{"http://board.example", "", false},
		{"http://", "", false},
	} {
		if got := SameHost(c.origin, c.host); got != c.want {
			t.Errorf("origin %q, host %q: %v", c.origin, c.host, got)
		}
	}
}
