package board

import (
	"math"
	"testing"

	"pgregory.net/rapid"
)

// naiveCooldowns keeps every version and looks at all of them.
type naiveCooldowns []cooldownStep

func (n naiveCooldowns) minSince(version uint64) int64 {
	if len(n) == 0 {
		return 0
	}
	version = min(version, n[len(n)-1].version)
	least := int64(math.MaxInt64)
	for _, s := range n {
		if s.version >= version {
			least = min(least, s.ms)
		}
	}
	return least
}

func TestCooldownsAgreeWithANaiveModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var c, copied Cooldowns
		var n, copiedModel naiveCooldowns
		version := uint64(0)
		for range rapid.IntRange(0, 40).Draw(t, "changes") {
			if rapid.IntRange(0, 9).Draw(t, "copy") == 0 {
				copied, copiedModel = c, n[:len(n):len(n)]
			}
			added := version + rapid.Uint64Range(0, 3).Draw(t, "step")
			ms := rapid.Int64Range(0, 6).Draw(t, "cooldown")
			c.Add(added, ms)
			if added > version {
				n = append(n, cooldownStep{added, ms})
				version = added
			}
			if c.Newest() != version {
				t.Fatalf("newest %d, want %d", c.Newest(), version)
			}
		}
		for v := range version + 3 {
			if got, want := c.MinSince(v), n.minSince(v); got != want {
				t.Fatalf("since version %d: %d ms, want %d; history %v", v, got, want, n)
			}
			if got, want := copied.MinSince(v), copiedModel.minSince(v); got != want {
				t.Fatalf("the copy, since version %d: %d ms, want %d; history %v", v, got, want, copiedModel)
			}
			if got, want := c.ReadyAtMs(1000, v), 1000+n.minSince(v); got != want {
				t.Fatalf("ready at %d, want %d", got, want)
			}
		}
	})
}

func TestCooldownsStaySmall(t *testing.T) {
	var c Cooldowns
	for v := range uint64(10_000) {
		c.Add(v+1, int64(v%7)*1000)
	}
	if len(c.steps) > 7 {
		t.Errorf("got %d entries, want at most 7", len(c.steps))
	}
}

func TestRunningCooldownsOnlyGetShorter(t *testing.T) {
	var c Cooldowns
	c.Add(1, 300_000)
	c.Add(2, 600_000)
	if got := c.MinSince(1); got != 300_000 {
		t.Errorf("running cooldown after raising the setting: got %d ms, want 300000", got)
	}
	if got := c.MinSince(2); got != 600_000 {
		t.Errorf("new cooldown: got %d ms, want 600000", got)
	}
	c.Add(3, 60_000)
	for v := range uint64(4) {
		if got := c.MinSince(v); got != 60_000 {
			t.Errorf("after lowering the setting: MinSince(%d) = %d, want 60000", v, got)
		}
	}
}
