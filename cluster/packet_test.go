package cluster

import (
	"bytes"
	"encoding/hex"
	"testing"
)

// TestPacketGolden pins the bytes of version 2, which the previous release must understand.
func TestPacketGolden(t *testing.T) {
	p := packet{kind: packetMessages, board: "b1", protocol: 300, from: "h:1", fromIncarnation: 1, toIncarnation: 0xff}
	b := appendBytes(appendBytes(p.appendHeader(nil), "one"), "")
	const golden = "50430200026231ac0203683a310100000000000000ff00000000000000036f6e6500"
	if got := hex.EncodeToString(b); got != golden {
		t.Fatalf("packet\n %s, golden\n %s", got, golden)
	}
	back, err := decodePacket(b)
	if err != nil || back.kind != p.kind || back.board != p.board || back.protocol != p.protocol || back.from != p.from || back.fromIncarnation != 1 || back.toIncarnation != 0xff {
		t.Fatalf("decoded %+v, %v", back, err)
	}
	var messages []string
	if err := back.eachMessage(func(m []byte) { messages = append(messages, string(m)) }); err != nil || len(messages) != 2 || messages[0] != "one" || messages[1] != "" {
		t.Fatalf("messages %q, %v", messages, err)
	}
}

func FuzzPacket(f *testing.F) {
	f.Add(appendBytes((&packet{board: "b", protocol: 1, from: "a:1", fromIncarnation: 1, toIncarnation: 2}).appendHeader(nil), "message"))
	f.Add([]byte("PC\x02"))
	f.Fuzz(func(t *testing.T, b []byte) {
		p, err := decodePacket(b)
		if err != nil {
			return
		}
		again := append(p.appendHeader(nil), p.body...)
		if q, err := decodePacket(again); err != nil || q.kind != p.kind || q.board != p.board || q.from != p.from || !bytes.Equal(q.body, p.body) {
			t.Fatalf("%+v became %+v, %v", p, q, err)
		}
		_ = p.eachMessage(func([]byte) {})
	})
}

func FuzzMeta(f *testing.F) {
	f.Add(meta{Board: "b", Protocol: 1, Incarnation: 7, State: Serving}.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := decodeMeta(b)
		if err != nil {
			return
		}
		if back, err := decodeMeta(m.encode()); err != nil || back != m {
			t.Fatalf("%+v became %+v, %v", m, back, err)
		}
	})
}
