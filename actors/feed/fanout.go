package feed

import "slices"

// Timing of the writes to a crowd. A write permit lets one subscriber write to all its sessions. After each write, the
// earliest time of the next permit moves on by a pause. The pause counts from about the start of that write, not from
// its end. In a round, every subscriber gets one permit.
const (
	// PollMs is the time between calls of Fanout.Poll in a crowd. Without a crowd, that time is TickMs.
	PollMs = 25
	// roundMsMax limits the sum of the pauses in one round. Only an overloaded machine reaches this limit. It is below
	// heartbeatMsMax, so that heartbeats can share a write with frames.
	roundMsMax = 16_000
	// On a node with at most smallCrowd sessions, smallRoundMsMax replaces roundMsMax. With so few sessions, longer
	// pauses would save little CPU time.
	smallCrowd      = 3000
	smallRoundMsMax = 250
	// In a crowd, the time between frames grows, so that one write carries about framesPerWrite frames. A longer
	// interval would delay changes, and a shorter one would spend more bytes on frame headers.
	framesPerWrite = 8
	// The pauses leave CPU time for placements. When nobody has placed for quietAfterMs, Fanout stops pausing, and the
	// subscribers write at full speed.
	quietAfterMs = 1000

	// A poll is late if it comes more than pollLateMs after its planned time. The share of late polls is a moving
	// average over about averageWindow polls.
	pollLateMs    = 5
	averageWindow = 200
	// saturatedShare is the share of late polls above which the processors count as full.
	saturatedShare = 0.1

	// A pause lasts the write's duration times a factor, divided by the number of subscribers that may
	// write at once.
	// The factor is pauseFactorIdle on an idle CPU, and grows by up to pauseFactorLate as more polls are late.
	pauseFactorIdle = 2
	pauseFactorLate = 20
)

// Fanout paces the writes to a crowd, so that processors stay free for placements. The feed actor runs it beside Feed.
//
// A subscriber with many sessions collects frames and asks for a write permit. Fanout grants the permits in order, and
// spaces them out by pauses. If the timer for Poll fires late, the CPU is busy, and the pauses grow. Writes then become
// fewer and larger. That saves time, because a write costs nearly the same at any size.
type Fanout struct {
	subscribers int // how many subscribers the node has
	writersMax  int // how many subscribers may hold a permit at once

	waiting      []permitRequest // oldest first, at most one for each subscriber
	writing      map[int]int64   // for each subscriber with a permit, when the permit was granted
	nextPermitMs float64         // earliest time of the next permit
	hurried      int             // how many more permits cause no pause; see Hurry
	frameMs      int64           // when Poll last reported that a frame is due
	placedMs     int64           // when the newest placement reached the feed
	polledMs     int64           // when Poll was last called
	lateShare    float64         // the share of recent polls that were late, from 0 to 1
}

type permitRequest struct {
	subscriber int
	sinceMs    int64
}

// NewFanout returns a Fanout that lets half of the processors write at a time. All its times are monotonic
// milliseconds.
func NewFanout(subscribers, processors int) *Fanout {
	return &Fanout{subscribers: subscribers, writersMax: max(1, processors/2), writing: map[int]int64{}}
}

// Poll records whether this call is late, and reports whether a frame is due. If so, the caller must make that frame.
// afterMs is the planned time since the previous call.
func (f *Fanout) Poll(nowMs, afterMs int64) bool {
	late := 0.0
	if f.polledMs != 0 && nowMs-f.polledMs > afterMs+pollLateMs {
		late = 1
	}
	f.lateShare += (late - f.lateShare) / averageWindow
	f.polledMs = nowMs

	frameIntervalMs := int64(TickMs)
	if len(f.waiting) > 0 && !f.isQuiet(nowMs) {
		// The longest wait for a permit is an estimate of the time between two writes of one subscriber.
		longestWaitMs := min(nowMs-f.waiting[0].sinceMs, roundMsMax)
		frameIntervalMs = max(frameIntervalMs, longestWaitMs/framesPerWrite)
	}
	dueMs := f.frameMs + frameIntervalMs
	if nowMs < dueMs-afterMs/2 { // a later poll will be nearer to dueMs
		return false
	}
	f.frameMs = nowMs
	return true
}

// Placed notes that a placement has reached the feed.
func (f *Fanout) Placed(nowMs int64) { f.placedMs = nowMs }

func (f *Fanout) isQuiet(nowMs int64) bool { return nowMs-f.placedMs >= quietAfterMs }

// Ask queues a subscriber for a permit, unless it is queued already.
func (f *Fanout) Ask(nowMs int64, subscriber int) {
	if !slices.ContainsFunc(f.waiting, func(r permitRequest) bool { return r.subscriber == subscriber }) {
		f.waiting = append(f.waiting, permitRequest{subscriber, nowMs})
	}
}

// Hurry skips the pauses for one round, so that everybody learns of new settings at nearly the same time.
func (f *Fanout) Hurry() { f.hurried = f.subscribers }

// Saturated reports whether a large crowd competes with placements for the processors, so that many polls are late.
// sessions is the number of the node's sessions.
func (f *Fanout) Saturated(nowMs int64, sessions int) bool {
	placing := f.placedMs != 0 && nowMs-f.placedMs < roundMsMax // a saturated node may see no placement for seconds
	return sessions > smallCrowd && placing && f.lateShare > saturatedShare
}

// Grant returns the subscribers that may write now. Call Done for each of them.
func (f *Fanout) Grant(nowMs int64) (subscribers []int) {
	for len(f.waiting) > 0 && len(f.writing) < f.writersMax && float64(nowMs) >= f.nextPermitMs {
		next := f.waiting[0].subscriber
		if _, busy := f.writing[next]; busy { // the subscriber still holds its previous permit
			break
		}
		f.waiting = f.waiting[1:]
		f.writing[next] = nowMs
		subscribers = append(subscribers, next)
	}
	return subscribers
}

// Done takes back a subscriber's permit, and sets a pause in proportion to how long the subscriber wrote. sessions is
// the number of the node's sessions.
func (f *Fanout) Done(nowMs int64, subscriber, sessions int) {
	grantedMs := f.writing[subscriber]
	delete(f.writing, subscriber)
	if f.hurried > 0 {
		f.hurried--
		return
	}
	if f.isQuiet(nowMs) {
		return
	}
	roundLimitMs := float64(roundMsMax)
	backdateMsMax := int64(PollMs) // how long before the grant a pause may begin
	if sessions <= smallCrowd {
		roundLimitMs = smallRoundMsMax
		backdateMsMax = TickMs // even a late poll must not lengthen these short rounds
	}
	writeMs := float64(nowMs - grantedMs)
	pauseMs := writeMs * (pauseFactorIdle + pauseFactorLate*f.lateShare) / float64(f.writersMax)
	pauseMs = min(pauseMs, roundLimitMs/float64(f.subscribers))

	// A permit that falls due between two polls is granted late. To make up for that, the pause counts from when the
	// permit was due, but from at most backdateMsMax before the grant.
	pauseStartMs := max(f.nextPermitMs, float64(grantedMs-backdateMsMax))
	f.nextPermitMs = pauseStartMs + pauseMs
}
