package remote

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"sync"
)

// Each request and reply is a whole gob stream: the definitions of its types, then its value. Encoding or decoding the
// definitions takes far longer than the value. A process always sends the same ones, so a codec handles them once.

var (
	requests codec[request]
	replies  codec[reply]
)

// codec encodes and decodes one kind of message. It is safe for concurrent use.
type codec[M request | reply] struct {
	encoders, decoders sync.Pool
}

// encoder is a gob encoder whose output begins with the type definitions.
type encoder struct {
	*gob.Encoder
	output bytes.Buffer
}

// decoder is a gob decoder that has read some type definitions.
type decoder struct {
	*gob.Decoder
	input bytes.Reader
	types []byte
}

func (c *codec[M]) encode(message *M) []byte {
	e, _ := c.encoders.Get().(*encoder)
	if e == nil {
		e = new(encoder)
		e.Encoder = gob.NewEncoder(&e.output)
	}
	if err := e.Encode(message); err != nil {
		panic(fmt.Sprintf("remote: encode %T: %v", message, err)) // messages hold plain values only
	}
	encoded := bytes.Clone(e.output.Bytes())
	types, _ := cutTypes(encoded)
	e.output.Truncate(len(types)) // gob does not write the definitions a second time
	c.encoders.Put(e)
	return encoded
}

func (c *codec[M]) decode(b []byte, message *M) error {
	types, value := cutTypes(b)
	d, _ := c.decoders.Get().(*decoder)
	if d != nil && bytes.Equal(d.types, types) {
		d.input.Reset(value)
	} else {
		d = &decoder{types: bytes.Clone(types)}
		d.input.Reset(b)
		d.Decoder = gob.NewDecoder(&d.input)
	}
	if err := d.Decode(message); err != nil {
		return fmt.Errorf("remote: decode %T: %w", message, err)
	}
	c.decoders.Put(d)
	return nil
}

// cutTypes splits a gob stream before its last part. Each part begins with its length: one byte below 128, or else the negated count
// of the big-endian bytes that follow.
func cutTypes(b []byte) (types, value []byte) {
	for value = b; len(value) > 0; {
		length, header := uint64(value[0]), 1
		if length >= 128 {
			length, header = 0, min(1+int(-value[0]), len(value))
			for _, digit := range value[1:header] {
				length = length<<8 | uint64(digit)
			}
		}
		if length >= uint64(len(value)-header) {
			break
		}
		value = value[header+int(length):]
	}
	return b[:len(b)-len(value)], value
}
