package spelling

import (
	"slices"
	"strings"
	"testing"
)

func TestClosest(t *testing.T) {
	names := strings.Fields("cooldown cassandra-hosts announcement announcement-until width why John Johanna ann")
	for word, want := range map[string]string{
		"cool-down": "cooldown", "COOLDOWN": "cooldown", "cooldwon": "cooldown", "colldown": "cooldown", "with": "width", "widht": "width", "Jon": "John", "john": "John",
		"announce": "announcement announcement-until", "until": "announcement-until", "hosts": "cassandra-hosts", "wyh": "why",
		"purple": "", "x": "", "to": "", "": "", "bob": "",
	} {
		if got := Closest(word, names); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("Closest(%q) = %v, want %s", word, got, want)
		}
	}
}
