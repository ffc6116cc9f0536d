package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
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
//	messages  each: uvarint length, bytes; of a heartbeat: the faults of the sender's links; of a packet to pass on: uvarint length and
//	          address of the node that it is for, and the packet for that node
type packet struct {
	kind            packetKind
	board           string
	protocol        uint16
	from            string
	fromIncarnation uint64
	toIncarnation   uint64
	body            []byte // encoded
}

var packetMagic = []byte{'P', 'C', 2}

// packetKind is the kind of a packet.
type packetKind byte

const (
	packetMessages packetKind = iota // messages, from the sender itself
	packetRelayed                    // messages that another node has passed on
	packetHeartbeat
	packetToRelay // a packet for another node
	packetKinds
)

// errMalformedPacket says that bytes are not a valid packet.
var errMalformedPacket = errors.New("cluster: malformed packet")

// appendHeader appends the head; encoded messages follow.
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

// decodePacket reads the head. messages aliases b.
func decodePacket(b []byte) (packet, error) {
	var p packet
	if len(b) <= len(packetMagic) || string(b[:len(packetMagic)]) != string(packetMagic) || b[len(packetMagic)] >= byte(packetKinds) {
		return p, errMalformedPacket
	}
	p.kind = packetKind(b[len(packetMagic)])
	b = b[len(packetMagic)+1:]
	board, b, ok := cutBytes(b, boardBytesMax)
	protocol, n := binary.Uvarint(b)
	if !ok || n <= 0 || protocol > 1<<16-1 {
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

// header returns the head of a packet to a member, with room for so many bytes of messages.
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
		return dropMalformed, fmt.Errorf("a packet of %q is cut short: %w", p.from, err)
	}
	return "", nil
}

// decodeAndCheck decodes and checks the head of a packet for Unpack.
func (i *Identity) decodeAndCheck(b []byte, v *View) (p packet, reason string, err error) {
	if p, err = decodePacket(b); err != nil {
		return p, dropMalformed, err
	}
	switch from := v.Member(p.from); {
	case p.board != i.Board:
		return p, dropBoard, fmt.Errorf("a packet of %q is of another board: %q, this node serves %q", p.from, p.board, i.Board)
	case p.protocol != i.Protocol:
		return p, dropProtocol, fmt.Errorf("a packet of %q is of another version of the protocol between nodes: %d, this node speaks %d", p.from, p.protocol, i.Protocol)
	case p.toIncarnation != i.Incarnation:
		return p, dropIncarnation, fmt.Errorf("a packet of %q is for another run of the process at this address", p.from)
	case from != nil && from.Incarnation != p.fromIncarnation:
		return p, dropIncarnation, fmt.Errorf("a packet of %q is of another run of that process than the one that gossips", p.from)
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
