package store

import (
	"encoding/binary"
	"fmt"
	"os"

	"github.com/placed-board/placed/board"
)

// turnSpool groups turns by their user's shard, and keeps their order. It moves full buffers to a temporary file.
type turnSpool struct {
	bufferBytes int // for each shard
	buffers     [board.UserShards][]byte
	written     [board.UserShards][]fileSection
	file        *os.File // nil until a buffer is full
	size        int64    // of the file
}

// fileSection locates a buffer in the temporary file.
type fileSection struct{ offset, bytes int64 }

func (s *turnSpool) add(t *turn) error {
	shard := t.user.Shard()
	s.buffers[shard] = t.appendTo(s.buffers[shard])
	if len(s.buffers[shard]) < s.bufferBytes {
		return nil
	}
	if err := s.flush(shard); err != nil {
		return fmt.Errorf("write a temporary file: %w; start the node with TMPDIR set to a folder with free space", err)
	}
	return nil
}

func (s *turnSpool) flush(shard int) (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "placed-verify-*"); err != nil {
			return err
		}
		_ = os.Remove(s.file.Name()) // so that a crash leaves nothing behind; on Windows this fails, and close removes it
	}
	n, err := s.file.Write(s.buffers[shard])
	s.written[shard] = append(s.written[shard], fileSection{s.size, int64(n)})
	s.size += int64(n)
	s.buffers[shard] = s.buffers[shard][:0]
	return err
}

// each visits the turns of a shard in the order in which they were added. It stops at the first error.
func (s *turnSpool) each(shard int, visit func(*turn) error) error {
	for _, section := range s.written[shard] {
		buffer := make([]byte, section.bytes)
		if _, err := s.file.ReadAt(buffer, section.offset); err != nil {
			return fmt.Errorf("read the temporary file: %w", err)
		}
		if err := decodeTurns(buffer, visit); err != nil {
			return err
		}
	}
	return decodeTurns(s.buffers[shard], visit)
}

func (s *turnSpool) close() {
	if s.file != nil {
		_ = s.file.Close()
		_ = os.Remove(s.file.Name())
	}
}

func (t *turn) appendTo(b []byte) []byte {
	b = append(appendUser(b, t.user), byte(t.kind))
	b = appendCommitRef(appendCommitRef(b, t.commit.unpack()), t.previous.unpack())
	if t.kind == board.KindImport { // only its links are checked
		return b
	}
	b = binary.AppendUvarint(b, t.turn)
	b = binary.AppendVarint(b, t.atMs)
	b = binary.LittleEndian.AppendUint64(b, t.nonce)
	b = binary.AppendUvarint(b, t.version)
	return append(appendPoint(b, t.at), byte(t.colour))
}

func decodeTurns(b []byte, visit func(*turn) error) error {
	var t turn
	for d := (decoder{b: b}); len(d.b) > 0; {
		t = turn{user: d.user(), kind: board.Kind(d.byte()), commit: keyOf(d.commitRef()), previous: keyOf(d.commitRef())}
		if t.kind != board.KindImport {
			t.turn, t.atMs, t.nonce, t.version = d.uvarint(), d.varint(), d.fixed64(), d.uvarint()
			t.at, t.colour = d.point(), board.Colour(d.byte())
		}
		if d.err != nil {
			return fmt.Errorf("read the temporary file: %w", d.err)
		}
		if err := visit(&t); err != nil {
			return err
		}
	}
	return nil
}
