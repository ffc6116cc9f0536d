package actors

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/feed"
)

// Each node sends its status to all others once a second: its clock, its settings version, and how many placements its blocks have.

// peers holds the newest status of each other node.
type peers struct {
	mu       sync.Mutex // guards statuses
	statuses map[string]peerStatus
	logLimit logLimiter // for malformed envelopes
}

type peerStatus struct {
	envelope.NodeStatus
	atMs int64 // monotonic
	// clocks are the newest readings of the peer's clock minus this node's monotonic clock. A delay makes a reading too small, so the largest
	// one is the best.
	clocks []int64
}

// withReading returns the readings with a new one. If it is far below the others, the peer's clock was set back, and the older readings are
// dropped.
func (p *peerStatus) withReading(reading int64) []int64 {
	clocks := p.clocks
	if len(clocks) > 0 && slices.Max(clocks)-reading > peerStaleMs {
		clocks = nil
	}
	return append(slices.Clone(clocks[max(0, len(clocks)-clockReadingsMax+1):]), reading)
}

// skewMs returns how far the peer's clock is ahead of this node's.
func (p *peerStatus) skewMs(wallMs, monoMs int64) int64 {
	return slices.Max(p.clocks) + monoMs - wallMs
}

// receiveStatus handles the status of another node. If that node knows newer settings or more placements of a block, this node fetches them.
func (s *System) receiveStatus(from string, m envelope.NodeStatus) {
	if m.SettingsVersion > s.router.rules.Load().Version() {
		s.needSettings(m.SettingsVersion)
	}
	if len(m.Blocks) > 0 {
		s.router.toFeed(feed.BlocksCounted{Blocks: m.Blocks})
	}
	if !m.Full {
		return
	}
	_, mono := s.config.Clock.Read()
	m.Blocks = nil
	s.peers.mu.Lock()
	if s.peers.statuses == nil {
		s.peers.statuses = map[string]peerStatus{}
	}
	before, known := s.peers.statuses[from]
	s.peers.statuses[from] = peerStatus{NodeStatus: m, atMs: mono, clocks: before.withReading(m.WallMs - mono)}
	s.peers.mu.Unlock()
	if !known {
		offer(s.statusDue, struct{}{}) // a new node waits for our clock before it serves
	}
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	for _, shard := range m.Shards {
		if s.router.ownsShard(shard.Shard) {
			continue // the status is older than this node's view
		}
		s.state.shardSettings[shard.Shard], s.state.pendingWithOldSettings[shard.Shard] = shard.Version, shard.PendingWithOldSettings
	}
}

// forgetPeers removes nodes that have left the cluster.
func (s *System) forgetPeers(alive map[string]bool) {
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	maps.DeleteFunc(s.peers.statuses, func(address string, _ peerStatus) bool { return !alive[address] })
}

// eachPeerStatus calls visit with each status that is recent enough.
func (s *System) eachPeerStatus(visit func(address string, status *peerStatus)) {
	_, mono := s.config.Clock.Read()
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	for address, status := range s.peers.statuses {
		if mono-status.atMs <= peerStaleMs {
			visit(address, &status)
		}
	}
}

// sendStatusLoop sends this node's status to the others every nodeStatusMs, and at once to a new node.
func (s *System) sendStatusLoop() {
	ticker := time.NewTicker(nodeStatusMs * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case <-s.ctx.Done():
			return
		case <-ticker.C:
		case <-s.statusDue:
		}
		s.gatherAndSendStatus()
	}
}

// gatherAndSendStatus asks the feed for its counts and sends the status to the other nodes.
func (s *System) gatherAndSendStatus() {
	answer := make(chan []feed.BlockCount, 1)
	s.router.toFeed(feed.CountBlocks{Reply: func(c []feed.BlockCount) { offer(answer, c) }})
	var counts []feed.BlockCount
	select {
	case counts = <-answer:
	case <-time.After(nodeStatusMs * time.Millisecond):
	case <-s.ctx.Done():
		return
	}
	s.sendStatus(counts)
}

// sendStatus sends every other node this node's status, after all placements that it has committed. counts are those of this node's feed.
func (s *System) sendStatus(counts []feed.BlockCount) {
	wall, _ := s.clock.now()
	status := envelope.NodeStatus{
		SettingsVersion: s.router.rules.Load().Version(), WallMs: wall, Full: true, Online: s.people.count(), Sessions: s.people.connections(),
		Regions: len(s.router.allRegions()), BlocksLoaded: int(max(0, s.blocks.Load())), Users: int(max(0, s.users.Load())),
		Ready: s.Readiness().Ready, Blocks: s.ownedCounts(counts),
	}
	s.state.mu.Lock()
	for i, version := range s.state.shardSettings {
		if s.router.ownsShard(i) {
			status.Shards = append(status.Shards, envelope.ShardStatus{Shard: i, Version: version, PendingWithOldSettings: s.state.pendingWithOldSettings[i]})
		}
	}
	s.state.mu.Unlock()
	s.router.publishToPeers()
	s.router.toPeers(status)
	s.updateServing()
}

// ownedCounts reduces counts to blocks that this node owns. If there are many, it takes a part of them each time, in turn.
func (s *System) ownedCounts(counts []feed.BlockCount) []feed.BlockCount {
	counts = slices.DeleteFunc(counts, func(c feed.BlockCount) bool { return !s.router.ownsBlock(c.Block) })
	if len(counts) <= nodeStatusBlocksMax {
		return counts
	}
	from := int(s.nextStatusBlock.Add(nodeStatusBlocksMax)) % len(counts)
	return slices.Concat(counts[from:], counts[:from])[:nodeStatusBlocksMax]
}
