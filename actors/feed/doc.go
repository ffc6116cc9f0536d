// Package feed sends committed placements to all viewers.
//
// Begin with feed.go: [Feed] keeps the node's copy of the board, and encodes the changes of a tick once. A [Subscriber] writes that frame to its
// sessions, and later repairs those whose sockets were full. In a crowd, [Fanout] decides when each subscriber may write.
//
// Some terms come from the protocol (docs/protocol.md). An image is all tiles of a chunk. A [wire.Base] message gives a new session the latest
// sequence number of each chunk. A [wire.Prepared] is an encoded message, ready for the socket.
//
// These cores read no clock. Their only I/O is [wire.Conn], which never blocks. Their shells are actors/feed_actor.go and
// actors/subscriber_actor.go.
package feed
