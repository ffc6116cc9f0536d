package actors

// Bounds of the pace of a crowd.
const (
	// FeedPollMs is the time between checks whether a frame is due. A poll is late if it comes after more than twice this time.
	FeedPollMs = 10

	// The interval between frames is the time of a round multiplied by a factor in this range.
	paceFactorMin = 2
	paceFactorMax = 8
	// After each round the factor grows if more than paceLateShare of the polls were late. Otherwise it shrinks.
	paceLateShare = 1.0 / 8
	paceGrow      = 1.25
	paceShrink    = 0.95
)

// pace chooses the interval between the frames of a crowd. Late polls show that the machine is short of processor time, whichever process
// uses it. Frames then become fewer and larger, which is cheaper: a write costs nearly the same at any size.
type pace struct {
	factor      float64
	polledMs    int64
	polls, late int // since the last round ended
}

func newPace() pace { return pace{factor: paceFactorMin} }

func (p *pace) poll(nowMs int64) {
	if p.polledMs != 0 && nowMs-p.polledMs > 2*FeedPollMs {
		p.late++
	}
	p.polls++
	p.polledMs = nowMs
}

// intervalAfter adjusts the factor at the end of a round. It returns the time from the start of that round to the next frame.
func (p *pace) intervalAfter(roundMs int64) int64 {
	if float64(p.late) > paceLateShare*float64(p.polls) {
		p.factor = min(paceFactorMax, p.factor*paceGrow)
	} else {
		p.factor = max(paceFactorMin, p.factor*paceShrink)
	}
	p.polls, p.late = 0, 0
	return min(max(FeedTickMs, int64(p.factor*float64(roundMs))), FeedTickMsMax)
}
