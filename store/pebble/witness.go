package pebble

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"sync"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// witnessFile has the position up to which writes were synced (8 bytes), and a CRC-32 of that position (4 bytes).
const witnessFile = "SYNCED"

// witness records how far the store has come, outside the engine's files. The engine cannot tell a log that was deleted
// or cut short from a log that a crash has ended. Without a witness, it would open an older board and report nothing.
//
// The witness is written after the engine's sync, and is never synced itself. So it may be behind the engine, but it is
// never ahead unless the engine has lost writes. For the same reason, a failure to write it is harmless.
type witness struct {
	mu       sync.Mutex // guards what follows
	file     vfs.File   // nil if nothing is recorded
	position uint64
}

// begin creates the file anew, with a position that the engine is known to have.
func (w *witness) begin(f vfs.FS, dir string, position uint64) {
	file, err := f.Create(f.PathJoin(dir, witnessFile), vfs.WriteCategoryUnspecified)
	if err != nil {
		return
	}
	w.file = file
	w.record(position)
}

// record notes that all writes before a position are on the disk.
func (w *witness) record(position uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.file == nil || position <= w.position {
		return
	}
	w.position = position
	content := binary.BigEndian.AppendUint64(nil, position)
	content = binary.BigEndian.AppendUint32(content, crc32.ChecksumIEEE(content))
	_, _ = w.file.WriteAt(content, 0)
}

// close closes the file. No write of the store may be in flight.
func (w *witness) close() {
	if w.file != nil {
		_ = w.file.Close()
	}
}

// readWitness returns the recorded position. It returns 0 if the file is missing, or if a power cut has torn it.
func readWitness(f vfs.FS, dir string) (uint64, error) {
	file, err := f.Open(f.PathJoin(dir, witnessFile))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer file.Close()
	content, err := io.ReadAll(file)
	if len(content) != 12 || crc32.ChecksumIEEE(content[:8]) != binary.BigEndian.Uint32(content[8:]) {
		return 0, err
	}
	return binary.BigEndian.Uint64(content), nil
}

// checkWitness returns the recorded position, or store.ErrCorrupt if the engine's files end before it.
// It opens the engine read-only, so that the operator can still put a missing file back.
func checkWitness(dir string, options *engine.Options) (uint64, error) {
	synced, err := readWitness(options.FS, dir)
	if synced == 0 {
		return 0, err
	}
	options = options.Clone()
	options.ReadOnly = true
	db, err := openEngine(dir, options)
	if err != nil {
		return 0, err
	}
	snapshot := db.NewSnapshot() // the engine reveals its position only as that of a snapshot
	found := uint64(db.Metrics().Snapshots.EarliestSeqNum)
	if err := errors.Join(snapshot.Close(), db.Close()); err != nil {
		return 0, err
	}
	if found < synced {
		return 0, fmt.Errorf("%w: the newest changes are lost, because a *.log or MANIFEST file is missing or damaged "+
			"(to accept that loss, delete %s)", store.ErrCorrupt, options.FS.PathJoin(dir, witnessFile))
	}
	return synced, nil
}
