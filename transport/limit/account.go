package limit

import "time"

// tileRate is what an address may place: as much as this many players under the board's settings.
type tileRate struct {
	players    int
	savedTurns int           // at least 1
	cooldown   time.Duration // above 0
}

// account counts the tiles that an address has used. The zero value is a full budget.
//
// It follows the rule for one player (board.Throttle), but a whole group's tiles come back when a cooldown ends.
// It always applies the current rate, so a host's change helps at once.
type account struct {
	used      int       // tiles that have not come back yet, including the undecided ones
	undecided int       // tiles reserved in this cooldown, whose placements have no answer yet
	since     time.Time // when this cooldown began
}

// reservation is one tile that an account holds for a placement. The zero value holds none.
type reservation struct {
	since time.Time // account.since at the time of the reservation
}

// reserve takes one tile, or returns how long to wait for the next one.
func (a *account) reserve(now time.Time, rate tileRate) (reservation, time.Duration) {
	a.refill(now, rate)
	capacity := rate.players * rate.savedTurns
	if a.used < capacity {
		a.used++
		a.undecided++
		return reservation{since: a.since}, 0
	}
	cooldowns := (a.used-capacity)/rate.players + 1
	wait := a.since.Add(time.Duration(cooldowns) * rate.cooldown).Sub(now)
	if a.used-a.undecided < capacity {
		wait = min(wait, undecidedWait)
	}
	return reservation{}, wait
}

// refill gives back the tiles of the cooldowns that have ended. While the budget is full, no cooldown runs.
func (a *account) refill(now time.Time, rate tileRate) {
	if a.used > 0 {
		ended := now.Sub(a.since) / rate.cooldown
		if ended <= 0 {
			return
		}
		a.used -= int(min(int64(ended)*int64(rate.players), int64(a.used)))
		a.since = a.since.Add(ended * rate.cooldown)
	}
	a.undecided = 0
	if a.used == 0 {
		a.since = now
	}
}

// settle ends a reservation, and gives its tile back unless the tile was placed.
func (a *account) settle(held reservation, placed bool) {
	switch {
	case held.since.IsZero():
		if placed { // the answers to two copies of a placement were mixed up, and the other copy has given its tile back
			a.used++
		}
	case held.since.Equal(a.since): // after a refill, the tile may be back already
		a.undecided--
		if !placed {
			a.used--
		}
	}
}
