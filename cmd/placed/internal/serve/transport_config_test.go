package serve

import "testing"

// TestUnlimitedAddresses: a bare address matches only itself.
func TestUnlimitedAddresses(t *testing.T) {
	for text, want := range map[string]string{
		"10.0.0.1": "10.0.0.1/32", "::1": "::1/128", "::ffff:10.0.0.1": "10.0.0.1/32", "10.0.0.0/8": "10.0.0.0/8", "fe80::/10": "fe80::/10",
	} {
		var a ipPrefix
		if err := a.UnmarshalText([]byte(text)); err != nil || a.String() != want {
			t.Errorf("%s is %v (%v), want %s", text, a, err, want)
		}
	}
}
