// Package envelope encodes the messages that travel between nodes.
//
// An envelope is one encoded message: a byte for the [Version], a byte for the kind of message, and the body. Package
// cluster wraps envelopes in packets, which name the board, the sender and the receiver.
//
// Begin with [Encode], which lists the messages. [Decode] checks every length and index. Nodes of different releases
// talk to each other during an upgrade, so testdata/envelopes.txt pins the bytes of each message.
package envelope
