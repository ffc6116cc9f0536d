package actors

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/board"
)

// feedPoll asks the feed to check whether a frame is due. From: the feed's timer.
type feedPoll struct{}

// batchEnd follows the messages of a Batch. It is a message of its own, so that a subscriber that panics over a frame still answers after its
// restart. From: the feed. Answer: batchDone.
type batchEnd struct{}

// batchDone says that a subscriber has handled its Batch, and how many subscribed sessions it has. From: a subscriber.
type batchDone struct{ sessions int }

// watchFeed asks the feed to tell every placement. From: System.WatchPlacements.
type watchFeed struct{}

// feedActor is the shell around Feed and Fanout.
type feedActor struct {
	sys     *System
	core    *feed.Feed
	fanout  *feed.Fanout    // outlives a panic of the actor, so that the running round ends
	askedMs int64           // monotonic time of the last feed.AskAgain
	heard   []board.BlockID // blocks whose images the next frame shows for the first time
	rates   blockRates
}

// Receive implements actor.Actor.
func (a *feedActor) Receive(ctx actor.Context) {
	wallMs, _ := a.sys.guard.now()
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = feed.New(a.sys.meta.Epoch, a.sys.node.Incarnation, a.sys.tick.Load(), a.sys.router.rules.Load())
		if a.sys.watchers.any() {
			a.core.Watch()
		}
		a.sys.env.Go(a.sys.loadAllBlocks)
	case *actor.Restarting:
		a.sys.metrics.restarts.WithLabelValues("feed").Inc()
	case watchFeed:
		a.core.Watch()
	case feedPoll:
		a.poll(wallMs)
	case batchDone:
		if roundMs, ended := a.fanout.Done(a.monoMs(), m.sessions); ended {
			a.sys.metrics.roundSeconds.Observe(float64(roundMs) / 1000)
		}
		a.sendBatches()
	case feed.PlacementsPublished:
		a.rates.add(a.second(), m.Block, len(m.Tiles))
		a.do(a.core.Receive(wallMs, m))
	case getRates:
		m.reply(a.core.Counts(), a.rates.perSecond(a.second()))
	case feed.BlockImages:
		a.do(a.core.Receive(wallMs, m))
		a.heard = append(a.heard, m.Block)
	case feed.Message:
		a.do(a.core.Receive(wallMs, m))
	}
}

func (a *feedActor) monoMs() int64 {
	_, mono := a.sys.guard.clock.Read()
	return mono
}

// second returns the monotonic time in seconds.
func (a *feedActor) second() int64 { return a.monoMs() / 1000 }

// poll makes a frame if one is due. New settings and requests for missing placements do not wait for the longer interval of a crowd.
func (a *feedActor) poll(wallMs int64) {
	switch nowMs := a.monoMs(); {
	case a.fanout.Poll(nowMs, a.core.HasNewSettings()):
		a.tick(wallMs)
	case nowMs-a.askedMs >= feed.TickMs:
		a.askedMs = nowMs
		a.do(a.core.Receive(wallMs, feed.AskAgain{}))
	}
}

func (a *feedActor) tick(wallMs int64) {
	effects := a.core.Receive(wallMs, feed.Tick{})
	a.sys.frameMade(a.core.Tick(), a.core) // before the frame goes out: a client that has it must not get an older board
	a.do(effects)
	for _, block := range a.heard {
		a.sys.blockReady(block)
	}
	a.heard = a.heard[:0]
}

func (a *feedActor) sendBatches() {
	for _, batch := range a.fanout.Release() {
		for _, m := range batch.Messages {
			a.sys.router.toSubscriber(batch.Subscriber, m)
		}
		a.sys.env.Send(a.sys.router.subscribers[batch.Subscriber], batchEnd{})
	}
}

func (a *feedActor) do(effects []feed.Effect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case feed.ToSubscribers:
			if _, ok := e.Message.(feed.FrameMade); ok {
				a.sys.metrics.frames.Inc()
			}
			a.fanout.Broadcast(e.Message)
		case feed.ToSubscriber:
			if !a.fanout.Hold(e.Subscriber, e.Message) {
				a.sys.router.toSubscriber(e.Subscriber, e.Message)
			}
		case feed.AskBlock:
			a.sys.router.pull(e.Block)
		case feed.TellWatchers:
			a.sys.watchers.tell(e)
		}
	}
	a.sendBatches()
}
