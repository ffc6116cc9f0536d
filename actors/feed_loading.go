package actors

import (
	"iter"
	"slices"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
)

// A feed begins with an empty board, and gets the blocks from the regions. The node counts as loading until then.
//
// After a panic, sessions are open already. So a restarted feed says nothing until it has every block. It then sends
// the whole board in one frame, and afterwards any newer settings. The viewers keep their picture meanwhile.
// It ignores images that are older than that picture, because a session cannot go back to an earlier sequence.

// feedMemory is the part of the feed actor that outlives a panic.
type feedMemory struct {
	fanout    *feed.Fanout             // so that no write permit is lost
	published *partition.Rules         // the settings that the subscribers have; nil before the first start
	sequences map[board.ChunkID]uint64 // the sequence of each chunk that the subscribers have
}

// start makes a new core, and begins to load the board.
func (a *feedActor) start(wallMs int64) {
	a.reloading = a.published != nil
	if !a.reloading {
		a.published = a.node.Rules()
		a.sequences = map[board.ChunkID]uint64{}
	}
	a.core = feed.New(a.node.Meta.Epoch, a.node.Self.Incarnation, a.node.FrameNumber.Load(), a.published)
	// Observers, such as package transport/place2017, need each placement with its user.
	if a.node.Observers.Any() {
		a.core.Watch()
	}
	a.core.RestartSeconds(wallMs) // the live feed collects changes from now on
	a.publishLiveFeed(wallMs)
	if a.reloading {
		a.core.MarkRestarted()
		a.node.Loading.Restart()
		a.node.FeedSettingsVersion.Store(0) // outdates the cached board, which would miss removals during the reload
	}
	restarts := a.node.Loading.Restarts()
	a.node.Env.Go(func() { a.loadAllBlocks(restarts) })
}

// loadAllBlocks asks the regions to send every block with placements to the feed. It runs in the background, and
// retries until it succeeds, the feed restarts again, or the node stops.
func (a *feedActor) loadAllBlocks(restarts int) {
	blocks, ok := a.store.ListBlocks()
	for !ok {
		if !a.node.Env.Sleep(partition.LoadRetryMs*time.Millisecond) || a.node.Loading.Restarts() != restarts {
			return
		}
		blocks, ok = a.store.ListBlocks()
	}
	isRestart := restarts > 0 // at the node's start, loadBoard sets the blocks, and startTimers awaits them
	if isRestart {
		a.node.Loading.Set(restarts, blocks)
	}
	for _, b := range blocks {
		a.router.ToBlock(b, region.EnsureLoaded{Block: b})
	}
	if isRestart {
		a.member.AwaitBlocks()
	}
}

// rememberSequences notes which sequences the subscribers are getting.
func (a *feedActor) rememberSequences(versions iter.Seq[feed.ChunkVersion]) {
	for version := range versions {
		a.sequences[version.Chunk] = version.Sequence
	}
}

// isOutdated reports whether the images lack a placement that the subscribers have. A region sends such images if
// another node has committed to its block. The region notices that soon, and AwaitBlocks asks again.
func (a *feedActor) isOutdated(images feed.BlockImages) bool {
	sequences := map[board.ChunkID]uint64{} // a chunk without placements has no image
	for _, image := range images.Chunks {
		sequences[image.Chunk] = image.Sequence
	}
	for _, id := range images.Block.Chunks() {
		if sequences[id] < a.sequences[id] {
			return true
		}
	}
	return false
}

// lacksBlocks reports whether the feed would still be loading after its next frame.
func (a *feedActor) lacksBlocks() bool {
	missing, listed := a.node.Loading.List()
	return !listed || slices.ContainsFunc(missing, func(b board.BlockID) bool { return !a.newBlocks[b] })
}

// receiveWhileReloading handles a message without showing the incomplete board to anybody.
func (a *feedActor) receiveWhileReloading(wallMs int64, message any) {
	switch m := message.(type) {
	case feed.BlocksCounted:
		a.execute(a.core.Receive(wallMs, m))
	case feed.CountBlocks:
		a.execute(a.core.Receive(wallMs, m))
	case feed.GetColour:
		withoutColour := feed.ColourReply{Session: m.Session, Refusal: m.Refusal}
		a.router.ToSubscriber(m.Subscriber, subscriber.FromFeed{Message: withoutColour})
	default: // the sender of a request asks again, as it must after any panic
	}
}
