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
	Placing Class = iota // a placement, or a new websocket
	Staff                // a request of a moderator or a host
	Other
	classCount
)

// Bounds of a Gate.
const (
	// GateSlots is how many requests a node works on at once. Further ones wait in the queue of their class.
	GateSlots = 512
	// GateQueueMax is how many requests of one class may wait. Further ones are refused at once.
	GateQueueMax = 1024
	// GateWaitMax is how long a request waits for a slot. It is then refused. A page waits three times as long for its websocket.
	GateWaitMax = 2 * time.Second

	// A request that takes longer than this continues without its slot. It is probably waiting for a slow client, the store or
	// another service, and must not keep others out. Placements keep theirs for longer, so that they cannot pile up.
	holdMax        = time.Second
	placingHoldMax = 5 * time.Second
)

// rotation says which class gets each free slot. If nobody of that class waits, the most urgent request gets it.
var rotation = [...]Class{Placing, Placing, Placing, Staff, Placing, Placing, Placing, Other}

// Gate limits the requests that a node works on at once. It is safe for concurrent use, and its zero value is ready.
//
// Without it, all requests of an overloaded node compete for the processors, and each takes seconds. So do moderation and
// background work. With it, the surplus waits in a queue, where it costs nothing.
type Gate struct {
	mu     sync.Mutex
	taken  int                   // slots; somebody waits only if all are taken
	queues [classCount]list.List // of channels, the oldest first. Closing a channel gives its request a slot
	turn   int                   // index in rotation
}

// Enter waits for a slot. ok is false if the queue is full, the wait is too long, or ctx ends. Otherwise, call leave after the work.
func (g *Gate) Enter(ctx context.Context, class Class) (leave func(), ok bool) {
	if !g.take(ctx, class) {
		return nil, false
	}
	hold := holdMax
	if class == Placing {
		hold = placingHoldMax
	}
	expiry := time.AfterFunc(hold, g.release)
	return func() {
		if expiry.Stop() {
			g.release()
		}
	}, true
}

// take takes a free slot, or waits for one.
func (g *Gate) take(ctx context.Context, class Class) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.taken < GateSlots {
		g.taken++
		return true
	}
	queue := &g.queues[class]
	if queue.Len() >= GateQueueMax {
		return false
	}
	granted := make(chan struct{})
	place := queue.PushBack(granted)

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
		queue.Remove(place)
		return false
	}
}

// release passes a slot to a waiting request, or frees it.
func (g *Gate) release() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.turn = (g.turn + 1) % len(rotation)
	for _, class := range [...]Class{rotation[g.turn], Placing, Staff, Other} {
		if oldest := g.queues[class].Front(); oldest != nil {
			close(g.queues[class].Remove(oldest).(chan struct{}))
			return
		}
	}
	g.taken--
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
