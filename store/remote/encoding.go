package remote

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"sync"
)

// Each request and reply is a whole gob stream: the definitions of its types, then its value. A new decoder needs far longer for the
// definitions than for the value. A process always sends the same ones, so decoders are reused and skip them.

// decoder is a gob decoder that has read some type definitions.
type decoder struct {
	*gob.Decoder
	input bytes.Reader
	types []byte
}

var decoders sync.Pool

func encode[M request | reply](message *M) []byte {
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(message); err != nil {
		panic(fmt.Sprintf("remote: encode %T: %v", message, err)) // messages hold plain values only
	}
	return b.Bytes()
}

func decode[M request | reply](b []byte, message *M) error {
	types, value := cutTypes(b)
	d, _ := decoders.Get().(*decoder)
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
	decoders.Put(d)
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
