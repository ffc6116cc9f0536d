// Package feed sends committed placements to all viewers.
//
// Begin with feed.go. [Feed] keeps the node's copy of the board. About every 100 ms, it encodes the changes once, as a
// frame. Each [Subscriber] writes that frame to its share of the node's sessions (websocket connections). A viewer is a
// session that has subscribed to frames. With many viewers (a crowd), [Fanout] decides when each subscriber may write.
//
// These terms come from the protocol (docs/protocol.md):
//   - The protocol calls a frame's number its tick, so every field named Tick holds a frame number. The messages
//     [Tick] and [SubscriberTick] are different: they come from timers.
//   - A chunk is 50x50 tiles. Its sequence is the number of its latest placement, counting from 1.
//   - A frame has a section for each changed chunk. A section is a run (every placement), a patch (the last colour of
//     each changed tile) or an image (all tiles; its kind is [wire.SectionSet]).
//   - A base ([wire.Base]) answers a subscription with the current sequence of each chunk. A subscriber takes those
//     sequences from the [Table] of the newest frame.
//   - A repair is a frame for one client, with all the changes that the client has missed.
//   - To resume is to reconnect and receive the missed frames, instead of starting anew. A client from another node
//     resumes by a rewind: it gets a base from some seconds ago, and all frames since.
//   - A [wire.Prepared] is an encoded message, ready for the socket.
//
// A reply is a message to one client that no repair can replace, such as [wire.Hello], a status, or the answer to a
// placement. The types named ...Reply are different: the feed sends them to a subscriber.
//
// Feed, Subscriber and Fanout are cores: they read no clock, and their only I/O is [wire.Conn], which never blocks.
// Their shells, actors/feed_actor.go and actors/subscriber_actor.go, carry out their effects.
package feed
