package baseline

import "encoding/binary"

// frameCounter finds the frame boundaries in a server's websocket stream, however reads split it. It discards the payloads.
type frameCounter struct {
	left   uint64   // bytes of the current payload still to come
	header [10]byte // the part of the next header received so far
	have   uint8    // bytes in header
	first  bool     // the next payload byte is the first of its frame
	code   int      // of the close frame; 0 if it has none, or if a read ended within it
}

// Opcodes of RFC 6455.
const (
	opcodeBinary = 2
	opcodeClose  = 8
	opcodePing   = 9
)

// feed takes the next bytes. It calls data once for each data frame with its first payload byte, and ping once for each
// ping. It reports whether a close frame came.
func (c *frameCounter) feed(p []byte, data func(first byte), ping func()) (closed bool) {
	for len(p) > 0 {
		if c.left > 0 {
			if c.first {
				data(p[0])
				c.first = false
			}
			n := min(c.left, uint64(len(p)))
			c.left -= n
			p = p[n:]
			continue
		}
		c.header[c.have] = p[0]
		c.have++
		p = p[1:]
		length, complete := c.payloadLength()
		if !complete {
			continue
		}
		opcode := c.header[0] & 0x0f
		c.have, c.left = 0, length
		c.first = opcode == opcodeBinary && length > 0
		switch opcode {
		case opcodePing:
			ping()
		case opcodeClose:
			closed = true
			if length >= 2 && len(p) >= 2 {
				c.code = int(binary.BigEndian.Uint16(p))
			}
		}
	}
	return closed
}

// payloadLength parses the header. complete is false if bytes are missing. Frames from a server have no mask.
func (c *frameCounter) payloadLength() (length uint64, complete bool) {
	if c.have < 2 {
		return 0, false
	}
	switch short := c.header[1] & 0x7f; {
	case short < 126:
		return uint64(short), true
	case short == 126:
		return uint64(binary.BigEndian.Uint16(c.header[2:])), c.have == 4
	default:
		return binary.BigEndian.Uint64(c.header[2:]), c.have == 10
	}
}

// ClientFrame wraps a message below 64 KiB into a websocket frame, with a mask of zeros.
func ClientFrame(message []byte) []byte {
	const binaryFinal, masked = 0x82, 0x80
	if n := len(message); n >= 126 {
		return append([]byte{binaryFinal, masked | 126, byte(n >> 8), byte(n), 0, 0, 0, 0}, message...)
	}
	return append([]byte{binaryFinal, masked | byte(len(message)), 0, 0, 0, 0}, message...)
}
