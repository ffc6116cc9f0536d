// Package coretest has the fixtures that the tests of the cores share, and functions that pick effects out of a list.
package coretest

import (
	"math/rand/v2"
	"testing"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// StartMs is the time at which tests begin, in Unix milliseconds.
const StartMs = 1_700_000_000_000

// Two nodes of one board.
var (
	NodeA = partition.Node{ID: 1, Address: "a:1", Incarnation: 11}
	NodeB = partition.Node{ID: 2, Address: "b:1", Incarnation: 22}
)

// Rules returns the version of the settings that follows before. If before is nil, it returns version 1: the defaults,
// with a cooldown of 10 s. change, if not nil, edits the new settings.
func Rules(before *partition.Rules, change func(*board.Settings)) *partition.Rules {
	s := board.DefaultSettings()
	if before != nil {
		s = *before.Settings()
	}
	s.Version = before.Version() + 1
	if before == nil {
		s.CooldownMs = 10_000
	}
	if change != nil {
		change(&s)
	}
	return before.Next(board.SettingsRecord{Settings: s, By: "op", AtMs: StartMs})
}

// Random returns a seeded source of attempt ids.
func Random() func() uint64 { return rand.New(rand.NewPCG(1, 2)).Uint64 }

// Only returns the effects of type T.
func Only[T any, E any](effects []E) []T {
	var out []T
	for _, e := range effects {
		if x, ok := any(e).(T); ok {
			out = append(out, x)
		}
	}
	return out
}

// One returns the effect of type T. It fails the test unless there is exactly one.
func One[T any, E any](t *testing.T, effects []E) T {
	t.Helper()
	found := Only[T](effects)
	if len(found) != 1 {
		t.Fatalf("want one %T, got %d in %+v", *new(T), len(found), effects)
	}
	return found[0]
}

// None fails the test if there is an effect of type T.
func None[T any, E any](t *testing.T, effects []E) {
	t.Helper()
	if found := Only[T](effects); len(found) != 0 {
		t.Fatalf("want no %T, got %+v", *new(T), found)
	}
}

// Payload returns a message without its websocket header.
func Payload(m wire.Prepared) []byte {
	switch m[1] { // the length byte of the header (RFC 6455, section 5.2)
	case 126: // a length of two bytes follows
		return m[4:]
	case 127: // a length of eight bytes follows
		return m[10:]
	}
	return m[2:]
}

// Split returns the messages of one write.
func Split(b wire.Prepared) (messages []wire.Prepared) {
	for len(b) > 0 {
		header := len(b) - len(Payload(b))
		size := int(b[1])
		if header > 2 { // the rest of the header is the size, in big-endian order
			size = 0
			for _, digit := range b[2:header] {
				size = size<<8 | int(digit)
			}
		}
		messages = append(messages, b[:header+size])
		b = b[header+size:]
	}
	return messages
}

// Decode decodes a prepared message, which must be a T.
func Decode[T wire.ServerMessage](t *testing.T, m wire.Prepared) T {
	t.Helper()
	decoded, err := wire.DecodeServer(Payload(m))
	if err != nil {
		t.Fatal(err)
	}
	x, ok := decoded.(T)
	if !ok {
		t.Fatalf("want %T, got %+v", *new(T), decoded)
	}
	return x
}
