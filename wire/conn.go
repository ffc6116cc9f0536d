package wire

import "encoding/binary"

// Prepared is a message with its websocket header, ready to write to a socket. It is encoded once and shared by all
// sessions, so it must not be modified. Several may be concatenated to share one write.
type Prepared []byte

// SealRoom is how many bytes Seal needs in front of a message.
const SealRoom = 10

// Values in a websocket frame header (RFC 6455, section 5.2).
const (
	finalBinaryFrame = 0x82
	length16         = 126 // a 16-bit length follows; smaller values are the length itself
	length64         = 127 // a 64-bit length follows
)

// Seal puts the header of one unmasked, unfragmented binary websocket frame in front of the message at b[SealRoom:] and
// returns the part of b that goes to the socket.
func Seal(b []byte) Prepared {
	n := len(b) - SealRoom
	switch {
	case n < length16:
		b[SealRoom-2], b[SealRoom-1] = finalBinaryFrame, byte(n)
		return Prepared(b[SealRoom-2:])
	case n < 1<<16:
		b[SealRoom-4], b[SealRoom-3] = finalBinaryFrame, length16
		binary.BigEndian.PutUint16(b[SealRoom-2:], uint16(n))
		return Prepared(b[SealRoom-4:])
	default:
		b[0], b[1] = finalBinaryFrame, length64
		binary.BigEndian.PutUint64(b[2:], uint64(n))
		return Prepared(b)
	}
}

// Me returns a copy of the message if it is a Me. It decodes no other message.
func (s Prepared) Me() (*Me, bool) {
	const header = 2 // bytes, for a message as short as Me
	if len(s) <= header || s[1] >= length16 || s[header] != typeMe {
		return nil, false
	}
	m, err := DecodeServer(s[header:])
	me, ok := m.(*Me)
	return me, ok && err == nil
}

// Count returns the number of concatenated messages.
func (s Prepared) Count() int {
	count := 0
	for ; len(s) >= 2; count++ {
		size := 2 + uint64(s[1])
		switch {
		case s[1] == length16 && len(s) >= 4:
			size = 4 + uint64(binary.BigEndian.Uint16(s[2:]))
		case s[1] == length64 && len(s) >= SealRoom:
			size = SealRoom + uint64(binary.BigEndian.Uint32(s[6:])) // no message reaches 4 GiB
		}
		s = s[min(size, uint64(len(s))):]
	}
	return count
}

// WriteStatus is the result of a non-blocking write.
type WriteStatus uint8

// The statuses.
const (
	WriteDone   WriteStatus = iota // the kernel accepted every byte
	WriteKept                      // the socket is full: the connection buffers the unsent tail; Flush before the next Send
	WriteBusy                      // the socket is full and a tail is still buffered: the message was not accepted
	WriteClosed                    // the connection is gone
)

// SessionID identifies a session on its node; it is never used twice in a process.
type SessionID uint64

// Conn is the write half of a session's socket. Only the session's subscriber calls it. No method blocks.
type Conn interface {
	// Send writes one message, after the buffered tail if there is one.
	Send(m Prepared) WriteStatus
	// Flush tries again to write the buffered tail.
	Flush() WriteStatus
	// Close ends the connection with a websocket close code and reason. It may be called more than once.
	Close(code int, reason string)
}
