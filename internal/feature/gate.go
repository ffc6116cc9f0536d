package feature

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
)

const (
	// rememberFor is how long a node still counts after it has left, because it may only be restarting or cut off.
	// After that, a feature may raise the board's level, and an older node cannot come back.
	rememberFor = time.Minute
	// discoverFor is how long a node that starts alone expects older nodes to find it. After that, it concludes that there are none.
	discoverFor = 10 * time.Second
)

// ErrWaiting means that a feature waits for older nodes to go, or for the operator. Errors that wrap it also wrap board.ErrRefused.
var ErrWaiting = errors.New("must wait")

// Node is a member of the cluster.
type Node struct {
	Address string
	Version string // of its program
	Level   int
}

// Gate knows the levels of the nodes, and says which features have to wait. It is safe for concurrent use.
// The zero value and nil stand for a single node, where nothing waits.
type Gate struct {
	mu          sync.Mutex // guards the fields below
	nodes       map[string]knownNode
	unsureUntil time.Time
}

type knownNode struct {
	Node
	countsUntil time.Time // zero while it is a member
}

// SetMembers records the current members. A node that starts at the address of an earlier one replaces it at once.
func (g *Gate) SetMembers(members []Node) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now, next := time.Now(), map[string]knownNode{}
	for address, n := range g.nodes {
		if n.countsUntil.IsZero() {
			n.countsUntil = now.Add(rememberFor)
		}
		if now.Before(n.countsUntil) {
			next[address] = n
		}
	}
	for _, n := range members {
		next[n.Address] = knownNode{Node: n}
	}
	g.nodes = next
}

// ExpectOthers keeps the board's level as it is for discoverFor. Call it if this node starts without having found another.
func (g *Gate) ExpectOthers() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.unsureUntil = time.Now().Add(discoverFor)
}

// Check returns an error that wraps ErrWaiting if a feature has to wait on a board of that level. The error says what to do.
func (g *Gate) Check(f Feature, boardLevel int) error {
	if reason := g.reason(f, boardLevel); reason != "" {
		return fmt.Errorf("%w: %s %w until all nodes are upgraded. %s", board.ErrRefused, f.Name, ErrWaiting, reason)
	}
	return nil
}

// Waiting returns the names of all features that have to wait on a board of that level, and the reason.
func (g *Gate) Waiting(boardLevel int) (names []string, reason string) {
	for _, f := range all {
		if why := g.reason(f, boardLevel); why != "" {
			names, reason = append(names, f.Name), why
		}
	}
	return names, reason
}

// reason says why a feature has to wait and what to do, or returns "".
func (g *Gate) reason(f Feature, boardLevel int) string {
	if g == nil {
		return ""
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	var older []string
	until, why := g.unsureUntil, "This node has just started, and older nodes may still join it"
	for _, address := range slices.Sorted(maps.Keys(g.nodes)) {
		switch n := g.nodes[address]; {
		case n.Level >= f.Level:
		case n.countsUntil.IsZero():
			older = append(older, fmt.Sprintf("%s (%s)", address, n.Version))
		case n.countsUntil.After(until):
			until, why = n.countsUntil, fmt.Sprintf("The older node %s has just left, and may come back", address)
		}
	}
	switch left := time.Until(until); {
	case len(older) > 0:
		return "Upgrade or stop " + strings.Join(older, ", ")
	case left > 0 && boardLevel < f.Level: // otherwise no older node can start
		return fmt.Sprintf("%s. Try again in %d s", why, left/time.Second+1)
	}
	return ""
}
