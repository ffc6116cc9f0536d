package verify

import (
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

// flush moves a shard's buffer to the temporary file.
func (s *turnSpool) flush(shard int) error {
	if s.file == nil {
		file, err := os.CreateTemp("", "placed-verify-*")
		if err != nil {
			return err
		}
		s.file = file
		// Remove its name at once, so that a crash leaves nothing behind. On Windows this fails, and close does it.
		_ = os.Remove(file.Name())
	}
	n, err := s.file.Write(s.buffers[shard])
	s.written[shard] = append(s.written[shard], fileSection{offset: s.size, bytes: int64(n)})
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
