// Package envelope encodes the messages that travel between nodes.
//
// Begin with [Encode], which lists them. [Decode] checks every length and index. Nodes of different builds talk to each other during an
// upgrade, so testdata/envelopes.txt pins the bytes of this [Version].
package envelope
