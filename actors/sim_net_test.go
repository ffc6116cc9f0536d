package actors

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/wire"
)

// The network between the nodes. The product's own code does the routing: router, System.Deliver, clusterOwnership, and the views and packets
// of package cluster. The simulation loses, delays and duplicates packets, and gives nodes wrong views.

// simBoard is the board name in all packets.
const simBoard = "sim"

// simForwardsMax is how often a message may travel between nodes: to its owner, and once more if that was the wrong node.
const simForwardsMax = 2

// simPacket is a packet under way.
type simPacket struct {
	from     cluster.Identity
	to       cluster.Member // as its sender knows it
	meant    uint64         // the run that it is for
	envelope []byte
	hops     int // deliveries of this message between nodes, this one included
}

// Owner implements Network.
func (n *simNode) Owner(key string) string { return n.view.Owner(key) }

// Peers implements Network.
func (n *simNode) Peers() []Peer {
	peers := make([]Peer, 0, len(n.view.Members))
	for i := range n.view.Members {
		m := &n.view.Members[i]
		peers = append(peers, Peer{Address: m.Address, Incarnation: m.Incarnation, Serving: m.State == cluster.Serving})
	}
	return peers
}

// Send implements Network.
func (n *simNode) Send(to string, envelope []byte) bool {
	m := n.view.Member(to)
	if m == nil || to == n.node.Address {
		return false
	}
	p := &simPacket{from: n.identity(), to: *m, meant: m.Incarnation, envelope: envelope, hops: 1}
	switch envelopeKind(envelope[1]) {
	case kindPlace, kindRegister, kindForget, kindBan, kindPlacements:
		p.hops += n.w.hops
	default: // is never forwarded
	}
	n.w.send("packet", func() { n.w.arrive(n, p) })
	return true
}

// Serve implements Network. The node's own view changes at once, those of the others later or never.
func (n *simNode) Serve(on bool) {
	if n.serving == on {
		return
	}
	n.serving = on
	n.w.log("%s serves: %v", n.node.Address, on)
	n.see(n.view.Members)
	n.w.gossip(n)
}

func (n *simNode) identity() cluster.Identity {
	return cluster.Identity{Board: simBoard, Protocol: EnvelopeVersion, Address: n.node.Address, Incarnation: n.node.Incarnation}
}

// member returns the node as the others would know it if gossip took no time.
func (n *simNode) member() cluster.Member {
	m := cluster.Member{Address: n.node.Address, Incarnation: n.node.Incarnation, State: cluster.Draining}
	if n.serving {
		m.State = cluster.Serving
	}
	return m
}

// arrive delivers a packet to the process that now runs at its address. A paused process gets it when it resumes.
func (w *world) arrive(from *simNode, p *simPacket) {
	n := w.byAddress(p.to.Address)
	switch {
	case n == nil || !n.up || n.isCut() || from.isCut():
		return
	case n.isPaused():
		w.after(n.standsToMs-w.nowMs, "packet", func() { w.arrive(from, p) })
		return
	}
	if w.mutant.packet != nil {
		w.mutant.packet(p, n)
	}
	own := n.identity()
	reason, _ := own.Unpack(p.from.Pack(&p.to, p.envelope), n.view, func(from string, envelope []byte) {
		w.check.arrived(p, n)
		w.hops, n.arriving = p.hops, true
		n.sys.Deliver(from, envelope)
		w.hops, n.arriving = 0, false
	})
	if reason != "" {
		w.log("%s drops a packet of %s: %s", n.node.Address, p.from.Address, reason)
	}
}

// simBoxes are the mailboxes of a node, as its router sees them.
type simBoxes struct{ n *simNode }

type simMail struct {
	to      *actor.PID
	message any
}

// Send implements mailboxes. Messages that can cross nodes are also lost and delayed within a node, as when an actor loses its mailbox.
func (b simBoxes) Send(to *actor.PID, message any) {
	n := b.n
	if n.sorting {
		n.sorted = append(n.sorted, simMail{to, message})
		return
	}
	put := n.boxes[to]
	switch message.(type) {
	case forUser, ApplyPlacements, PlacementsConfirmed, PlacementsPublished, BlockImages, PullBlock, Answered, StatusChanged:
		if !n.arriving && put != nil {
			n.w.send("message", func() { put(message) })
			return
		}
	}
	if put != nil {
		put(message)
	}
}

// inOrder runs code that iterates over a map of regions, and delivers its messages in an order that depends only on the seed.
func (n *simNode) inOrder(do func()) {
	n.sorting = true
	do()
	n.sorting = false
	mail := n.sorted
	n.sorted = nil
	slices.SortStableFunc(mail, func(a, b simMail) int { return strings.Compare(a.to.Id, b.to.Id) })
	for _, m := range mail {
		simBoxes{n}.Send(m.to, m.message)
	}
}

// mailbox gives an actor of the node an address.
func (n *simNode) mailbox(name string, put func(any)) *actor.PID {
	pid := actor.NewPID(n.node.Address, name)
	n.boxes[pid] = put
	return pid
}

// hopped is a message in a mailbox that came from another node, and may have to go on to a third.
type hopped struct {
	message any
	hops    int
}

