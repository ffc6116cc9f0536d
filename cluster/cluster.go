package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
	"github.com/hashicorp/memberlist"
)

// Cluster is this node's membership in the cluster. Start creates it.
type Cluster struct {
	config       Config
	address      string
	metrics      *metrics
	system       *actor.ActorSystem // used only by protoactor's remote package
	remote       *remote.Remote
	packetWriter *packetWriter
	list         *memberlist.Memberlist
	keyring      *memberlist.Keyring

	state          atomic.Uint32 // the State that SetState has set
	isolated       atomic.Bool   // this node reaches too few members to own anything
	lockedOut      atomic.Bool   // see LockedOut
	lag            atomic.Int64  // how late this process's timers fire on average, in nanoseconds
	view           atomic.Pointer[View]
	membersChanged chan struct{}              // capacity 1: triggers updateView
	dropLogs       map[string]*rateLimitedLog // by reason; never changed
	refusalLogs    map[string]*rateLimitedLog // by stage; never changed
	joinLog        rateLimitedLog             // for failed joins
	refusals       refusals
	ctx            context.Context
	stop           context.CancelFunc
	running        sync.WaitGroup

	viewMu sync.Mutex // held during updateView

	gossip string // address of this node's gossip listener

	linksMu sync.Mutex // guards links
	links   *links
	routes  atomic.Pointer[map[string]string] // next hop for each member, by address

	callsMu  sync.Mutex // guards the fields below
	handlers map[string]Handler
	client   *Client // for the member that Call has called last

	mu             sync.Mutex               // guards the fields below
	others         map[string]Member        // copies of memberlist's members, by name
	declaredDead   map[string]time.Time     // for each member that gossip has declared dead, its deadline to refute that
	knownAddresses map[string]addressRecord // gossip addresses of members and of former ones
	probing        map[string]bool          // members that probeMember is checking
}

// Start opens the listeners and joins the other nodes. This node owns nothing yet (Joining). If no other node answers or
// admits it, Start succeeds and the node keeps trying, because the other nodes may be the wrong ones. Only a sole owner
// and its edges fail if they are refused.
func Start(ctx context.Context, config Config) (*Cluster, error) {
	if err := config.Validate(); err != nil {
		return nil, fmt.Errorf("cluster: %w", err)
	}
	c := &Cluster{
		config: config, metrics: newMetrics(config.Metrics), membersChanged: make(chan struct{}, 1),
		knownAddresses: map[string]addressRecord{}, others: map[string]Member{}, probing: map[string]bool{}, handlers: map[string]Handler{},
		declaredDead: map[string]time.Time{},
	}
	maps.Copy(c.handlers, config.Calls)
	c.dropLogs, c.refusalLogs = rateLimitedLogs(dropReasons), rateLimitedLogs(refusalStages)
	c.joinLog.every = joinLogEvery
	c.ctx, c.stop = context.WithCancel(context.Background())
	c.view.Store(&View{})
	c.routes.Store(&map[string]string{})
	c.packetWriter = newPacketWriter(c)
	if err := c.startRemote(); err != nil {
		c.stop()
		return nil, err
	}
	if err := c.startGossip(); err != nil {
		c.close()
		return nil, err
	}
	err := c.joinMissing(ctx)
	if errors.Is(err, ErrOlderRelease) || c.soleOwner() != "" && (isIncompatible(err) || c.isLockedOut(err)) {
		c.close()
		return nil, err
	}
	c.lockedOut.Store(c.isLockedOut(err))
	c.updateView()
	c.running.Go(c.updateViewLoop)
	c.running.Go(c.rejoinLoop)
	c.running.Go(c.detectPauses)
	c.running.Go(c.sendHeartbeats)
	return c, nil
}

// Address returns the address at which other nodes reach this one. It is also the node's name.
func (c *Cluster) Address() string { return c.address }

// GossipAddress returns the host:port that other nodes can join.
func (c *Cluster) GossipAddress() string { return c.gossip }

// View returns the newest view.
func (c *Cluster) View() *View { return c.view.Load() }

// Send queues a payload for a node and reports whether it will be sent. It can still get lost. Send never blocks and does not keep the
// payload.
func (c *Cluster) Send(to string, payload []byte) bool { return c.packetWriter.send(to, payload) }

// Reaches reports whether messages get through to a member and back.
func (c *Cluster) Reaches(member string) bool { return c.route(member) != "" }

// SetState announces this node's state to the others. It returns when the announcement is on its way, or at ctx's deadline.
func (c *Cluster) SetState(ctx context.Context, s State) {
	if State(c.state.Swap(uint32(s))) == s {
		return
	}
	c.announceState(ctx)
}

