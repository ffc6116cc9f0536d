package board

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// saver is one user on a board whose settings change.
type saver struct {
	throttle Throttle
	version  uint64
	last     LastTurn
	nowMs    int64
}

func (s *saver) set(cooldownMs int64, savedTurns int) {
	s.version++
	s.throttle = s.throttle.With(&SettingsRecord{Settings: Settings{Version: s.version, CooldownMs: cooldownMs, SavedTurns: savedTurns}, AtMs: s.nowMs})
}

func (s *saver) turns() Turns {
	turns, _ := s.throttle.Turns(s.last, s.nowMs)
	return turns
}

// place uses a turn, and reports whether there was one.
func (s *saver) place() bool {
	turns, savedMs := s.throttle.Turns(s.last, s.nowMs)
	if turns.Count > 0 {
		s.last = LastTurn{Turn: s.last.Turn + 1, AtMs: s.nowMs, SettingsVersion: s.version, SavedMs: savedMs}
	}
	return turns.Count > 0
}

func TestThrottle(t *testing.T) {
	// Each case begins with a first placement, under a cooldown of 100 ms and six saved turns.
	for name, c := range map[string]struct {
		then func(s *saver)
		want Turns
	}{
		"a newcomer has one turn on an old board":  {func(s *saver) { s.last, s.nowMs = LastTurn{}, 1e9 }, Turns{1, 0}},
		"the first placement leaves nothing":       {func(s *saver) {}, Turns{0, 100}},
		"each cooldown gives a turn":               {func(s *saver) { s.nowMs += 230 }, Turns{2, 70}},
		"up to the limit":                          {func(s *saver) { s.nowMs += 1e9 }, Turns{6, 0}},
		"a placement keeps the running cooldown":   {func(s *saver) { s.nowMs += 230; s.place() }, Turns{1, 70}},
		"no cooldown runs at the limit":            {func(s *saver) { s.nowMs += 650; s.place() }, Turns{5, 100}},
		"a shorter cooldown shortens the wait":     {func(s *saver) { s.nowMs += 230; s.set(50, 6) }, Turns{2, 20}},
		"a much shorter one gives only one turn":   {func(s *saver) { s.nowMs += 230; s.set(2, 6) }, Turns{3, 2}},
		"a longer cooldown takes nothing away":     {func(s *saver) { s.nowMs += 230; s.set(900, 6) }, Turns{2, 70}},
		"it applies to the next cooldown":          {func(s *saver) { s.nowMs += 230; s.set(900, 6); s.nowMs += 70 }, Turns{3, 900}},
		"and after a placement":                    {func(s *saver) { s.nowMs += 230; s.set(900, 6); s.place() }, Turns{1, 870}},
		"raising and lowering creates no turn":     {func(s *saver) { s.nowMs += 230; s.set(900, 6); s.place(); s.set(100, 6) }, Turns{1, 70}},
		"no cooldown fills the bucket":             {func(s *saver) { s.set(0, 6); s.place(); s.set(900, 6) }, Turns{6, 0}},
		"a lower limit removes turns for good":     {func(s *saver) { s.nowMs += 530; s.set(100, 2); s.set(100, 6) }, Turns{2, 100}},
		"a higher limit gives nothing at once":     {func(s *saver) { s.nowMs += 1e9; s.set(100, 50) }, Turns{6, 100}},
		"a change that is dated ahead applies now": {func(s *saver) { s.nowMs += 1e9; s.set(50, 6); s.nowMs -= 1e9 - 30 }, Turns{0, 20}},
	} {
		s := &saver{nowMs: 5000}
		s.set(100, 6)
		s.place()
		c.then(s)
		if got := s.turns(); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// hourglass is the rule as a player would act it out, one millisecond at a time.
type hourglass struct {
	count, limit                   int
	cooldownMs, lengthMs, waitedMs int64
}

func (h *hourglass) settle() {
	for h.count < h.limit && h.waitedMs >= h.lengthMs {
		h.count++
		h.waitedMs, h.lengthMs = 0, h.cooldownMs
	}
	if h.count >= h.limit {
		h.count, h.waitedMs = h.limit, 0
	}
}

func (h *hourglass) set(cooldownMs int64, limit int) {
	h.lengthMs = min(h.lengthMs, cooldownMs)
	if h.count == h.limit {
		h.lengthMs = cooldownMs
	}
	h.cooldownMs, h.limit = cooldownMs, limit
}

func TestThrottleAgreesWithAnHourglass(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, h := &saver{}, &hourglass{}
		set := func(t *rapid.T) {
			cooldownMs, savedTurns := rapid.Int64Range(0, 12).Draw(t, "cooldown"), rapid.IntRange(0, 5).Draw(t, "saved turns")
			s.set(cooldownMs, savedTurns)
			h.set(cooldownMs, max(savedTurns, 1))
		}
		set(t)
		s.place()
		t.Repeat(map[string]func(*rapid.T){
			"set": set,
			"wait": func(t *rapid.T) {
				for range rapid.IntRange(1, 30).Draw(t, "ms") {
					s.nowMs++
					h.waitedMs++
					h.settle()
				}
			},
			"place": func(*rapid.T) {
				if s.place() {
					h.count--
					h.lengthMs = h.cooldownMs
				}
			},
			"": func(t *rapid.T) {
				h.settle()
				want := Turns{Count: h.count}
				if h.count < h.limit {
					want.NextMs = h.lengthMs - h.waitedMs
				}
				if got := s.turns(); got != want {
					t.Fatalf("got %+v, want %+v", got, want)
				}
			},
		})
	})
}

