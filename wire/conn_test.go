package wire

import (
	"bytes"
	"slices"
	"testing"
)

func TestCountOfConcatenatedMessages(t *testing.T) {
	var joined Prepared
	for i, size := range []int{0, 125, 126, 1<<16 - 1, 1 << 16, 1} {
		joined = append(joined, Seal(make([]byte, SealRoom+size))...)
		if got := joined.Count(); got != i+1 {
			t.Errorf("after a message of %d bytes: %d messages, want %d", size, got, i+1)
		}
	}
}

func TestSeal(t *testing.T) {
	for n, header := range map[int]string{
		0: "8200", 1: "8201", 125: "827d", 126: "827e007e", 127: "827e007f", 65_535: "827effff",
		65_536: "827f0000000000010000", 1 << 20: "827f0000000000100000",
	} {
		b := make([]byte, SealRoom+n)
		for i := range b {
			b[i] = byte(i)
		}
		message := slices.Clone(b[SealRoom:])
		sealed := Seal(b)
		if want := raw(header, message); !bytes.Equal(sealed, want) {
			t.Errorf("%d bytes are sealed with %x, want %s", n, sealed[:len(sealed)-n], header)
		}
	}
	frame := &Frame{Tick: 7}
	if got := Prepare(frame); !bytes.Equal(got, raw("8202 82 07")) {
		t.Errorf("sealed frame %x", got)
	}
}
