// Package feed combines the regions into the full board, and encodes its changes once for all subscribers of a node.
//
// Begin with feed.go. [Feed] keeps the node's copy of the full board (full_board.go). About every 100 ms, it encodes
// the changes as a frame, which package subscriber writes to the sessions. With many viewers (a crowd), [Fanout]
// decides when each subscriber may write.
//
// These terms come from the protocol (docs/protocol.md):
//   - The protocol calls a frame's number its tick, so every field named Tick holds a frame number. The message [Tick]
//     is different: it comes from a timer.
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
// Feed and Fanout are cores: they read no clock and do no I/O. Their shell, actors/feed_actor.go, carries out their
// effects.
package feed
