package feed

// Bounds of the pace of a crowd.
const (
	// PollMs is the time between checks whether a frame is due. A poll is late if it comes after more than twice this time.
	PollMs = 10

	// After a round the fan-out pauses for the time of that round multiplied by a factor in this range, but at most for pauseMsMax.
	paceFactorMin = 1
	paceFactorMax = 8
	pauseMsMax    = 5000
	// After each round the factor grows if more than paceLateShare of the polls were late. Otherwise it shrinks.
	paceLateShare = 1.0 / 8
	paceGrow      = 1.5
	paceShrink    = 0.9
)

// pace chooses the pause between the rounds of a crowd. Late polls show that the machine is short of processor time, whichever process
// uses it. Frames then become fewer and larger, which is cheaper: a write costs nearly the same at any size.
type pace struct {
	factor      float64
	polledMs    int64
	polls, late int // since the last round ended
}

func newPace() pace { return pace{factor: paceFactorMin} }

func (p *pace) poll(nowMs int64) {
	if p.polledMs != 0 && nowMs-p.polledMs > 2*PollMs {
		p.late++
	}
	p.polls++
	p.polledMs = nowMs
}

// pauseAfter adjusts the factor at the end of a round, and returns the pause in milliseconds. It takes off up to half at random: otherwise
// nodes on one machine would all write at the same time, round after round.
func (p *pace) pauseAfter(roundMs int64, random uint64) int64 {
	if float64(p.late) > paceLateShare*float64(p.polls) {
		p.factor = min(paceFactorMax, p.factor*paceGrow)
	} else {
		p.factor = max(paceFactorMin, p.factor*paceShrink)
	}
	p.polls, p.late = 0, 0
	pauseMs := uint64(min(p.factor*float64(roundMs), pauseMsMax))
	return int64(pauseMs - random%(pauseMs/2+1))
}
