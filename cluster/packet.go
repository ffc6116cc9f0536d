package cluster

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

// A packet carries messages from one node to another. Its header names the sending and the
// receiving process. If the receiver restarts, a packet that was queued for the old process reaches the new one, which must drop it.
//
//	magic 'P' 'C', version 2
//	kind      one byte
//	board     uvarint length, bytes
//	protocol  uvarint
//	from      uvarint length, address; 8 bytes incarnation
//	to        8 bytes incarnation
//	body      depends on the kind
type packet struct {
	kind            packetKind
	board           string
	protocol        uint16
	from            string
	fromIncarnation uint64
	toIncarnation   uint64
	body            []byte
}

var packetMagic = []byte{'P', 'C', 2}

// packetKind is the kind of a packet.
type packetKind byte

const (
	packetMessages  packetKind = iota // body: messages, each with a uvarint length
	packetRelayed                     // the same, but delivered through a relay
	packetHeartbeat                   // body: the sender's faulty links (appendFaults)
	packetToRelay                     // body: an address with a uvarint length, then the packet to relay to it
	packetKinds                       // the number of kinds
)

// errMalformedPacket says that bytes are not a valid packet.
var errMalformedPacket = errors.New("cluster: malformed packet")

// appendHeader appends everything but the body.
func (p *packet) appendHeader(dst []byte) []byte {
	dst = append(append(dst, packetMagic...), byte(p.kind))
	dst = appendBytes(dst, p.board)
	dst = binary.AppendUvarint(dst, uint64(p.protocol))
	dst = appendBytes(dst, p.from)
	dst = binary.LittleEndian.AppendUint64(dst, p.fromIncarnation)
	return binary.LittleEndian.AppendUint64(dst, p.toIncarnation)
}

func appendBytes[B ~string | ~[]byte](dst []byte, b B) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
}

// decodePacket decodes the header. The body aliases b.
func decodePacket(b []byte) (packet, error) {
	var p packet
	b, ok := bytes.CutPrefix(b, packetMagic)
	if !ok || len(b) == 0 || b[0] >= byte(packetKinds) {
		return p, errMalformedPacket
	}
	p.kind = packetKind(b[0])
	board, b, ok := cutBytes(b[1:], boardBytesMax)
	protocol, n := binary.Uvarint(b)
	if !ok || n <= 0 || protocol > math.MaxUint16 {
		return p, errMalformedPacket
	}
	from, b, ok := cutBytes(b[n:], addressBytesMax)
	if !ok || len(b) < 16 {
		return p, errMalformedPacket
	}
	p.board, p.protocol, p.from = string(board), uint16(protocol), string(from)
	p.fromIncarnation, p.toIncarnation = binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])
	p.body = b[16:]
	return p, nil
}

// Identity identifies a process and its board in packets. The simulation of package actors uses it too.
type Identity struct {
	Board       string // at most 64 bytes
	Protocol    uint16
	Address     string // at most 128 bytes
	Incarnation uint64
}

// Pack returns the packet that carries messages to a member.
func (i *Identity) Pack(to *Member, messages ...[]byte) []byte {
	b := i.header(packetMessages, to, 64)
	for _, m := range messages {
		b = appendBytes(b, m)
	}
	return b
}

// header returns the header of a packet to a member, with spare capacity for the body.
func (i *Identity) header(kind packetKind, to *Member, bodyBytes int) []byte {
	p := packet{kind: kind, board: i.Board, protocol: i.Protocol, from: i.Address, fromIncarnation: i.Incarnation, toIncarnation: to.Incarnation}
	return p.appendHeader(make([]byte, 0, bodyBytes+256))
}

// Unpack calls visit with each message of a packet; the messages alias it. If the packet is not for this process, or not from the process
// that v knows, it returns a reason (a label of placed_cluster_dropped_total) and an error. From a truncated packet it returns the complete
// messages first.
func (i *Identity) Unpack(b []byte, v *View, visit func(from string, message []byte)) (reason string, err error) {
	p, reason, err := i.decodeAndCheck(b, v)
	if err != nil {
		return reason, err
	}
	if err := p.eachMessage(func(message []byte) { visit(p.from, message) }); err != nil {
		return dropMalformed, fmt.Errorf("a packet from %q is truncated: %w", p.from, err)
	}
	return "", nil
}

// decodeAndCheck decodes a packet, and checks its sender and receiver as Unpack describes.
func (i *Identity) decodeAndCheck(b []byte, v *View) (p packet, reason string, err error) {
	if p, err = decodePacket(b); err != nil {
		return p, dropMalformed, err
	}
	switch from := v.Member(p.from); {
	case p.board != i.Board:
		return p, dropBoard, fmt.Errorf("a packet from %q is for another board: %q, this node serves %q", p.from, p.board, i.Board)
	case p.protocol != i.Protocol:
		return p, dropProtocol, fmt.Errorf("a packet from %q uses another version of the protocol: %d, this node speaks %d", p.from, p.protocol, i.Protocol)
	case p.toIncarnation != i.Incarnation:
		return p, dropIncarnation, fmt.Errorf("a packet from %q is for another run of the process at this address", p.from)
	case from != nil && from.Incarnation != p.fromIncarnation:
		return p, dropIncarnation, fmt.Errorf("a packet from %q comes from a process that is not the current member at that address", p.from)
	}
	return p, "", nil
}

// eachMessage visits the messages; they alias the packet.
func (p *packet) eachMessage(visit func([]byte)) error {
	for rest := p.body; len(rest) > 0; {
		message, after, ok := cutBytes(rest, len(rest))
		if !ok {
			return errMalformedPacket
		}
		visit(message)
		rest = after
	}
	return nil
}

// cutBytes reads a length-prefixed string of at most limit bytes.
func cutBytes(b []byte, limit int) (cut, rest []byte, ok bool) {
	n, size := binary.Uvarint(b)
	if size <= 0 || n > uint64(limit) || n > uint64(len(b)-size) {
		return nil, nil, false
	}
	return b[size : size+int(n)], b[size+int(n):], true
}
