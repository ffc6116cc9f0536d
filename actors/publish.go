package actors

import (
	"sync"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
)

// How committed placements reach the feed of every node.

// unpublished holds committed placements that wait for the next message to the other nodes.
type unpublished struct {
	mu      sync.Mutex // guards the fields below
	batches []feed.PlacementsPublished
	counts  []feed.BlockCount
	tiles   int
}

// publish sends committed placements to the feed of every node. It queues them for the other nodes first. Otherwise this node's status
// could count a placement that they have not received, and they would fetch the whole block.
func (r *router) publish(m feed.PlacementsPublished) {
	if r.network != nil {
		r.unpublished.mu.Lock()
		if r.unpublished.tiles+len(m.Tiles) <= unpublishedMax {
			r.unpublished.batches = append(r.unpublished.batches, m)
			r.unpublished.tiles += len(m.Tiles)
		} else {
			r.metrics.envelopes.WithLabelValues("deltas_full").Inc()
		}
		r.unpublished.mu.Unlock()
	}
	r.toFeed(m)
}

// publishChunks sends the chunks of a block to the feed that asked, or to this node's. The other nodes learn from the next status how many
// placements there are, and fetch what they lack.
func (r *router) publishChunks(e region.PublishChunks) {
	if e.To != "" && e.To != r.node.Address {
		r.send(e.To, "feed", feed.BlockImages(e.Message))
		return
	}
	if r.network != nil {
		count := feed.BlockCount{Block: e.Message.Block}
		for _, c := range e.Message.Chunks {
			count.Placements += c.Sequence
		}
		r.unpublished.mu.Lock()
		if len(r.unpublished.counts) < nodeStatusBlocksMax {
			r.unpublished.counts = append(r.unpublished.counts, count)
		}
		r.unpublished.mu.Unlock()
	}
	r.toFeed(feed.BlockImages(e.Message))
}

// publishToPeers sends the waiting placements, in one message to each node.
func (r *router) publishToPeers() {
	r.unpublished.mu.Lock()
	batches, counts := r.unpublished.batches, r.unpublished.counts
	r.unpublished.batches, r.unpublished.counts, r.unpublished.tiles = nil, nil, 0
	r.unpublished.mu.Unlock()
	if len(batches) > 0 {
		r.toPeers(envelope.PublishedBatches{Batches: batches})
	}
	if len(counts) > 0 {
		r.toPeers(envelope.NodeStatus{SettingsVersion: r.rules.Load().Version(), Blocks: counts})
	}
}

// toPeers sends a message to every other member.
func (r *router) toPeers(message any) {
	var b []byte
	for _, peer := range r.network.Peers() {
		if peer.Address == r.node.Address {
			continue
		}
		if b == nil {
			b = envelope.Encode(message)
		}
		if !r.network.Send(peer.Address, b) {
			r.metrics.undeliverable.WithLabelValues("feed").Inc()
		}
	}
}
