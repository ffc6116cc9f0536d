// Package democluster runs the cluster of placed demo --nodes on one machine. Each node is a child process, so a kill
// and a freeze are real. The demo's own process stands in for the load balancer, and by default for Cassandra.
//
//	cluster.go    adds, kills and freezes nodes
//	process.go    starts one child process
//	link.go       the calls that a child makes to the demo, over its standard input and output
//	store.go      the temporary store, as a child sees it
//	balancer.go   one address for all nodes
//	operators.go  the operators' address, with the route of the page's buttons
//
// Begin reading at Cluster.Add.
package democluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/store"
)

const (
	// NodesMax is how many nodes may run at once. A further one is refused.
	NodesMax = 9
	// endedListedMax is how many ended nodes stay in the list. The one that ended first is dropped.
	endedListedMax = 3
)

// Config describes the nodes of a Cluster.
type Config struct {
	Command []string // starts a child process, which must call ConnectToDemo
	Env     []string // further variables of the children, as NAME=VALUE
	Dir     string   // gets a folder for each node

	Store     store.Store           // the store that the nodes share, unless Cassandra is set
	Cassandra *cassandraflags.Flags // if set, the nodes connect to Cassandra themselves

	Tell func(news string) // shows the user why a node has failed
}

// State is what the demo knows about a node's process. The other nodes have to find that out by themselves.
type State string

// The states of a node.
const (
	Starting State = "starting"
	Running  State = "running"
	Frozen   State = "frozen"
	Killed   State = "killed"
	Stopped  State = "stopped" // it was drained, or has failed
)

// Node describes a node.
type Node struct {
	Number  int    `json:"number"`  // from 1; never used twice
	Address string `json:"address"` // as in board.NodeReport; "" while the node starts
	State   State  `json:"state"`
}

// member is a node with its process. Cluster.mu guards its fields.
type member struct {
	Node
	gossip  string
	process *process // nil while the node starts
	kill    context.CancelFunc
}

// Cluster is a set of nodes behind a balancer. It is safe for concurrent use.
type Cluster struct {
	config   Config
	store    *storeService
	balancer *balancer
	running  sync.WaitGroup // has a goroutine for each process
	starting sync.Mutex     // held while a node starts, so that the next one can join it

	mu      sync.Mutex // guards the fields below
	members []*member  // by number
	ended   []*member  // those members whose process has ended, in that order
	added   int
	closed  bool
}

// New returns a cluster without nodes. Call Close at the end.
func New(config Config) *Cluster {
	return &Cluster{config: config, store: newStoreService(config.Store), balancer: newBalancer()}
}

// Add starts a node in the background. The channel yields true when the node listens, or false if its start fails.
func (c *Cluster) Add() (started <-chan bool, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, errors.New("the demo is stopping")
	}
	if c.countLive() >= NodesMax {
		return nil, fmt.Errorf("the demo runs at most %d nodes: kill one first", NodesMax)
	}
	c.added++
	ctx, kill := context.WithCancel(context.Background())
	m := &member{Node: Node{Number: c.added, State: Starting}, kill: kill}
	c.members = append(c.members, m)
	result := make(chan bool, 1)
	c.running.Go(func() { c.run(ctx, m, result) })
	return result, nil
}

// run starts a node, and keeps it behind the balancer until its process ends. The end of ctx kills the process.
func (c *Cluster) run(ctx context.Context, m *member, started chan<- bool) {
	defer m.kill()
	defer close(started)
	p, err := c.start(ctx, m)
	if err == nil {
		remove := c.balancer.add(p.addresses)
		started <- true
		err = p.wait()
		remove()
	}
	if err != nil && ctx.Err() == nil {
		c.config.Tell(fmt.Sprintf("Node %d has failed: %v", m.Number, err))
	}
	c.recordEnd(m)
}

// start starts a node's process, and waits until it listens.
func (c *Cluster) start(ctx context.Context, m *member) (*process, error) {
	c.starting.Lock()
	defer c.starting.Unlock()
	setup := Setup{
		Dir:       filepath.Join(c.config.Dir, fmt.Sprint("node-", m.Number)),
		Join:      c.gossipAddresses(),
		Cassandra: c.config.Cassandra,
	}
	p, err := startProcess(ctx, &c.config, setup, c.store)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	m.process, m.Address, m.gossip = p, p.addresses.Remote, p.addresses.Gossip
	if m.State == Starting {
		m.State = Running
	}
	return p, nil
}

// gossipAddresses returns what a new node should join. That includes frozen nodes, because they may resume.
func (c *Cluster) gossipAddresses() (addresses []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.members {
		if m.State == Running || m.State == Frozen {
			addresses = append(addresses, m.gossip)
		}
	}
	return addresses
}

// recordEnd records that a node's process has ended, and shortens the list.
func (c *Cluster) recordEnd(m *member) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if m.State != Killed {
		m.State = Stopped
	}
	c.ended = append(c.ended, m)
	if len(c.ended) > endedListedMax {
		c.members = slices.DeleteFunc(c.members, func(other *member) bool { return other == c.ended[0] })
		c.ended = c.ended[1:]
	}
}

// countLive returns how many nodes are neither killed nor stopped. The caller holds mu.
func (c *Cluster) countLive() (count int) {
	for _, m := range c.members {
		if m.State != Killed && m.State != Stopped {
			count++
		}
	}
	return count
}

// Kill ends a node's process without warning, as a power cut would.
func (c *Cluster) Kill(number int) error {
	return c.change(number, []State{Starting, Running, Frozen}, Killed, func(m *member) error {
		m.kill()
		return nil
	})
}

// Freeze suspends a node's process. Its connections stay open, but it answers nothing.
func (c *Cluster) Freeze(number int) error {
	return c.change(number, []State{Running}, Frozen, func(m *member) error { return suspend(m.process.cmd.Process) })
}

// Resume lets a frozen node go on. At first it still believes that it owns its regions.
func (c *Cluster) Resume(number int) error {
	return c.change(number, []State{Frozen}, Running, func(m *member) error { return resume(m.process.cmd.Process) })
}

// change calls act if a node is in one of the states in from, and then gives the node its new state.
// A node that has that state already is no error, because a person may press a button twice.
func (c *Cluster) change(number int, from []State, to State, act func(*member) error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.members, func(m *member) bool { return m.Number == number })
	if i < 0 {
		return fmt.Errorf("there is no node %d", number)
	}
	m := c.members[i]
	if m.State == to {
		return nil
	}
	if !slices.Contains(from, m.State) {
		return fmt.Errorf("node %d is %s", number, m.State)
	}
	if err := act(m); err != nil {
		return fmt.Errorf("node %d: %w", number, err)
	}
	m.State = to
	return nil
}

// Nodes returns the nodes by number.
func (c *Cluster) Nodes() []Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	nodes := make([]Node, len(c.members))
	for i, m := range c.members {
		nodes[i] = m.Node
	}
	return nodes
}

// Close kills all nodes, and waits for their processes. A drain would only save a board that is about to be deleted.
func (c *Cluster) Close() {
	c.mu.Lock()
	c.closed = true
	for _, m := range c.members {
		m.kill()
	}
	c.mu.Unlock()
	c.running.Wait()
}
