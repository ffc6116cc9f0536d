package actors

import (
	"errors"
	"sync"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// Messages that arrive from other nodes.

// EnvelopeVersion is the version of the messages between nodes. The cluster admits only nodes with the same one.
const EnvelopeVersion = envelope.Version

// Deliver handles a message from another node. It never blocks and does not keep the bytes. It counts messages that it cannot decode, and
// logs one now and then.
func (s *System) Deliver(from string, data []byte) {
	message, err := envelope.Decode(data)
	if err != nil {
		s.reportMalformed(from, err)
		return
	}
	s.metrics.envelopes.WithLabelValues("taken").Inc()
	if s.config.Role == RoleEdge && startsPartition(message) {
		return // the sender retries, and finds the owner
	}
	r := s.router
	switch m := message.(type) {
	case user.Addressed:
		r.receiveForUser(m)
	case region.ApplyPlacements:
		s.receivePlacements(m)
	case user.PlacementsConfirmed:
		r.env.Send(r.shards[m.Shard], m)
	case user.ShardReleased:
		r.env.Send(r.shards[m.Shard], m)
	case envelope.PublishedBatches:
		for _, batch := range m.Batches {
			r.toFeed(batch)
		}
	case feed.BlockImages:
		r.toFeed(m)
	case region.PullBlock:
		if r.ownsBlock(m.Block) { // otherwise the feed retries at the real owner
			r.toBlock(m.Block, m)
		}
	case envelope.NodeStatus:
		s.receiveStatus(from, m)
	case envelope.TileRequest:
		reply := func(k region.TileState) { r.send(m.To.Node, "region", envelope.TileReply{To: m.To, Tile: k}) }
		if r.ownsBlock(m.At.Block()) {
			r.toBlock(m.At.Block(), region.GetTile{At: m.At, Reply: reply})
		} else {
			reply(region.TileState{})
		}
	case envelope.JobRequest:
		s.receiveJobRequest(m)
	case envelope.TileReply:
		r.answerWaiter(m.To, func(w waiter) { w.tile(m.Tile) })
	case envelope.JobsReply:
		r.answerWaiter(m.To, func(w waiter) { w.jobs(m) })
	case envelope.ToSession:
		r.toLocalSession(m.To, m.Message)
	}
}

// reportMalformed counts a message that cannot be decoded, and logs its sender at most once in failureLogMs, because a node of another version
// sends many.
func (s *System) reportMalformed(from string, err error) {
	s.metrics.envelopes.WithLabelValues("malformed").Inc()
	if s.peers.logLimit.allow() {
		s.log.Warn("a message of another node does not decode", "node", from, "error", err)
	}
}

// AwaitingSettingsMax is how many messages with placements can wait until this node has read newer settings. It drops and counts the rest,
// and their shards retry them.
const AwaitingSettingsMax = 1024

// awaitingSettings are placements that were recorded under newer settings than this node has read.
type awaitingSettings struct {
	mu   sync.Mutex // guards list
	list []region.ApplyPlacements
}

// receivePlacements passes placements from another node's shard to their region. If they were recorded under newer settings, it reads these
// first: they may have moved the block to another region.
func (s *System) receivePlacements(m region.ApplyPlacements) {
	r := s.router
	r.awaiting.mu.Lock()
	newer := m.SettingsVersion > r.rules.Load().Version()
	full := len(r.awaiting.list) >= AwaitingSettingsMax
	if newer && !full {
		r.awaiting.list = append(r.awaiting.list, m)
	}
	r.awaiting.mu.Unlock()
	switch {
	case !newer:
		r.applyOrForward(m)
		return
	case full:
		s.metrics.envelopes.WithLabelValues("newer_settings").Inc()
	}
	s.needSettings(m.SettingsVersion)
}

// deliverAwaiting delivers the placements that waited for settings that the node has read by now.
func (s *System) deliverAwaiting() {
	s.router.awaiting.mu.Lock()
	list := s.router.awaiting.list
	s.router.awaiting.list = nil
	s.router.awaiting.mu.Unlock()
	for _, m := range list {
		s.receivePlacements(m)
	}
}

// receiveJobRequest handles an operator's request that arrived at another node.
func (s *System) receiveJobRequest(m envelope.JobRequest) {
	reply := func(jobs []board.Job, err error) {
		s.router.send(m.To.Node, "shard", envelope.NewJobsReply(m.To, jobs, err))
	}
	ops := s.router.shards[board.OpsShard]
	switch {
	case !s.router.ownsShard(board.OpsShard):
		reply(nil, errors.New("actors: the ops shard is moving: try again"))
	case m.List:
		s.env.Send(ops, user.GetJobs{Reply: func(jobs []board.Job) { reply(jobs, nil) }})
	default:
		s.env.Send(ops, user.StartJob{Job: m.Job, Reply: func(j board.Job, err error) { reply([]board.Job{j}, err) }})
	}
}

// needSettings starts reading newer settings.
func (s *System) needSettings(version uint64) {
	s.env.Send(s.router.settings, settings.NewerExists{Version: version})
}

// winnerIsGone reports whether the node that won a conflict has left the cluster, so that there is nobody to yield to.
// It logs a winner that may be running outside the cluster.
func (s *System) winnerIsGone(address string) bool {
	if address == "" || s.router.ownership.Alive(address) {
		return false
	}
	s.reportNonMember(address)
	return s.config.Network != nil
}

// reportNonMember records that a node outside the cluster has committed. Two nodes on one board that do not know each other lose time, but no
// placements.
func (s *System) reportNonMember(address string) {
	_, mono := s.config.Clock.Read()
	s.nonMemberAddress.Store(&address) // first, because Readiness reads it as soon as the time is set
	last := s.nonMemberAtMs.Swap(max(mono, 1))
	if last == 0 || mono-last > nonMemberMs {
		s.log.Warn("a node outside the cluster has written to the board; all nodes of a board must join each other (--join)", "node", address)
	}
}

// forwardPlacements forwards placements to the owner that the block's head names.
func (s *System) forwardPlacements(e region.ForwardPlacements) {
	if !s.router.ownership.Alive(e.Address) {
		s.metrics.undeliverable.WithLabelValues("region").Inc()
		return
	}
	id := s.router.regionOf(e.Message.Block)
	s.router.toRegionAt(e.Address, id, e.Message)
}
