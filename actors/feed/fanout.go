package feed

import "slices"

// CrowdSessions is the number of subscribed sessions above which a node paces its fan-out. Writing to this many takes about 10 ms, which
// delays nobody.
const CrowdSessions = 1000

// Fanout decides when the feed makes a frame and when each subscriber gets it. It is a core of the feed actor.
//
// A round gives one frame to all subscribers. In a crowd, only a few subscribers write at a time, so processors stay free for placements.
// The next frame waits for the end of the round, so frames never pile up in mailboxes in front of answers.
type Fanout struct {
	writersMax int                   // subscribers that write at a time in a crowd
	held       [][]SubscriberMessage // by subscriber: its batch for this round, in the feed's order; nil once it is sent
	waiting    []int                 // subscribers whose batch is held, in the order in which they get it
	writing    int                   // subscribers that have a batch and have not finished it
	sessions   int                   // subscribed sessions, counted during this round
	crowded    bool                  // the last round counted more than CrowdSessions
	startMs    int64                 // when the newest frame was due
	intervalMs int64                 // from startMs to the next frame
	pace       pace
	random     func() uint64
}

// Batch is one subscriber's part of a round. The shell sends the messages, and calls Fanout.Done when the subscriber has handled them.
type Batch struct {
	Subscriber int
	Messages   []SubscriberMessage
}

// NewFanout returns a Fanout that lets a crowd use half of the processors. All its times are monotonic milliseconds.
func NewFanout(subscribers, processors int, random func() uint64) *Fanout {
	return &Fanout{writersMax: max(1, processors/2), held: make([][]SubscriberMessage, subscribers), intervalMs: TickMs, pace: newPace(), random: random}
}

// Poll reports whether a frame is due. Call it every PollMs. An urgent frame waits for the running round, but not for the longer
// interval of a crowd.
func (f *Fanout) Poll(nowMs int64, urgent bool) bool {
	f.pace.poll(nowMs)
	intervalMs := f.intervalMs
	if urgent {
		intervalMs = TickMs
	}
	if f.running() || nowMs-f.startMs < intervalMs {
		return false
	}
	f.startMs, f.intervalMs = nowMs, TickMs // if nothing has changed, no round follows, and the next change need not wait
	return true
}

func (f *Fanout) running() bool { return f.writing > 0 || len(f.waiting) > 0 }

// Broadcast adds a message to the batch of every subscriber.
func (f *Fanout) Broadcast(m SubscriberMessage) {
	for i := range f.held {
		if f.held[i] == nil {
			f.waiting = append(f.waiting, i)
		}
		f.held[i] = append(f.held[i], m)
	}
}

// Hold keeps a reply of the feed from overtaking a frame. If the subscriber's batch is still held, Hold appends the reply and reports true.
// A session waits for the reply, so that subscriber goes next.
func (f *Fanout) Hold(subscriber int, reply SubscriberMessage) bool {
	i := slices.Index(f.waiting, subscriber)
	if i < 0 {
		return false
	}
	f.held[subscriber] = append(f.held[subscriber], reply)
	f.waiting = slices.Insert(slices.Delete(f.waiting, i, i+1), 0, subscriber)
	return true
}

// Release returns the batches to send now.
func (f *Fanout) Release() []Batch {
	var batches []Batch
	for len(f.waiting) > 0 && (!f.crowded || f.writing < f.writersMax) {
		i := f.waiting[0]
		batches = append(batches, Batch{Subscriber: i, Messages: f.held[i]})
		f.waiting, f.held[i] = f.waiting[1:], nil
		f.writing++
	}
	return batches
}

// Done records that a subscriber with so many subscribed sessions has finished its batch. If that ends the round, Done returns how long the
// round took.
func (f *Fanout) Done(nowMs int64, sessions int) (roundMs int64, ended bool) {
	f.writing--
	f.sessions += sessions
	if f.running() {
		return 0, false
	}
	roundMs = nowMs - f.startMs
	f.crowded, f.sessions = f.sessions > CrowdSessions, 0
	if f.crowded {
		f.intervalMs = max(TickMs, roundMs+f.pace.pauseAfter(roundMs, f.random()))
	} else {
		f.pace = newPace()
	}
	return roundMs, true
}
