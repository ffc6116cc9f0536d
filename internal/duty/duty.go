// Package duty names what a node of a cluster does for its board. A faulty node leaves some duties to the others (I10).
// The actors decide which (actors/internal/fitness). The HTTP server and the services obey.
package duty

import "strings"

// Set is a set of duties.
type Set uint8

// The duties.
const (
	// Own is to own shards and regions.
	Own Set = 1 << iota
	// Plan is to carry out the planned changes that are due.
	Plan
	// Write is to store changes, which carry the node's time.
	Write
	// ShowTiles is to show the live board, and to pass placements on. Other nodes can supply all that this needs.
	ShowTiles
	// ShowRecords is to answer all other public requests, such as those for names, groups and the past.
	ShowRecords
	// TakePlayers is to pass the load balancer's health check.
	TakePlayers
	// TakeNewConnections is to ask the load balancer for new connections, and not only to keep the open ones.
	// It counts only together with TakePlayers.
	TakeNewConnections

	// All are the duties of a healthy node.
	All = Own | Plan | Write | ShowTiles | ShowRecords | TakePlayers | TakeNewConnections
)

// Has reports whether the set has all the given duties.
func (s Set) Has(duties Set) bool { return s&duties == duties }

// SendsViewersAway reports whether a node with these duties must close its websockets. A node that may not show tiles
// but still takes players is only late. It keeps its viewers, because no other node would serve them better.
func (s Set) SendsViewersAway() bool { return !s.Has(ShowTiles) && !s.Has(TakePlayers) }

// String lists the duties, for the log.
func (s Set) String() string {
	all := []string{"own", "plan", "write", "show tiles", "show records", "take players", "take new connections"}
	var names []string
	for i, name := range all {
		if s.Has(1 << i) {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// Demand is what a node's HTTP server knows about the players who come to it.
type Demand struct {
	BehindBalancer bool // a load balancer checks the node regularly
	Full           bool // the node has nearly as many websockets as it allows
}
