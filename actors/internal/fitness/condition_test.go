package fitness

import "testing"

// During an upgrade, nodes of the previous release would misread a finding whose bit has changed.
func TestFindingsKeepTheirBits(t *testing.T) {
	const format, unused = 0, 0
	byBit := [32]Condition{
		format, NoStore, Lagging, Interrupted, Joining, Loading, Draining, StoreLost,
		RecordsStale, TilesStale, CutOff, LostTieBreak, Refused, Slow, Unstable, Crashing,
		ClockJumped, ClockLeads, ClockOff, ClockFarOff, unused, format, TimersLate, StoreLate,
		RecordsLate, BehindBalancer, HasPlayers, KeyMismatch, Full, Overflowing, DiskFull, LeavesJobs,
	}
	for bit, finding := range byBit {
		if finding != 0 && finding != 1<<bit {
			t.Errorf("the finding of bit %d has the value %#x", bit, finding)
		}
	}
}
