package board

import "sort"

// Cooldowns keeps the cooldowns of all settings versions. A placement's cooldown is the shortest one that was active
// since it was recorded (I1).
//
// A version is dropped when a later one has the same or a shorter cooldown, so a thousand changes need only a few entries.
type Cooldowns struct {
	steps  []cooldownStep // ascending versions, ascending cooldowns
	newest uint64
}

type cooldownStep struct {
	version uint64
	ms      int64
}

// Add appends the cooldown of the next settings version. Versions must grow; an older or equal one is ignored.
func (c *Cooldowns) Add(version uint64, cooldownMs int64) {
	if version <= c.newest {
		return
	}
	n := len(c.steps)
	for n > 0 && c.steps[n-1].ms >= cooldownMs {
		n--
	}
	// Copy, because earlier copies of c share the array.
	steps := make([]cooldownStep, n, n+1)
	copy(steps, c.steps[:n])
	c.steps = append(steps, cooldownStep{version, cooldownMs})
	c.newest = version
}

// Newest returns the newest version added, 0 for none.
func (c *Cooldowns) Newest() uint64 { return c.newest }

// MinSince returns the smallest cooldown in milliseconds of the versions from version to the newest. A version above the
// newest counts as the newest.
func (c *Cooldowns) MinSince(version uint64) int64 {
	if len(c.steps) == 0 {
		return 0
	}
	i := sort.Search(len(c.steps), func(i int) bool { return c.steps[i].version >= version })
	if i == len(c.steps) {
		i--
	}
	return c.steps[i].ms
}

// ReadyAtMs returns when a user may place again after a placement recorded at atMs under the given settings version.
func (c *Cooldowns) ReadyAtMs(atMs int64, version uint64) int64 { return atMs + c.MinSince(version) }
