// Package fitness decides which duties a node has, so that one faulty machine does not stop the board.
// Begin with the table consequences, then read Decider.Decide.
//
// One decision is made elsewhere. Package cluster gives up a node's shards and regions if the node reaches too few
// members, and reports that as Facts.Isolated.
//
// A node judges only itself, by comparing itself with the other nodes. It gives up duties if the other nodes are better
// off. A store failure or an overload that all nodes share is no node's fault, and moves neither work nor viewers.
//
// The package uses these terms:
//   - A duty is something that a node does for its board, such as owning shards (duty.Own), running plans
//     (duty.Plan) or storing changes (duty.Write). Package duty lists them all.
//   - A finding is one statement about a node, such as Slow. A node's condition is the set of its findings.
//     "The node finds Slow" means that it adds Slow to its condition.
//   - A peer is another member of the cluster whose status message has arrived lately.
//   - A node's side is the node and its peers. A split cluster has several sides.
//   - An outsider is a node that runs, according to the roster in the store, but is not in this node's side.
//   - A node takes players if the load balancer should send players to it.
//   - An edge is a node that owns nothing. It uses the store of its owner, the one node that owns everything.
//     That node is also called a sole owner.
//   - Tiles are the live board, which a node gets from its peers.
//   - Records are all other public data, such as names and the board's history, which a node reads from the store.
//   - A plan is a change of the settings that is scheduled for a certain time.
//
// Like the actors' cores, this package reads no clock and does no I/O. Package membership gathers the facts.
package fitness
