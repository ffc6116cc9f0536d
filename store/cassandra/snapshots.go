package cassandra

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// snapshotSlots is how many snapshots of a block are kept. store.Store promises two. The spare slots make it safe for
// an old and a new owner to write at the same time.
const snapshotSlots = 4

// Unconditional writes leave timestamps to Cassandra, because its guardrails can refuse those of clients. If two nodes write a snapshot into one slot,
// the later write wins, whatever its version. At worst one new snapshot is lost. The other slots are untouched.
const (
	blockInsert   = "INSERT INTO KEYSPACE.blocks (board, block) VALUES (?, ?)"
	blockMarkSeen = "INSERT INTO KEYSPACE.blocks (board, block, seen) VALUES (?, ?, true)"
	blockList     = "SELECT block, seen FROM KEYSPACE.blocks WHERE board = ?"

	snapshotSlotList = "SELECT slot, version FROM KEYSPACE.snapshots WHERE block = ?"
	snapshotRead     = "SELECT version, data FROM KEYSPACE.snapshots WHERE block = ? AND slot = ?"
	snapshotWrite    = "INSERT INTO KEYSPACE.snapshots (block, slot, version, data) VALUES (?, ?, ?, ?)"
)

// slot holds one snapshot of a block. Version 0 means empty.
type slot struct {
	index   int
	version uint64
}

// listSlots returns a block's slots, newest version first, the empty ones last.
func (s *Store) listSlots(ctx context.Context, b board.BlockID) ([]slot, error) {
	slots := make([]slot, snapshotSlots)
	for i := range slots {
		slots[i].index = i
	}
	what := "list the snapshots of " + store.Block(b).String()
	err := s.request(ctx, requestKind{opSnapshots, store.ClassBlock}, what, func() error {
		it := s.query(ctx, snapshotSlotList, int(b)).Iter()
		index, version := 0, int64(0)
		for it.Scan(&index, &version) {
			if index >= 0 && index < snapshotSlots {
				slots[index] = slot{index, uint64(version)}
			}
		}
		return it.Close()
	})
	slices.SortStableFunc(slots, func(a, b slot) int { return cmp.Compare(b.version, a.version) })
	return slots, err
}

// PutSnapshot implements store.Store: it overwrites the slot with the lowest version, and does nothing when all of them are
// newer than snap. One of the same version is replaced.
func (s *Store) PutSnapshot(ctx context.Context, b board.BlockID, snap store.Snapshot) error {
	if err := snap.Validate(); err != nil {
		return err
	}
	slots, err := s.listSlots(ctx, b)
	if err != nil {
		return err
	}
	target := slots[len(slots)-1]
	for _, sl := range slots {
		if sl.version == snap.Version {
			target = sl
		}
	}
	if snap.Version < target.version {
		return nil
	}
	what := "write a snapshot of " + store.Block(b).String()
	return s.request(ctx, requestKind{opPutSnapshot, store.ClassBlock}, what, func() error {
		return s.query(ctx, snapshotWrite, int(b), target.index, int64(snap.Version), encodeSnapshot(&snap)).Exec()
	})
}

// Snapshot implements store.Store.
func (s *Store) Snapshot(ctx context.Context, b board.BlockID, maxVersion uint64) (store.Snapshot, error) {
	slots, err := s.listSlots(ctx, b)
	if err != nil {
		return store.Snapshot{}, err
	}
	s.recordHint(store.Block(b), slots[0].version)
	for _, sl := range slots {
		if sl.version == 0 || sl.version > maxVersion {
			continue
		}
		var v int64
		var data []byte
		err := s.request(ctx, requestKind{opSnapshot, store.ClassBlock}, "snapshot of "+store.Block(b).String(), func() error {
			return s.query(ctx, snapshotRead, int(b), sl.index).Scan(&v, &data)
		})
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return store.Snapshot{}, err
		}
		if snap, ok := decodeSnapshot(uint64(v), data); ok && snap.Version <= maxVersion {
			return snap, nil
		}
	}
	return store.Snapshot{}, fmt.Errorf("cassandra: snapshot of %s up to version %d: %w", store.Block(b), maxVersion, store.ErrNotFound)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// snapshotCRC covers the version too: it is stored in another column.
func snapshotCRC(version uint64, data []byte) uint32 {
	return crc32.Update(crc32.Checksum(binary.LittleEndian.AppendUint64(nil, version), castagnoli), castagnoli, data)
}

// encodeSnapshot puts the checksum before the data.
func encodeSnapshot(s *store.Snapshot) []byte {
	b := make([]byte, 0, 4+len(s.Data))
	return append(binary.LittleEndian.AppendUint32(b, snapshotCRC(s.Version, s.Data)), s.Data...)
}

func decodeSnapshot(version uint64, b []byte) (store.Snapshot, bool) {
	if len(b) < 4 || binary.LittleEndian.Uint32(b) != snapshotCRC(version, b[4:]) {
		return store.Snapshot{}, false
	}
	return store.Snapshot{Version: version, Data: b[4:]}, true
}
