package actors

import (
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// feedPoll asks the feed to check whether a frame is due. From: the feed's timer.
type feedPoll struct {
	afterMs int64 // the planned time since the previous poll
}

// writePermitWanted asks for a write permit. A subscriber with many viewers needs this permit before it writes frames
// to its sessions (see feed.Fanout). From: a subscriber. Answer: subscriber.WritePermitGranted.
type writePermitWanted struct{ subscriber int }

// writePermitReturned says that a subscriber has written its queued frames. From: that subscriber.
type writePermitReturned struct {
	subscriber int
	tookMs     int64 // how long the subscriber wrote
}

// feedActor is the shell around Feed and Fanout.
type feedActor struct {
	*shells
	*feedMemory
	core      *feed.Feed
	reloading bool                   // the actor has restarted, and has made no frame since; see feed_loading.go
	newBlocks map[board.BlockID]bool // blocks whose images have arrived; they count as loaded after the next frame
	rates     blockRates
	gate      frameGate
}

// Receive implements actor.Actor.
func (a *feedActor) Receive(ctx actor.Context) {
	wallMs, _ := a.node.Clock.Now()
	if _, tick := ctx.Message().(feedPoll); !tick {
		a.active.feed.record()
	}
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.start(wallMs)
	case *actor.Restarting:
		a.node.Metrics.Restarts.WithLabelValues("feed").Inc()
	case router.WatchFeed: // an observer has been added, so the core must report placements
		a.core.Watch()
	case feedPoll:
		a.poll(wallMs, m.afterMs)
	case accessChecked:
		m.gate.checking = false
	case writePermitWanted:
		a.fanout.Ask(m.subscriber)
		a.grantPermits()
	case writePermitReturned:
		a.fanout.Done(a.node.MonoMs(), m.subscriber, m.tookMs)
		a.grantPermits()
	case feed.PlacementsPublished:
		a.rates.add(a.monoSeconds(), m.Block, len(m.Tiles))
		a.execute(a.core.Receive(wallMs, m))
	case router.GetRates:
		m.Reply(router.BlockRates{Counts: a.core.Counts(), PerSecond: a.rates.perSecond(a.monoSeconds())})
	case feed.BlockImages:
		if a.reloading && a.isOutdated(m) {
			return
		}
		a.execute(a.core.Receive(wallMs, m))
		a.newBlocks[m.Block] = true
	case feed.Message:
		if a.reloading {
			a.receiveWhileReloading(wallMs, m)
			return
		}
		a.execute(a.core.Receive(wallMs, m))
	}
}

// monoSeconds returns the monotonic time in seconds.
func (a *feedActor) monoSeconds() int64 { return a.node.MonoMs() / 1000 }

// poll does what is due: it makes a frame, publishes the live feed, and grants write permits.
func (a *feedActor) poll(wallMs, afterMs int64) {
	wasLoading := a.node.Loading.Count() > 0 // read first, because makeFrame may end the loading
	frameDue := a.fanout.Poll(a.node.MonoMs(), afterMs, a.node.Online.Sessions())
	if frameDue && a.mayMakeFrame() {
		a.makeFrame(wallMs)
	}
	if wasLoading {
		// The images that load the board are not changes, so the live feed must not report them.
		a.core.RestartSeconds(wallMs)
	}
	a.publishLiveFeed(wallMs)
	a.grantPermits()
}

// makeFrame lets the core make its next frame, sends the frame, and marks the blocks in it as loaded.
func (a *feedActor) makeFrame(wallMs int64) {
	if a.reloading && a.lacksBlocks() {
		return
	}
	live := !a.reloading && a.node.Loading.Count() == 0 && a.health.Duties().Has(duty.ShowTiles)
	effects := a.core.Receive(wallMs, feed.Tick{Live: live})
	// Reader.BoardBody uses these two numbers to notice that its cached board is outdated. Store them before sending
	// the frame, so that a client with the frame cannot fetch an older board. The settings version is needed because
	// new settings can change the board without a frame.
	a.node.FeedSettingsVersion.Store(a.core.SettingsVersion())
	a.node.FrameNumber.Store(a.core.FrameNumber())
	a.execute(effects)
	for block := range a.newBlocks {
		a.node.Loading.Done(block)
	}
	clear(a.newBlocks)
	if a.reloading {
		a.reloading = false
		a.execute(a.core.Receive(wallMs, feed.SettingsChanged{Rules: a.node.Rules()}))
	}
}

// publishLiveFeed publishes the changes of each second that has ended. This live feed serves clients that poll over
// HTTP instead of holding a websocket.
func (a *feedActor) publishLiveFeed(wallMs int64) {
	// In a cluster, a client may get consecutive seconds from different nodes, whose seconds end at slightly different
	// moments. So each second also repeats the changes of the previous second.
	overlap := a.node.Network != nil
	cut := a.core.CutSeconds(wallMs, overlap)
	// cut holds the seconds that have ended. OpenSecond returns the number of the second that is still running.
	a.node.Seconds.Update(a.core.OpenSecond(), cut)
}

func (a *feedActor) grantPermits() {
	for _, index := range a.fanout.Grant(a.node.MonoMs()) {
		a.router.ToSubscriber(index, subscriber.WritePermitGranted{})
	}
}

func (a *feedActor) execute(effects []feed.Effect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case feed.ToSubscribers:
			if m, ok := e.Message.(feed.FramePublished); ok {
				a.rememberSequences(slices.Values(m.Versions))
				a.node.Metrics.Frames.Inc()
			}
			if m, ok := e.Message.(feed.SettingsPublished); ok {
				a.published = m.Rules
				a.rememberSequences(m.Table.All())
			}
			a.router.ToSubscribers(subscriber.FromFeed{Message: e.Message})
		case feed.ToSubscriber:
			a.router.ToSubscriber(e.Subscriber, subscriber.FromFeed{Message: e.Message})
		case feed.RequestImages:
			a.router.ToBlock(e.Block, region.GetImages{Block: e.Block})
		case feed.TellObservers:
			a.node.Observers.Tell(e)
		}
	}
}
