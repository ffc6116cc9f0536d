// Package fitness decides which duties a node of a cluster has, so that one faulty machine does not stop the board.
//
// About once a second, package membership gathers the Facts and calls Decider.Decide. The result is the node's
// Condition. The node sends its condition to the other nodes, and does only what Condition.Duties allows.
// This package reads no clock and does no I/O.
//
// A node judges only itself, by comparing itself with the other nodes. It gives up duties if the other nodes are better
// off. A store failure or an overload that all nodes share is no node's fault, and moves neither work nor players.
//
// One decision is made elsewhere. If a node's actors reach too few members, package cluster marks the node as isolated,
// and lets it own nothing. This package gets that mark as Facts.Isolated, and then finds the node CutOff.
//
// # Terms for nodes
//
//   - A member is a node that this node knows from gossip. Each member sends a status message every second.
//   - A peer is another member whose status has arrived lately.
//   - A node's side is the node and its peers. A healthy cluster has one side, and a split network has several.
//   - The roster is a list in the store, in which each node writes its condition every second.
//   - An outsider is a node that runs, according to the roster, but is not on this node's side.
//   - In a cluster without Cassandra, one node has the embedded store and owns everything. It is the sole owner.
//     The other nodes are edges. They only hold the players' connections, and use the owner's store.
//
// # Terms for a node's work
//
//   - A duty is something that a node does for its board. Package duty lists them all.
//   - To own (duty.Own) is to run some of the shards, which hold the users, and the regions, which hold the tiles.
//   - To take players (duty.TakePlayers) is to pass the load balancer's health check.
//   - To take new connections (duty.TakeNewConnections) is to ask the load balancer to send more players.
//     A node without this duty keeps its open connections. The duty counts only while the node takes players.
//   - To write (duty.Write) is to store changes, which carry the node's time.
//   - A plan (duty.Plan) is a change of the settings that is scheduled for a certain time.
//   - Tiles (duty.ShowTiles) are the live board, which a node gets from its peers.
//   - Records (duty.ShowRecords) are all other public data, such as names, which a node reads from the store.
//
// # Terms for a node's health
//
//   - A finding is one statement about a node, such as Slow. A condition is a set of findings.
//   - A symptom costs no duty. A precaution costs a duty. A fault costs duties, and blames the node.
//   - A node is not ready if its /readyz fails, which alerts operators. Readiness is no duty. The load balancer has
//     its own check, so a node that is not ready may still take players, and a ready node may take none.
//
// # Files, in reading order
//
//	condition.go     the findings
//	consequences.go  which duties each finding costs
//	facts.go         the input
//	durations.go     two helpers that all rules use: stopwatch and hold
//	decide.go        Decide, which calls the rules in the following files
//	store.go         Has the node lost the store?
//	records.go       Has the node missed changes in the store?
//	sides.go         Does another side serve the board?
//	slowness.go      Is the node slower than the other nodes?
//	stability.go     Does the node keep losing its peers, or keep panicking?
//	clocks.go        Is the node's clock wrong?
//	capacity.go      Has the node run out of connections or disk space?
//	overload.go      Does a lack of CPU time explain a fault?
//	outage.go        Does the store fail for all nodes? Decide does not need this answer
package fitness
