package limit

import (
	"container/list"
	"context"
	"sync"
	"time"
)

// Class says how urgent a request is.
type Class int

// The classes, the most urgent first.
const (
	Placing    Class = iota // a placement
	Staff                   // a request of a moderator or a host
	Connecting              // a new websocket
	Other
	classCount
)

// Bounds of a Gate. A slot is the permission to work on one request.
const (
	// GateSlots is how many requests a node works on at once. Further ones wait in the queue of their class.
	// With more, an overloaded node accepts more placements, but has less time for removals (ADR 0039).
	GateSlots = 256
	// otherSlotsMax is how many slots the class Other may take.
	// Its requests can be slow, and placements must not wait for them.
	otherSlotsMax = GateSlots / 2
	// GateQueueMax is how many requests of one class may wait. Further ones are refused at once.
	GateQueueMax = 1024
	// GateWaitMax is how long a request waits for a slot. It is then refused.
	// A page waits three times as long for its websocket.
	GateWaitMax = 2 * time.Second

	// After holdMax, a request continues without its slot.
	// It is probably waiting for a slow client, the store or another service.
	holdMax = 250 * time.Millisecond
	// Placements and websockets keep their slots for longer, so that they cannot pile up on an overloaded node.
	// But every slot comes free within GateWaitMax, so the staff gets in even if the store has stalled.
	placingHoldMax = GateWaitMax * 3 / 4
)

// rotation says which class gets each free slot. If no request of that class can take it, the most urgent one gets it.
var rotation = [...]Class{Placing, Connecting, Placing, Staff, Placing, Connecting, Placing, Other}

// Gate limits the requests that a node works on at once. It is safe for concurrent use, and its zero value is ready.
//
// Without it, all requests of an overloaded node compete for the processors. Each takes seconds, and so do
// moderation and background work. With it, the surplus waits in a queue, where it costs nothing.
type Gate struct {
	mu            sync.Mutex
	taken         [classCount]int       // slots
	queues        [classCount]list.List // of channels, the oldest first. Closing a channel gives its request a slot
	rotationIndex int
}

// Enter waits for a slot. ok is false if the queue is full, the wait is too long, or ctx ends.
// Otherwise, call leave after the work. Further calls of leave do nothing.
func (g *Gate) Enter(ctx context.Context, class Class) (leave func(), ok bool) {
	if !g.take(ctx, class) {
		return nil, false
	}
	hold := holdMax
	if class == Placing || class == Connecting {
		hold = placingHoldMax
	}
	expiry := time.AfterFunc(hold, func() { g.release(class) })
	return func() {
		if expiry.Stop() {
			g.release(class)
		}
	}, true
}

// take takes a free slot, or waits for one.
func (g *Gate) take(ctx context.Context, class Class) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.hasSlotFor(class) {
		g.taken[class]++
		return true
	}
	queue := &g.queues[class]
	if queue.Len() >= GateQueueMax {
		return false
	}
	granted := make(chan struct{})
	element := queue.PushBack(granted)

	g.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, GateWaitMax)
	defer cancel()
	select {
	case <-granted:
	case <-ctx.Done():
	}
	g.mu.Lock()

	select {
	case <-granted: // it may have come after the timeout
		return true
	default:
		queue.Remove(element)
		return false
	}
}

// hasSlotFor reports whether a request of a class could begin now. The caller holds g.mu.
func (g *Gate) hasSlotFor(class Class) bool {
	all := 0
	for _, taken := range g.taken {
		all += taken
	}
	return all < GateSlots && (class != Other || g.taken[Other] < otherSlotsMax)
}

// release frees a slot of a class, and passes it to a waiting request if there is one.
func (g *Gate) release(of Class) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.taken[of]--
	g.rotationIndex = (g.rotationIndex + 1) % len(rotation)
	for _, class := range [...]Class{rotation[g.rotationIndex], Placing, Staff, Connecting, Other} {
		if oldest := g.queues[class].Front(); oldest != nil && g.hasSlotFor(class) {
			g.taken[class]++
			close(g.queues[class].Remove(oldest).(chan struct{}))
			return
		}
	}
}

// Waiting returns how many requests wait for a slot.
func (g *Gate) Waiting() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	waiting := 0
	for class := range g.queues {
		waiting += g.queues[class].Len()
	}
	return waiting
}
