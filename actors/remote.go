package actors

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
)

// Messages that arrive from other nodes.

// Deliver handles a message from another node. It never blocks and does not keep the bytes. It counts messages that it cannot decode, and
// logs one now and then.
func (s *System) Deliver(from string, envelope []byte) {
	message, err := decodeEnvelope(envelope)
	if err != nil {
		s.reportMalformed(from, err)
		return
	}
	s.metrics.envelopes.WithLabelValues("taken").Inc()
	if s.config.Role == RoleEdge && startsPartition(message) {
		return // the sender retries, and finds the owner
	}
	p := s.router
	switch m := message.(type) {
	case forUser:
		p.receiveForUser(m)
	case ApplyPlacements:
		s.receivePlacements(m)
	case PlacementsConfirmed:
		p.root.Send(p.shards[m.Shard], m)
	case ShardLeft:
		p.root.Send(p.shards[m.Shard], m)
	case publishedBatches:
		for _, batch := range m.Batches {
			p.toFeed(batch)
		}
	case BlockImages:
		p.toFeed(m)
	case PullBlock:
		if p.ownsBlock(m.Block) { // otherwise the feed retries at the real owner
			p.toBlock(m.Block, m)
		}
	case nodeStatus:
		s.receiveStatus(from, m)
	case tileRequest:
		reply := func(k TileKnown) { p.send(m.To.Node, "region", tileReply{To: m.To, Known: k}) }
		if p.ownsBlock(m.At.Block()) {
			p.toBlock(m.At.Block(), GetTile{At: m.At, Reply: reply})
		} else {
			reply(TileKnown{})
		}
	case jobRequest:
		s.receiveJobRequest(m)
	case tileReply:
		p.answerWaiter(m.To, func(w waiter) { w.tile(m.Known) })
	case jobsReply:
		p.answerWaiter(m.To, func(w waiter) { w.jobs(m) })
	case toSession:
		p.answerHere(m.to, m.message)
	}
}

// reportMalformed counts a message that cannot be decoded, and logs its sender at most once in FailureLogMs, because a node of another version
// sends many.
func (s *System) reportMalformed(from string, err error) {
	s.metrics.envelopes.WithLabelValues("malformed").Inc()
	now, logged := time.Now().UnixMilli(), s.peers.loggedMs.Load()
	if (now-logged >= FailureLogMs || now < logged) && s.peers.loggedMs.CompareAndSwap(logged, now) {
		s.log.Warn("a message of another node does not decode", "node", from, "error", err)
	}
}

// AwaitingSettingsMax is how many messages with placements can wait until this node has read newer settings. It drops and counts the rest,
// and their shards retry them.
const AwaitingSettingsMax = 1024

// awaitingSettings are placements that were accepted under newer settings than this node has read.
type awaitingSettings struct {
	mu   sync.Mutex // guards list
	list []ApplyPlacements
}

