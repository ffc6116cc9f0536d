// Package actors runs the board: it decides who may place, puts placements in order, and sends them to all viewers.
//
// Each actor has two parts. Its core is a plain struct that takes a message and the time, and returns effects. Its
// shell is a thin protoactor actor that delivers messages to the core and carries out the effects. Each core has a
// package, and its shell is here: for example, package user and user_actor.go. A placement passes the first five:
//
//	user        one person's cooldown
//	shard       the parent of user actors, which records their placements in an outbox
//	region      puts the placements of 100x100 tiles in order
//	feed        combines the regions into the full board, and encodes its changes as frames
//	subscriber  writes the frames to websockets
//	settings    versions of the settings
//
// Begin with ARCHITECTURE.md, which follows one placement and defines the project's terms. Then go down the table
// above, and read each core before its shell. [System] starts the actors of a node. A placement enters at [Sessions].
//
// The cores never use protoactor, and a core imports only cores above it. They share internal/partition, which makes
// commits and resolves conflicts. internal/envelope encodes their messages for other nodes.
//
// The rest of a node is in internal/. In this table, a package may import only the packages above it:
//
//	node        what all parts share: identity, clock, environment, metrics, and what the actors report
//	storeio     calls the store in the background
//	router      delivers messages to actors on any node
//	fitness     decides which duties a faulty node leaves to the other nodes
//	membership  the other nodes, this node's health, and handovers: [Member]
//	query       public reads: [Reader]
//	balance     plans how to even out the load of a cluster
//	ops         settings, bans, rollbacks and status: [Operator]
//
// The comment of a message usually names its sender ("From:") and its reply ("Answer:"). Some requests, such as
// region.GetTile, carry a Reply function. The core calls Reply directly instead of returning an effect.
//
// No actor waits for another actor or for the store: answers arrive as messages. Two actors for the same shard or block
// cannot break the board, because the store accepts only one commit for each version. The simulation
// (sim_world_test.go) checks this with the real shells and cores.
package actors
