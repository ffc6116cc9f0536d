package cluster

import (
	"slices"
	"time"
)

// sendHeartbeats sends heartbeats to every member over the message connections, and evaluates those that arrive.
func (c *Cluster) sendHeartbeats() {
	badRounds := 0 // for how many rounds in a row this node has reached too few members
	for c.sleep(heartbeatEvery) {
		v := c.View()
		c.linksMu.Lock()
		now := time.Now()
		faults := c.links.faults(now)
		if c.soleOwner() == "" && c.links.isolated(now, v) {
			badRounds++
		} else {
			badRounds = 0
		}
		c.linksMu.Unlock()
		roundsMax := isolationRounds
		if c.isStarved() && !c.isolated.Load() {
			roundsMax = starvedIsolationRounds
		}
		isolated := badRounds > roundsMax
		c.reroute()
		heartbeat := appendFaults(nil, faults)
		for i := range v.Members {
			if p := c.packetWriter.peer(v.Members[i].Address); p != nil {
				p.sendHeartbeat(heartbeat)
			}
		}
		if c.isolated.Swap(isolated) != isolated {
			text := "this node reaches enough others again"
			if isolated {
				text = "this node reaches too few others, so it gives up its shards and regions"
			}
			c.config.Logger.Warn(text, "faulty_links", len(faults))
			c.announceState(c.ctx)
		}
	}
}

// sendHeartbeat sends a heartbeat directly to the peer, unless many bytes are already waiting.
func (p *peer) sendHeartbeat(heartbeat []byte) {
	if p.queuedBytes() <= heartbeatBacklogMax {
		p.send(p.packet(packetHeartbeat, heartbeat))
	}
}

// reroute updates the route to each member.
func (c *Cluster) reroute() {
	c.linksMu.Lock()
	defer c.linksMu.Unlock()
	now, routes := time.Now(), map[string]string{}
	for _, m := range c.links.members {
		routes[m] = c.links.route(now, m)
	}
	c.routes.Store(&routes)
}

// route returns the next hop towards a member, or "" if there is none.
func (c *Cluster) route(member string) string { return (*c.routes.Load())[member] }

// relay sends a packet from another node directly to its receiver.
func (c *Cluster) relay(b []byte) error {
	to, inner, ok := cutBytes(b, addressBytesMax)
	if !ok {
		return errMalformedPacket
	}
	p := c.packetWriter.peer(string(to))
	if p == nil || c.route(string(to)) != string(to) || !p.hasRoom(len(inner)) {
		c.metrics.dropped.WithLabelValues(dropUnreachable).Inc()
		return nil
	}
	c.metrics.relayed.Inc()
	p.send(slices.Clone(inner))
	return nil
}