// ownState returns the state that this node announces.
func (c *Cluster) ownState() State {
	s := State(c.state.Load())
	switch {
	case s != Draining && c.config.EdgeOf != "":
		return Edge
	case s != Draining && c.isolated.Load():
		return Isolated
	}
	return s
}

// announceState updates the state in this node's view and announces it to the others.
func (c *Cluster) announceState(ctx context.Context) {
	c.updateView()
	timeout := leaveTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, max(time.Millisecond, time.Until(deadline)))
	}
	if err := c.list.UpdateNode(timeout); err != nil {
		c.config.Logger.Warn("announcing this node's state timed out", "state", c.ownState().String(), "error", err)
	}
}

// Leave announces that this node leaves, and stops. The caller must have handed over its keys first.
func (c *Cluster) Leave() {
	c.SetState(context.Background(), Draining) // it may still be joining
	if err := c.list.Leave(leaveTimeout); err != nil {
		c.config.Logger.Warn("announcing the leave failed: other nodes may treat this one as failed", "error", err)
	}
	c.close()
}

// close stops without an announcement.
func (c *Cluster) close() {
	c.mu.Lock() // from here on, no members are probed
	c.stop()
	c.mu.Unlock()
	c.packetWriter.close()
	c.closeClient()
	if c.list != nil {
		if err := c.list.Shutdown(); err != nil {
			c.config.Logger.Warn("stopping gossip failed", "error", err)
		}
	}
	c.running.Wait()
	if c.remote != nil {
		for _, m := range c.View().Members { // closes our ends of the connections
			c.system.EventStream.Publish(&remote.EndpointTerminatedEvent{Address: m.Address})
		}
		c.remote.Shutdown(false)
		c.system.Shutdown()
	}
}

// updateViewLoop updates the view after every event, and every viewEvery.
func (c *Cluster) updateViewLoop() {
	ticker := time.NewTicker(viewEvery)
	defer ticker.Stop()
	for {
		select {
		case <-c.ctx.Done():
			return
		case <-c.membersChanged:
		case <-ticker.C:
		}
		c.updateView()
	}
}

// updateView builds a new view if anything has changed, and passes it to Config.Changed.
func (c *Cluster) updateView() {
	c.viewMu.Lock()
	defer c.viewMu.Unlock()
	own := c.ownMeta()
	members := []Member{{Address: c.address, Gossip: c.gossip, Incarnation: own.Incarnation, State: own.State, Version: own.Version, Format: own.Format}}
	c.mu.Lock()
	c.removeDead()
	for _, m := range c.others {
		if !m.gone {
			members = append(members, m)
		}
	}
	c.mu.Unlock()
	old := c.View()
	v := NewView(old.Number+1, members)
	if slices.Equal(v.Members, old.Members) {
		return
	}
	c.view.Store(v)
	c.linksMu.Lock()
	c.links.setMembers(time.Now(), v)
	c.linksMu.Unlock()
	c.reroute()
	c.packetWriter.viewChanged(v)
	c.reportView(old, v)
	if c.config.Changed != nil {
		c.config.Changed(v)
	}
}

// reportView logs a new view and updates its metrics.
func (c *Cluster) reportView(old, v *View) {
	for _, before := range old.Members {
		now := v.Member(before.Address)
		if before.State != Draining && (now == nil || now.Incarnation != before.Incarnation) {
			c.metrics.lost.Inc()
		}
	}
	c.metrics.views.Inc()
	counts := map[State]int{}
	for i := range v.Members {
		counts[v.Members[i].State]++
	}
	for _, state := range States {
		c.metrics.members.WithLabelValues(state.String()).Set(float64(counts[state]))
	}
	c.config.Logger.Info("members changed", "view", v.Number,
		"serving", counts[Serving], "joining", counts[Joining], "draining", counts[Draining], Isolated.String(), counts[Isolated], "edges", counts[Edge])
}

func (c *Cluster) ownMeta() meta {
	return meta{
		Board: c.config.Board, Protocol: c.config.Protocol, Incarnation: c.config.Incarnation, State: c.ownState(), SoleOwner: c.soleOwner(),
		Version: c.config.Version[:min(len(c.config.Version), versionBytesMax)], Format: c.config.Format,
	}
}

// soleOwner returns the address of the only node that can own keys, or "" if every member can.
func (c *Cluster) soleOwner() string {
	if c.config.SoleOwner {
		return c.address
	}
	return c.config.EdgeOf
}
