package feed

import "math"

// Timing of the writes to a crowd. A write permit lets one subscriber write to all its sessions. In a round, every
// subscriber gets one permit.
const (
	// PollMs is the time between calls of Fanout.Poll in a crowd. Without a crowd, that time is TickMs.
	PollMs = 25
	// RoundMsMax limits the length of a round. Only an overloaded machine reaches this limit. It is below
	// heartbeatMsMax, so that heartbeats can share a write with frames.
	RoundMsMax = 16_000
	// On a node with at most SmallCrowd sessions, smallRoundMsMax replaces RoundMsMax. With so few sessions, longer
	// rounds would save little processor time.
	SmallCrowd      = 3000
	smallRoundMsMax = 250
	// In long rounds, the time between frames grows, so that one write carries about FramesPerWrite frames. A longer
	// interval would delay changes, and a shorter one would spend more bytes on frame headers.
	FramesPerWrite = 8

	// A round lasts as long as its writes, times a factor. The factor is stretchIdle on idle processors, and grows by
	// up to stretchLate as more polls are late.
	stretchIdle = 2
	stretchLate = 20
	// A poll is late if it comes more than pollLateMs after its planned time. The share of late polls is a moving
	// average over about pollsAveraged polls.
	pollLateMs    = 5
	pollsAveraged = 300
	// The duration of a write is a moving average over about writesAveragedMs, and over at least writesAveragedMin
	// writes.
	writesAveragedMs  = 8000
	writesAveragedMin = 16
)

// Fanout paces the writes to a crowd, so that processors stay free for placements. The feed actor runs it beside Feed.
//
// A subscriber with many sessions collects frames and asks for a write permit. Fanout grants the permits in a fixed
// order and at a steady beat, because the slowest screens lag by the longest round.
//
// On busy processors, writes take longer and the timer for Poll fires late. Placements then wait too, so the rounds
// slowly grow. Writes become fewer and larger. That saves time, because a write costs nearly the same at any size.
type Fanout struct {
	wanted       []bool  // for each subscriber, whether it has asked for a permit
	writing      []bool  // for each subscriber, whether it holds a permit
	writers      int     // how many subscribers hold a permit
	writersMax   int     // how many may hold one at once
	next         int     // the subscriber whose turn is next
	nextPermitMs float64 // earliest time of the next permit

	roundMs    float64 // the length of a round, as of the last poll
	logWriteMs float64 // the average of log(1+ms) over recent writes; see Done
	lateShare  float64 // the share of recent polls that were late, from 0 to 1

	frameMs  int64 // when Poll last reported that a frame is due
	polledMs int64 // when Poll was last called
	doneMs   int64 // when Done was last called
}

// NewFanout returns a Fanout that lets half of the processors write at a time. All its times are monotonic
// milliseconds.
func NewFanout(subscribers, processors int) *Fanout {
	return &Fanout{
		wanted:     make([]bool, subscribers),
		writing:    make([]bool, subscribers),
		writersMax: max(1, processors/2),
	}
}

// Poll adjusts the length of a round, and reports whether a frame is due. If so, the caller must make that frame.
// afterMs is the planned time since the previous call, and sessions is the number of the node's sessions.
func (f *Fanout) Poll(nowMs, afterMs int64, sessions int) bool {
	late := 0.0
	if f.polledMs != 0 && nowMs-f.polledMs > afterMs+pollLateMs {
		late = 1
	}
	f.lateShare += (late - f.lateShare) / pollsAveraged
	f.polledMs = nowMs
	f.roundMs = f.roundLength(sessions)

	dueMs := f.frameMs + max(TickMs, int64(f.roundMs)/FramesPerWrite)
	if nowMs < dueMs-afterMs/2 { // a later poll will be nearer to dueMs
		return false
	}
	f.frameMs = nowMs
	return true
}

// roundLength returns how long a round should last, in milliseconds.
func (f *Fanout) roundLength(sessions int) float64 {
	writesMs := math.Expm1(f.logWriteMs) * float64(len(f.wanted)) / float64(f.writersMax)
	roundMs := writesMs * (stretchIdle + stretchLate*f.lateShare)
	if sessions <= SmallCrowd {
		return min(roundMs, smallRoundMsMax)
	}
	return min(roundMs, RoundMsMax)
}

// Ask notes that a subscriber wants a permit.
func (f *Fanout) Ask(subscriber int) { f.wanted[subscriber] = true }

// Grant returns the subscribers that may write now. Call Done for each of them.
func (f *Fanout) Grant(nowMs int64) (subscribers []int) {
	for f.writers < f.writersMax && float64(nowMs) >= f.nextPermitMs {
		next, found := f.nextInTurn()
		if !found {
			break
		}
		f.wanted[next], f.writing[next] = false, true
		f.writers++
		f.next = next + 1
		subscribers = append(subscribers, next)
		// A permit that falls due between two polls is granted late. The beat makes up for that, but not for a stall.
		dueMs := max(f.nextPermitMs, float64(nowMs-TickMs))
		f.nextPermitMs = dueMs + f.roundMs/float64(len(f.wanted))
	}
	return subscribers
}

// nextInTurn returns the next subscriber that wants a permit and holds none.
func (f *Fanout) nextInTurn() (subscriber int, found bool) {
	for i := range f.wanted {
		subscriber = (f.next + i) % len(f.wanted)
		if f.wanted[subscriber] && !f.writing[subscriber] {
			return subscriber, true
		}
	}
	return 0, false
}

// Done takes back the permit of a subscriber that has written for tookMs.
//
// A write that the kernel interrupts can take fifty times as long as the others. Done averages logarithms, so that such
// a write hardly changes the beat.
func (f *Fanout) Done(nowMs int64, subscriber int, tookMs int64) {
	f.writing[subscriber] = false
	f.writers--
	weight := min(float64(nowMs-f.doneMs)/writesAveragedMs, 1.0/writesAveragedMin)
	f.logWriteMs += weight * (math.Log1p(float64(tookMs)) - f.logWriteMs)
	f.doneMs = nowMs
}
