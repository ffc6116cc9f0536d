package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/board"
)

// roundDone tells how long a subscriber took to write a frame. From: a subscriber.
type roundDone struct{ took time.Duration }

// watchFeed asks the feed to tell every placement. From: System.WatchPlacements.
type watchFeed struct{}

// feedActor is the shell around Feed. It schedules the ticks.
type feedActor struct {
	sys        *System
	core       *Feed
	intervalMs int64
	lastMs     int64           // monotonic time of the last tick
	heard      []board.BlockID // blocks whose images the next frame shows for the first time
	rates      blockRates
}

// Receive implements actor.Actor.
func (a *feedActor) Receive(ctx actor.Context) {
	wallMs, _ := a.sys.guard.now()
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = NewFeed(a.sys.meta.Epoch, a.sys.node.Incarnation, a.sys.tick.Load(), a.sys.router.rules.Load())
		a.intervalMs = FeedTickMs
		if a.sys.watchers.any() {
			a.core.Watch()
		}
		go a.sys.loadAllBlocks()
	case *actor.Restarting:
		a.sys.metrics.restarts.WithLabelValues("feed").Inc()
	case watchFeed:
		a.core.Watch()
	case roundDone:
		a.pace(m.took)
	case FeedTick:
		if a.due() {
			effects := a.core.Receive(wallMs, m)
			a.sys.frameMade(a.core.Tick(), a.core) // before the frame goes out: a client that has it must not get an older board
			a.do(effects)
			for _, block := range a.heard {
				a.sys.blockReady(block)
			}
			a.heard = a.heard[:0]
		}
	case PlacementsPublished:
		a.rates.add(a.second(), m.Block, len(m.Tiles))
		a.do(a.core.Receive(wallMs, m))
	case getRates:
		m.reply(a.core.counts(), a.rates.perSecond(a.second()))
	case BlockImages:
		a.do(a.core.Receive(wallMs, m))
		a.heard = append(a.heard, m.Block)
	case FeedMessage:
		a.do(a.core.Receive(wallMs, m))
	}
}

// second returns the monotonic time in seconds.
func (a *feedActor) second() int64 {
	_, mono := a.sys.guard.clock.Read()
	return mono / 1000
}

// due reports whether the interval since the last tick is over.
func (a *feedActor) due() bool {
	_, mono := a.sys.guard.clock.Read()
	if mono-a.lastMs < a.intervalMs {
		return false
	}
	a.lastMs = mono
	return true
}

// pace makes ticks longer while writing a frame takes more than half of one, and shorter again afterwards.
func (a *feedActor) pace(took time.Duration) {
	half := time.Duration(a.intervalMs) * time.Millisecond / 2
	switch {
	case took > half:
		a.intervalMs = min(FeedTickMsMax, a.intervalMs+FeedPaceMs)
	case took < half/2:
		a.intervalMs = max(FeedTickMs, a.intervalMs-FeedPaceMs)
	}
}

// FeedPaceMs is the step by which ticks become longer or shorter.
const FeedPaceMs = 25

func (a *feedActor) do(effects []FeedEffect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case ToSubscribers:
			if _, ok := e.Message.(FrameMade); ok {
				a.sys.metrics.frames.Inc()
			}
			a.sys.router.toSubscribers(e.Message)
		case ToSubscriber:
			a.sys.router.toSubscriber(e.Subscriber, e.Message)
		case AskBlock:
			a.sys.router.pull(e.Block)
		case TellWatchers:
			a.sys.watchers.tell(e)
		}
	}
}
