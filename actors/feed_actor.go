package actors

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
)

// feedPoll asks the feed to check whether a frame is due. From: the feed's timer.
type feedPoll struct{}

// writePermitWanted asks for a write permit. From: a subscriber. Answer: feed.WritePermitGranted.
type writePermitWanted struct{ subscriber int }

// writePermitReturned says that a subscriber has written its backlog. From: that subscriber.
type writePermitReturned struct{ subscriber int }

// watchFeed asks the feed to report every placement. From: System.WatchPlacements.
type watchFeed struct{}

// feedActor is the shell around Feed and Fanout.
type feedActor struct {
	sys       *System
	core      *feed.Feed
	fanout    *feed.Fanout    // outlives a panic of the actor, so that no write permit is lost
	newBlocks []board.BlockID // blocks whose images the next frame shows for the first time
	rates     blockRates
}

// Receive implements actor.Actor.
func (a *feedActor) Receive(ctx actor.Context) {
	wallMs, _ := a.sys.clock.now()
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = feed.New(a.sys.meta.Epoch, a.sys.node.Incarnation, a.sys.frameNumber.Load(), a.sys.router.rules.Load())
		if a.sys.watchers.any() {
			a.core.Watch()
		}
		a.sys.env.Go(a.sys.loadAllBlocks)
	case *actor.Restarting:
		a.sys.metrics.restarts.WithLabelValues("feed").Inc()
	case watchFeed:
		a.core.Watch()
	case feedPoll:
		if a.fanout.Poll(a.monoMs()) {
			a.tick(wallMs)
		}
		a.grantPermits()
	case writePermitWanted:
		a.fanout.Ask(a.monoMs(), m.subscriber)
		a.grantPermits()
	case writePermitReturned:
		a.fanout.Done(a.monoMs(), m.subscriber)
		a.grantPermits()
	case feed.PlacementsPublished:
		a.rates.add(a.second(), m.Block, len(m.Tiles))
		a.execute(a.core.Receive(wallMs, m))
	case getRates:
		m.reply(blockStats{a.core.Counts(), a.rates.perSecond(a.second())})
	case feed.BlockImages:
		a.execute(a.core.Receive(wallMs, m))
		a.newBlocks = append(a.newBlocks, m.Block)
	case feed.Message:
		a.execute(a.core.Receive(wallMs, m))
	}
}

func (a *feedActor) monoMs() int64 {
	_, mono := a.sys.config.Clock.Read()
	return mono
}

// second returns the monotonic time in seconds.
func (a *feedActor) second() int64 { return a.monoMs() / 1000 }

func (a *feedActor) tick(wallMs int64) {
	effects := a.core.Receive(wallMs, feed.Tick{})
	a.sys.recordFrame(a.core) // before the frame goes out: a client that has it must not get an older board
	a.execute(effects)
	for _, block := range a.newBlocks {
		a.sys.blockReady(block)
	}
	a.newBlocks = a.newBlocks[:0]
}

func (a *feedActor) grantPermits() {
	for _, subscriber := range a.fanout.Grant(a.monoMs()) {
		a.sys.router.toSubscriber(subscriber, feed.WritePermitGranted{})
	}
}

func (a *feedActor) execute(effects []feed.Effect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case feed.ToSubscribers:
			if _, ok := e.Message.(feed.FramePublished); ok {
				a.sys.metrics.frames.Inc()
			}
			if _, ok := e.Message.(feed.SettingsPublished); ok {
				a.fanout.Hurry()
			}
			a.sys.router.toSubscribers(e.Message)
		case feed.ToSubscriber:
			a.sys.router.toSubscriber(e.Subscriber, e.Message)
		case feed.RequestImages:
			a.sys.router.toBlock(e.Block, region.PullBlock{Block: e.Block})
		case feed.TellWatchers:
			a.sys.watchers.tell(e)
		}
	}
}

// loadAllBlocks loads every block with placements for a feed that starts. It retries until the store answers.
func (s *System) loadAllBlocks() {
	for {
		ctx, cancel := context.WithTimeout(s.ctx, readTimeout)
		blocks, err := s.store.Blocks(ctx)
		cancel()
		if err == nil {
			for _, b := range blocks {
				s.router.toBlock(b, region.EnsureLoaded{Block: b})
			}
			return
		}
		s.storeIO.failed("list_blocks", "the board", err)
		if !s.env.Sleep(partition.LoadRetryMs * time.Millisecond) {
			return
		}
	}
}

// blockReady records that the feed has received a block.
func (s *System) blockReady(b board.BlockID) {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	delete(s.state.missingBlocks, b)
}