// A board without saved turns must behave as it always has, and store nothing new. That holds whichever clocks date the changes.
func TestThrottleOfOneTurnIsACooldown(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s saver
		var cooldowns []int64 // of the versions 1, 2, ...
		for range rapid.IntRange(1, 6).Draw(t, "versions") {
			cooldownMs := rapid.Int64Range(0, 50).Draw(t, "cooldown")
			s.nowMs = rapid.Int64Range(0, 200).Draw(t, "changed")
			s.set(cooldownMs, rapid.IntRange(0, 1).Draw(t, "saved turns"))
			cooldowns = append(cooldowns, cooldownMs)
		}
		last := LastTurn{Turn: 1, AtMs: 100, SettingsVersion: rapid.Uint64Range(0, s.version+1).Draw(t, "version")}
		nowMs := rapid.Int64Range(50, 200).Draw(t, "now")
		turns, savedMs := s.throttle.Turns(last, nowMs)
		// The user waits for the shortest cooldown that has been active since their placement.
		since := min(max(last.SettingsVersion, 1), s.version)
		readyAtMs := last.AtMs + slices.Min(cooldowns[since-1:])
		if want := max(readyAtMs-nowMs, 0); turns.WaitMs() != want || savedMs != 0 {
			t.Fatalf("got %+v with %d ms saved, want a wait of %d ms", turns, savedMs, want)
		}
	})
}

// Nodes allow for each other's clocks by dating a placement later, or counting at an earlier time. That must never help the user, or placed ctl verify would raise an alarm.
func TestThrottleNeverRewardsALaterDate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var exact, late saver
		for i := range rapid.IntRange(1, 30).Draw(t, "steps") {
			exact.nowMs += rapid.Int64Range(0, 15).Draw(t, "wait")
			late.nowMs = exact.nowMs
			if i == 0 || rapid.Bool().Draw(t, "change") {
				cooldownMs, savedTurns := rapid.Int64Range(0, 12).Draw(t, "cooldown"), rapid.IntRange(1, 5).Draw(t, "saved turns")
				exact.set(cooldownMs, savedTurns)
				late.set(cooldownMs, savedTurns)
			} else if late.nowMs -= rapid.Int64Range(0, 8).Draw(t, "behind"); late.place() {
				if !exact.place() || late.last.SavedMs > exact.last.SavedMs {
					t.Fatalf("with later dates: %+v, with exact ones: %+v", late.last, exact.last)
				}
				late.last.AtMs = exact.nowMs + rapid.Int64Range(0, 8).Draw(t, "allowance")
			}
		}
	})
}

func TestThrottlesDoNotShareTheirFuture(t *testing.T) {
	var a saver
	for cooldownMs := range int64(3) {
		a.set(100+cooldownMs, 1)
	}
	a.place()
	b := a
	a.set(10, 1)
	b.set(20, 1)
	if a.turns().NextMs != 10 || b.turns().NextMs != 20 {
		t.Errorf("got %+v and %+v, want waits of 10 and 20 ms", a.turns(), b.turns())
	}
}
