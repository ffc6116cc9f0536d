package verify

import (
	"encoding/binary"
	"errors"

	"github.com/placed-board/placed/board"
)

// turn is the part of a user's placement that a userCheck needs.
type turn struct {
	user     board.UserID
	kind     board.Kind // board.KindUser or board.KindImport
	commit   commitKey  // the commit with this placement
	previous commitKey  // the commit with the user's previous placement

	// The spool drops the fields below for an imported placement, because only its links are checked.
	number          uint64 // 1 for the user's first turn
	atMs            int64
	nonce           uint64
	settingsVersion uint64
	at              board.Point
	colour          board.Colour
}

func newTurn(p *board.Placement, commit board.CommitRef) turn {
	return turn{
		user:            p.User,
		kind:            p.Kind,
		commit:          keyOf(commit),
		previous:        keyOf(p.UserPrevious),
		number:          p.Turn,
		atMs:            p.AtMs,
		nonce:           p.Nonce,
		settingsVersion: p.SettingsVersion,
		at:              p.Point(),
		colour:          p.Colour,
	}
}

// appendTo encodes a turn for the spool: its user's ID with its length, and then the other fields as varints.
func (t *turn) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(t.user)))
	b = append(b, t.user...)
	b = appendNumbers(b, uint64(t.kind))
	b = appendNumbers(b, uint64(t.commit.block()), t.commit.version())
	b = appendNumbers(b, uint64(t.previous.block()), t.previous.version())
	if t.kind == board.KindImport {
		return b
	}
	b = appendNumbers(b, t.number, uint64(t.atMs), t.nonce, t.settingsVersion)
	return appendNumbers(b, uint64(t.at.X), uint64(t.at.Y), uint64(t.colour))
}

func appendNumbers(b []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

// decodeTurns visits the turns that appendTo has written. It stops at the first error.
func decodeTurns(b []byte, visit func(*turn) error) error {
	d := turnDecoder{rest: b}
	var t turn // one for all calls of visit, to save allocations
	for len(d.rest) > 0 {
		t = d.turn()
		if d.damaged {
			return errors.New("the temporary file is damaged")
		}
		if err := visit(&t); err != nil {
			return err
		}
	}
	return nil
}

// turnDecoder reads what turn.appendTo has written. Check damaged after each turn.
type turnDecoder struct {
	rest    []byte
	damaged bool
}

func (d *turnDecoder) turn() turn {
	var t turn
	t.user = d.user()
	t.kind = board.Kind(d.number())
	t.commit = d.commit()
	t.previous = d.commit()
	if t.kind == board.KindImport {
		return t
	}
	t.number = d.number()
	t.atMs = int64(d.number())
	t.nonce = d.number()
	t.settingsVersion = d.number()
	t.at.X = int(d.number())
	t.at.Y = int(d.number())
	t.colour = board.Colour(d.number())
	return t
}

func (d *turnDecoder) number() uint64 {
	n, size := binary.Uvarint(d.rest)
	if size <= 0 {
		d.damaged = true
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

func (d *turnDecoder) user() board.UserID {
	length := d.number()
	if length > uint64(len(d.rest)) {
		d.damaged = true
		return ""
	}
	user := board.UserID(d.rest[:length])
	d.rest = d.rest[length:]
	return user
}

func (d *turnDecoder) commit() commitKey {
	block := board.BlockID(d.number())
	version := d.number()
	return keyOf(board.CommitRef{Block: block, Version: version})
}