// receivePlacements passes placements from another node's shard to their region. If they were accepted under newer settings, it reads these
// first: they may have moved the block to another region.
func (s *System) receivePlacements(m ApplyPlacements) {
	p := s.router
	p.awaiting.mu.Lock()
	newer := m.SettingsVersion > p.rules.Load().Version()
	full := len(p.awaiting.list) >= AwaitingSettingsMax
	if newer && !full {
		p.awaiting.list = append(p.awaiting.list, m)
	}
	p.awaiting.mu.Unlock()
	switch {
	case !newer:
		p.placeHere(m)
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
func (s *System) receiveJobRequest(m jobRequest) {
	tell := func(jobs []board.Job, err error) {
		reply := jobsReply{To: m.To, Jobs: jobs}
		switch {
		case err == nil:
		case errors.Is(err, board.ErrRefused):
			reply.Failure = failureRefused
		case errors.Is(err, board.ErrUnknown):
			reply.Failure = failureUnknown
		default:
			reply.Failure = failureOther
		}
		if err != nil {
			reply.Text = err.Error()
		}
		s.router.send(m.To.Node, "shard", reply)
	}
	ops := s.router.shards[board.OpsShard]
	switch {
	case s.router.ownership.ShardOwner(board.OpsShard) != s.node.Address:
		tell(nil, errors.New("actors: the ops shard is moving: try again"))
	case m.List:
		s.router.root.Send(ops, GetJobs{Reply: func(jobs []board.Job) { tell(jobs, nil) }})
	default:
		s.router.root.Send(ops, StartJob{Job: m.Job, Reply: func(j board.Job, err error) { tell([]board.Job{j}, err) }})
	}
}

// err returns the error of the other node.
func (t *jobsReply) err() error {
	switch t.Failure {
	case failureNone:
		return nil
	case failureRefused:
		return remoteError(board.ErrRefused, t.Text)
	case failureUnknown:
		return remoteError(board.ErrUnknown, t.Text)
	case failureOther:
	}
	return errors.New(t.Text)
}

// remoteError rebuilds the error of another node from its text, which usually begins with the kind of error.
func remoteError(kind error, text string) error {
	return fmt.Errorf("%w: %s", kind, strings.TrimPrefix(text, kind.Error()+": "))
}

// needSettings starts reading newer settings.
func (s *System) needSettings(version uint64) {
	s.router.root.Send(s.router.settings, NewerSettingsExist{Version: version})
}

// peers holds the newest status of each other node.
type peers struct {
	mu       sync.Mutex // guards statuses
	statuses map[string]peerStatus
	loggedMs atomic.Int64 // when a malformed envelope was logged last, Unix milliseconds
}

type peerStatus struct {
	nodeStatus
	atMs int64 // monotonic
	// clocks are the newest readings of the peer's clock minus this node's monotonic clock. A delay makes a reading too small, so the largest
	// one is the best.
	clocks []int64
}

// readClock returns the readings with a new one. If it is far below the others, the peer's clock was set back, and the older readings are
// dropped.
func (t *peerStatus) readClock(reading int64) []int64 {
	clocks := t.clocks
	if len(clocks) > 0 && slices.Max(clocks)-reading > PeerStaleMs {
		clocks = nil
	}
	return append(slices.Clone(clocks[max(0, len(clocks)-ClockReadingsMax+1):]), reading)
}

// skewMs returns how far the peer's clock is ahead of this node's.
func (t *peerStatus) skewMs(wallMs, monoMs int64) int64 {
	return slices.Max(t.clocks) + monoMs - wallMs
}

// receiveStatus handles the status of another node. If that node knows newer settings or more placements of a block, this node fetches them.
func (s *System) receiveStatus(from string, m nodeStatus) {
	if m.SettingsVersion > s.router.rules.Load().Version() {
		s.needSettings(m.SettingsVersion)
	}
	if len(m.Blocks) > 0 {
		s.router.toFeed(blocksCounted{m.Blocks})
	}
	if !m.Whole {
		return
	}
	_, mono := s.guard.clock.Read()
	m.Blocks = nil
	s.peers.mu.Lock()
	if s.peers.statuses == nil {
		s.peers.statuses = map[string]peerStatus{}
	}
	before, known := s.peers.statuses[from]
	s.peers.statuses[from] = peerStatus{nodeStatus: m, atMs: mono, clocks: before.readClock(m.WallMs - mono)}
	s.peers.mu.Unlock()
	if !known {
		offer(s.statusDue, struct{}{}) // a new node waits for our clock before it serves
	}
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	for _, t := range m.Shards {
		if s.router.ownership.ShardOwner(t.Shard) == s.node.Address {
			continue // the status is older than this node's view
		}
		s.state.shards[t.Shard], s.state.older[t.Shard] = t.Version, t.OpenOlder
	}
}

// forgetPeers removes nodes that have left the cluster.
func (s *System) forgetPeers(alive map[string]bool) {
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	for address := range s.peers.statuses {
		if !alive[address] {
			delete(s.peers.statuses, address)
		}
	}
}

// eachPeerStatus calls visit with each status that is recent enough.
func (s *System) eachPeerStatus(visit func(address string, status *peerStatus)) {
	_, mono := s.guard.clock.Read()
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	for address, status := range s.peers.statuses {
		if mono-status.atMs <= PeerStaleMs {
			visit(address, &status)
		}
	}
}

// Join lets this node own its share of the board. In a cluster it first compares its clock with the other nodes, for at most JoinTimeoutMs.
// With a fast clock it would end cooldowns too early.
func (s *System) Join() {
	s.timers.Go(func() {
		offer(s.statusDue, struct{}{}) // the others answer with their status
		for waited := 0; waited < JoinTimeoutMs && !s.knowsPeerClocks(); waited += JoinPollMs {
			select {
			case <-s.ctx.Done():
				return
			case <-time.After(JoinPollMs * time.Millisecond):
			}
		}
		s.updateServing()
		s.joined.Store(true)
		s.announceServing()
	})
}

// knowsPeerClocks reports whether enough members have sent their status to tell whose clock is wrong. It is also true if the cluster is too small
// to tell.
func (s *System) knowsPeerClocks() bool {
	heard := 0
	s.eachPeerStatus(func(string, *peerStatus) { heard++ })
	return s.config.Role != RolePeer || heard > 1 || len(s.config.Network.Peers()) < 3
}

// announceServing announces whether this node may own shards and regions.
func (s *System) announceServing() {
	s.servingMu.Lock()
	defer s.servingMu.Unlock()
	switch {
	case s.draining.Load():
		s.config.Network.Serve(false)
	case s.joined.Load():
		s.config.Network.Serve(!s.clockOff.Load() && !s.storeOff.Load())
	}
}

// updateServing makes the node give up what it owns while its clock is wrong (more than MaxClockSkewMs from the median of the members), or while
// the other nodes reach the store and this one does not.
func (s *System) updateServing() {
	clockOff, storeOff := s.checkClock(), s.checkStore()
	if s.config.Role != RolePeer {
		return // edges cannot take over, so they must not outvote the owner
	}
	clockWas, storeWas := s.clockOff.Swap(clockOff), s.storeOff.Swap(storeOff)
	if clockWas == clockOff && storeWas == storeOff {
		return
	}
	s.log.Warn("this node starts or stops owning shards and regions", "may_own", !clockOff && !storeOff, "clock_off", clockOff, "clock_ahead_ms", s.aheadMs.Load(), "store_off", storeOff)
	s.announceServing()
}

// checkClock reports whether the node's clock is off.
func (s *System) checkClock() bool {
	skews := []int64{0}
	wall, mono := s.guard.clock.Read()
	s.eachPeerStatus(func(_ string, status *peerStatus) { skews = append(skews, status.skewMs(wall, mono)) })
	slices.SortFunc(skews, cmp.Compare[int64])
	median := skews[len(skews)/2]
	if len(skews)%2 == 0 {
		median = (median + skews[len(skews)/2-1]) / 2
	}
	s.aheadMs.Store(-median)
	_, trusted := s.guard.now()
	return !trusted && s.OthersServe() || len(skews) > 2 && (median > MaxClockSkewMs || median < -MaxClockSkewMs)
}

// checkStore reports whether the store has failed for this node for StoreOffMs, but works for another one. If it fails for all, giving up the
// share would not help.
func (s *System) checkStore() bool {
	s.state.mu.Lock()
	failing := s.state.health.Err != nil
	s.state.mu.Unlock()
	_, mono := s.guard.clock.Read()
	if !failing {
		s.failingMs.Store(0)
		return false
	}
	s.failingMs.CompareAndSwap(0, max(mono, 1))
	if mono-s.failingMs.Load() < StoreOffMs {
		return false
	}
	others := false
	s.eachPeerStatus(func(_ string, status *peerStatus) { others = others || status.Ready })
	return others
}

// isCutOff reports whether this node can reach too few of the other nodes.
func (s *System) isCutOff() bool {
	return s.config.Network != nil && slices.ContainsFunc(s.config.Network.Peers(), func(p Peer) bool { return p.Address == s.node.Address && p.Cut })
}

// sendStatusLoop sends this node's status to the others every NodeStatusMs, and at once to a new node.
func (s *System) sendStatusLoop() {
	ticker := time.NewTicker(NodeStatusMs * time.Millisecond)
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
	answer := make(chan []blockCount, 1)
	s.router.toFeed(countBlocks{func(c []blockCount) { offer(answer, c) }})
	var counts []blockCount
	select {
	case counts = <-answer:
	case <-time.After(NodeStatusMs * time.Millisecond):
	case <-s.ctx.Done():
		return
	}
	s.sendStatus(counts)
}

// sendStatus sends every other node this node's status, after all placements that it has committed. counts are those of this node's feed.
func (s *System) sendStatus(counts []blockCount) {
	wall, _ := s.guard.now()
	status := nodeStatus{
		SettingsVersion: s.router.rules.Load().Version(), WallMs: wall, Whole: true, Online: s.people.count(), Sessions: s.people.connections(),
		Regions: len(s.router.allRegions()), BlocksLoaded: int(max(0, s.blocks.Load())), Users: int(max(0, s.users.Load())),
		Ready: s.Readiness().Ready, Blocks: s.ownedCounts(counts),
	}
	s.state.mu.Lock()
	for i, version := range s.state.shards {
		if s.router.ownership.ShardOwner(i) == s.node.Address {
			status.Shards = append(status.Shards, shardStatus{Shard: i, Version: version, OpenOlder: s.state.older[i]})
		}
	}
	s.state.mu.Unlock()
	s.router.flushDeltas()
	s.router.toPeers(status)
	s.updateServing()
}

// ownedCounts reduces counts to blocks that this node owns. If there are many, it takes a part of them each time, in turn.
func (s *System) ownedCounts(counts []blockCount) []blockCount {
	counts = slices.DeleteFunc(counts, func(c blockCount) bool { return !s.router.ownsBlock(c.Block) })
	if len(counts) <= NodeStatusBlocksMax {
		return counts
	}
	from := int(s.nextCount.Add(NodeStatusBlocksMax)) % len(counts)
	return slices.Concat(counts[from:], counts[:from])[:NodeStatusBlocksMax]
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
	_, mono := s.guard.clock.Read()
	last := s.nonMemberMs.Swap(max(mono, 1))
	s.nonMemberAddress.Store(&address)
	if last == 0 || mono-last > NonMemberMs {
		s.log.Warn("a node that this one does not see as a member has written to the board; nodes of one board have to join each other (--join)", "node", address)
	}
}

// forwardPlacements forwards placements to the owner that the block's head names.
func (s *System) forwardPlacements(e ForwardPlacements) {
	if !s.router.ownership.Alive(e.Address) {
		s.metrics.undeliverable.WithLabelValues("region").Inc()
		return
	}
	id := e.Message.Block.Region(s.router.rules.Load().Settings().RegionSize)
	s.router.toRegionAt(e.Address, id, e.Message)
}

// deltas are committed placements that wait for the next message to the other nodes.
type deltas struct {
	mu      sync.Mutex // guards the fields below
	batches []PlacementsPublished
	counts  []blockCount
	tiles   int
}

// publish sends committed placements to the feed of every node. The other nodes come first, so that no status of this node mentions
// placements that they were not sent.
func (r *router) publish(m PlacementsPublished) {
	if r.network != nil {
		r.deltas.mu.Lock()
		if r.deltas.tiles+len(m.Tiles) <= DeltaTilesMax {
			r.deltas.batches = append(r.deltas.batches, m)
			r.deltas.tiles += len(m.Tiles)
		} else {
			r.metrics.envelopes.WithLabelValues("deltas_full").Inc()
		}
		r.deltas.mu.Unlock()
	}
	r.toFeed(m)
}

// publishImages sends the chunks of a block to the feed that asked, or to this node's. The other nodes learn from the next status how many
// placements there are, and fetch what they lack.
func (r *router) publishImages(e PublishImages) {
	if e.To != "" && e.To != r.node.Address {
		r.send(e.To, "feed", e.Message)
		return
	}
	if r.network != nil {
		count := blockCount{Block: e.Message.Block}
		for _, c := range e.Message.Chunks {
			count.Placements += c.Sequence
		}
		r.deltas.mu.Lock()
		if len(r.deltas.counts) < NodeStatusBlocksMax {
			r.deltas.counts = append(r.deltas.counts, count)
		}
		r.deltas.mu.Unlock()
	}
	r.toFeed(e.Message)
}

// flushDeltas sends the waiting placements, in one message to each node.
func (r *router) flushDeltas() {
	r.deltas.mu.Lock()
	batches, counts := r.deltas.batches, r.deltas.counts
	r.deltas.batches, r.deltas.counts, r.deltas.tiles = nil, nil, 0
	r.deltas.mu.Unlock()
	if len(batches) > 0 {
		r.toPeers(publishedBatches{batches})
	}
	if len(counts) > 0 {
		r.toPeers(nodeStatus{SettingsVersion: r.rules.Load().Version(), Blocks: counts})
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
			b = encodeEnvelope(message)
		}
		if !r.network.Send(peer.Address, b) {
			r.metrics.undeliverable.WithLabelValues("feed").Inc()
		}
	}
}
