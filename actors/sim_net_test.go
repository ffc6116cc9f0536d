package actors

import (
	"slices"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/cluster"
)

// The network between the nodes. The product's own code does the routing: router, Member.Deliver, clusterOwnership, and the views and packets
// of package cluster. The simulation loses, delays and duplicates packets, and gives nodes wrong views.

// simBoard is the board name in all packets.
const simBoard = "sim"

// simForwardsMax is how often a message may travel between nodes: to its owner, and once more if that was the wrong node.
const simForwardsMax = 2

// simPacket is a packet in flight.
type simPacket struct {
	from      cluster.Identity
	to        cluster.Member // as its sender knows it
	addressee uint64         // the incarnation that the sender addressed
	envelope  []byte
	hops      int // deliveries of this message between nodes, this one included
}

// Owner implements Network.
func (n *simNode) Owner(key string) string { return n.view.Owner(key) }

// Members implements Network.
func (n *simNode) Members() []MemberInfo {
	peers := make([]MemberInfo, 0, len(n.view.Members))
	for i := range n.view.Members {
		m := &n.view.Members[i]
		peers = append(peers, MemberInfo{Address: m.Address, Incarnation: m.Incarnation, Serving: m.State == cluster.Serving})
	}
	return peers
}

// Send implements Network.
func (n *simNode) Send(to string, data []byte) bool {
	hops := 1
	if n.w.running != nil || n.w.hops > 0 { // otherwise it is neither an answer nor forwarded
		message, err := envelope.Decode(data)
		if err != nil {
			panic(err)
		}
		switch m := message.(type) {
		case user.Addressed, region.ApplyPlacements:
			hops += n.w.hops
		case envelope.ToSession:
			n.w.check.sent(m.Message)
		}
	}
	m := n.view.Member(to)
	if m == nil || to == n.node.Address {
		return false
	}
	p := &simPacket{from: n.identity(), to: *m, addressee: m.Incarnation, envelope: data, hops: hops}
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
	n.setView(n.view.Members)
	n.w.gossip(n)
}

// Refused implements Network.
func (*simNode) Refused() []RefusedNode { return nil }

func (*simNode) LockedOut() bool { return false }

func (n *simNode) identity() cluster.Identity {
	return cluster.Identity{Board: simBoard, Protocol: envelope.Version, Address: n.node.Address, Incarnation: n.node.Incarnation}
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
		w.after(n.pausedUntilMs-w.nowMs, "packet", func() { w.arrive(from, p) })
		return
	}
	own := n.identity()
	reason, _ := own.Unpack(p.from.Pack(&p.to, p.envelope), n.view, func(from string, data []byte) {
		w.check.arrived(p, n)
		w.hops, n.arriving = p.hops, true
		n.sys.Member.Deliver(from, data)
		w.hops, n.arriving = 0, false
	})
	if reason != "" {
		w.log("%s drops a packet of %s: %s", n.node.Address, p.from.Address, reason)
	}
}

// relayed is a message in a mailbox that came from another node, and may have to go on to a third.
type relayed struct {
	message any
	hops    int
}

// withHops adds the hop count to a message that may be forwarded.
func (w *world) withHops(m any) any {
	switch m.(type) {
	case user.Addressed, region.ApplyPlacements:
		if w.hops > 0 {
			return relayed{m, w.hops}
		}
	}
	return m
}

// later lets a timer of a node's process fire, unless the process has ended by then.
func (n *simNode) later(ms int64, what string, do func()) {
	var fire func()
	fire = func() {
		switch {
		case !n.up:
		case n.isPaused():
			n.w.after(n.pausedUntilMs-n.w.nowMs, what, fire)
		default:
			do()
		}
	}
	n.w.after(ms, what, fire)
}

// setView gives a node a view, which it handles as the product does.
func (n *simNode) setView(members []cluster.Member) {
	if !n.up || n.w.scenario.nodes == 1 {
		return
	}
	members = slices.DeleteFunc(slices.Clone(members), func(m cluster.Member) bool { return m.Address == n.node.Address })
	v := cluster.NewView(n.view.Number+1, append(members, n.member())) // a node always knows its own state
	if slices.Equal(v.Members, n.view.Members) {
		return
	}
	n.view = v
	n.w.log("%s sees %+v", n.node.Address, v.Members)
	n.sys.Member.ViewChanged()
}

// setTrueView gives a node the true view.
func (n *simNode) setTrueView() {
	if n.isCut() {
		n.setView(nil)
		return
	}
	var members []cluster.Member
	for _, o := range n.w.nodes {
		if o.up && !o.isCut() {
			members = append(members, o.member())
		}
	}
	n.setView(members)
}

// gossip tells most other nodes about a node's change after a delay. Some miss it until the next change.
func (w *world) gossip(about *simNode) {
	for _, n := range w.nodes {
		if n != about && (w.quiet || w.chance(0.7)) {
			n.later(w.between(0, 3000), "gossip", n.setTrueView)
		}
	}
}

// giveWrongView gives a node a wrong view, in which a member is missing or outdated.
func (w *world) giveWrongView(n *simNode) {
	members := slices.Clone(n.view.Members)
	switch i := w.rand.IntN(len(members)); w.rand.IntN(6) {
	case 0, 1:
		n.setTrueView()
		return
	case 2:
		members = slices.Delete(members, i, i+1)
	case 3:
		members[i].State = []cluster.State{cluster.Joining, cluster.Serving, cluster.Draining}[w.rand.IntN(3)]
	case 4:
		members = nil
	case 5: // a former member, perhaps with an old incarnation
		if len(w.formerMembers) > 0 {
			old := w.formerMembers[w.rand.IntN(len(w.formerMembers))]
			members = append(slices.DeleteFunc(members, func(m cluster.Member) bool { return m.Address == old.Address }), old)
		}
	}
	n.setView(members)
}

// cut isolates a node for a while. Each node notices after its own delay.
func (w *world) cut(n *simNode) {
	n.cutUntilMs = w.nowMs + w.between(100, 6000)
	w.log("%s is cut off", n.node.Address)
	n.later(w.between(0, 2000), "is alone", n.setTrueView)
	w.gossip(n)
	w.after(n.cutUntilMs-w.nowMs, "cut ends", func() {
		n.later(w.between(0, 500), "is back", n.setTrueView)
		w.gossip(n)
	})
}

func (n *simNode) isCut() bool { return n.w.nowMs < n.cutUntilMs }

// isPaused reports whether the node's process is paused.
func (n *simNode) isPaused() bool { return n.w.nowMs < n.pausedUntilMs }
