package placing

import "testing"

// TestNonceOfIsStable pins how keys become nonces, because a retry may reach a newer version.
func TestNonceOfIsStable(t *testing.T) {
	for key, want := range map[string]uint64{
		"0123456789abcdef": 0x0123456789abcdef, "0123456789ABCDEF": 0x0123456789abcdef,
		"0123456789abcdeg": 0xf95db7a3a36b44df, "k": 0x8254c329a92850f6,
	} {
		if got, ok := nonceOf([]string{key}); !ok || got != want {
			t.Errorf("%q: %#x", key, got)
		}
	}
}
