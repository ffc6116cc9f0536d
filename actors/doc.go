// Package actors runs the board: it decides who may place, puts placements in order, and sends them to all viewers.
//
// Each actor has two parts. Its core is a plain struct that takes a message and the time, and returns effects. Its shell is a thin
// protoactor actor that delivers messages to the core and carries out the effects. The shells are here, the cores in subpackages:
//
//	user_actor.go        user.User               one person's cooldown
//	shard_actor.go       user.Shard              the parent of user actors, with their outbox
//	region_actor.go      region.Block            the order of placements
//	feed_actor.go        feed.Feed, feed.Fanout  one frame per tick
//	subscriber_actor.go  feed.Subscriber         writes frames to sessions
//	settings_actor.go    settings.Writer         versions of the settings
//
// The cores never use protoactor. Each imports only those before it: partition (commits and conflicts), user, region,
// feed, envelope (messages between nodes). Package settings imports only partition.
//
// Read each core and then its shell, from top to bottom, after "One placement, step by step" in ARCHITECTURE.md. [System] starts the actors
// of a node. A placement enters at [Sessions.Receive].
//
// The rest of a node is in internal/. Each package there imports only those above it:
//
//	node        what all parts share: identity, clock, environment, metrics, and what the actors report
//	storeio     calls the store in the background
//	router      delivers messages to actors on any node
//	fitness     decides what a faulty node leaves to the others
//	membership  the other nodes, this node's health, and handovers: [Member]
//	query       public reads: [Reader]
//	ops         settings, bans, rollbacks and status: [Operator]
//
// The comment of a message usually names its sender ("From:") and its reply ("Answer:").
// Some requests, such as region.GetTile, carry a Reply function. The core calls that directly instead of returning an effect.
//
// No actor waits for another one or for the store: answers arrive as messages. Two actors for the same shard or block cannot break the board,
// because the store accepts only one of their commits. The simulation (sim_world_test.go) checks this with the real shells and cores.
package actors