// withHops marks what may be forwarded.
func (w *world) withHops(m any) any {
	switch m.(type) {
	case forUser, ApplyPlacements:
		if w.hops > 0 {
			return hopped{m, w.hops}
		}
	}
	return m
}

// later lets a timer of a node's process fire, unless the process has ended by then.
func (n *simNode) later(ms int64, what string, do func()) {
	instance := n.instance
	var fire func()
	fire = func() {
		switch {
		case n.instance != instance || !n.up:
		case n.isPaused():
			n.w.after(n.standsToMs-n.w.nowMs, what, fire)
		default:
			do()
		}
	}
	n.w.after(ms, what, fire)
}

// newRouter returns the node's own router.
func (n *simNode) newRouter(rules *Rules) *router {
	p := &router{
		root: simBoxes{n}, node: n.node, metrics: simMetrics, regions: map[board.RegionID]*actor.PID{}, ownership: Alone{n.node.Address},
		later: func(d time.Duration, do func()) { n.later(d.Milliseconds(), "timer", do) },
	}
	if n.w.odds.nodes > 1 {
		p.network, p.ownership = n, newClusterOwnership(n)
	}
	p.rules.Store(rules)
	for i := range board.Shards {
		put := func(any) {} // nobody is in this shard
		if slices.Contains(n.w.shards, i) {
			put = func(m any) { n.shard(i).box.put(m) }
		}
		p.shards = append(p.shards, n.mailbox(fmt.Sprintf("shard-%03d", i), put))
	}
	p.feed = n.mailbox("feed", func(m any) { n.toFeed(m) })
	p.settings = n.mailbox("settings", func(m any) { n.settingsWriter.box.put(m) })
	p.subscribers = []*actor.PID{n.mailbox("subscriber", func(m any) {
		if r, ok := m.(RegisterAgain); !ok || slices.Contains(n.w.shards, r.Shard) {
			n.sub.box.put(m)
		}
	})}
	p.waiterID = func() wire.SessionID { return n.session() | waiterBit }
	p.spawnRegion = n.newRegion
	return p
}

// see gives a node a view, which it handles as the product does.
func (n *simNode) see(members []cluster.Member) {
	if !n.up || n.w.odds.nodes == 1 {
		return
	}
	members = slices.DeleteFunc(slices.Clone(members), func(m cluster.Member) bool { return m.Address == n.node.Address })
	v := cluster.NewView(n.view.Number+1, append(members, n.member())) // a node always knows its own state
	if slices.Equal(v.Members, n.view.Members) {
		return
	}
	n.view = v
	n.w.log("%s sees %+v", n.node.Address, v.Members)
	n.follow()
}

// follow lets the actors follow the view.
func (n *simNode) follow() {
	gone := false
	if ownership, ok := n.sys.router.ownership.(*clusterOwnership); ok {
		n.inOrder(func() { gone = n.sys.applyView(ownership) })
	}
	if gone {
		n.sys.loadOwnedBlocks(n.w.core.Blocks())
		return
	}
	n.takeOver()
}

func (n *simNode) takeOver() {
	n.later(AcquireMs, "take over", func() { n.sys.loadOwnedBlocks(n.w.core.Blocks()) })
}

// seeAll gives a node the true view.
func (n *simNode) seeAll() {
	if n.isCut() {
		n.see(nil)
		return
	}
	var members []cluster.Member
	for _, o := range n.w.nodes {
		if o.up && !o.isCut() {
			members = append(members, o.member())
		}
	}
	n.see(members)
}

// gossip tells most other nodes about a node's change after a delay. Some miss it until the next change.
func (w *world) gossip(about *simNode) {
	for _, n := range w.nodes {
		if n != about && (w.quiet || w.chance(0.7)) {
			n.later(w.between(0, 3000), "gossip", n.seeAll)
		}
	}
}

// mislead gives a node a wrong view, in which a member is missing or outdated.
func (w *world) mislead(n *simNode) {
	members := slices.Clone(n.view.Members)
	switch i := w.rand.IntN(len(members)); w.rand.IntN(6) {
	case 0, 1:
		n.seeAll()
		return
	case 2:
		members = slices.Delete(members, i, i+1)
	case 3:
		members[i].State = []cluster.State{cluster.Joining, cluster.Serving, cluster.Draining}[w.rand.IntN(3)]
	case 4:
		members = nil
	case 5: // a former member, perhaps with an old incarnation
		if len(w.past) > 0 {
			old := w.past[w.rand.IntN(len(w.past))]
			members = append(slices.DeleteFunc(members, func(m cluster.Member) bool { return m.Address == old.Address }), old)
		}
	}
	n.see(members)
}

// cut isolates a node for a while. Each node notices after its own delay.
func (w *world) cut(n *simNode) {
	n.cutToMs = w.nowMs + w.between(100, 6000)
	w.log("%s is cut off", n.node.Address)
	n.later(w.between(0, 2000), "is alone", n.seeAll)
	w.gossip(n)
	w.after(n.cutToMs-w.nowMs, "cut ends", func() {
		n.later(w.between(0, 500), "is back", n.seeAll)
		w.gossip(n)
	})
}

func (n *simNode) isCut() bool { return n.w.nowMs < n.cutToMs }

// isPaused reports whether the node's process is paused.
func (n *simNode) isPaused() bool { return n.w.nowMs < n.standsToMs }
