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

// snapshotSlots is how many snapshots of a block are kept. A slot is a row of the table snapshots.
// store.Store promises two snapshots. The spare slots let an old and a new owner write at the same time.
const snapshotSlots = 4

// snapshotWrite is a plain write. It leaves the timestamp to Cassandra, which may be set up to refuse the timestamps of
// clients. So if two nodes write into the same slot, the later write wins, whatever its version. At worst, one new
// snapshot is lost.
const (
	snapshotSlotList = "SELECT slot, version FROM KEYSPACE.snapshots WHERE block = ?"
	snapshotRead     = "SELECT version, data FROM KEYSPACE.snapshots WHERE block = ? AND slot = ?"
	snapshotWrite    = "INSERT INTO KEYSPACE.snapshots (block, slot, version, data) VALUES (?, ?, ?, ?)"
)

// slot says which snapshot a row of the table snapshots holds. Version 0 means that the slot is empty.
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
		var index int
		var version int64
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

// PutSnapshot implements store.Store. It replaces a snapshot of the same version, or else the oldest snapshot.
// It does nothing if all slots hold newer snapshots.
func (s *Store) PutSnapshot(ctx context.Context, b board.BlockID, snap store.Snapshot) error {
	if err := snap.Validate(); err != nil {
		return err
	}
	slots, err := s.listSlots(ctx, b)
	if err != nil {
		return err
	}
	target := slots[len(slots)-1] // the oldest, or an empty one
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
	s.recordHint(store.Block(b), slots[0].version) // the journal's head is probably near the newest snapshot
	for _, sl := range slots {
		if sl.version == 0 || sl.version > maxVersion {
			continue
		}
		snap, valid, err := s.readSnapshot(ctx, b, sl.index)
		if err != nil {
			return store.Snapshot{}, err
		}
		if valid && snap.Version <= maxVersion { // the slot may have been overwritten since it was listed
			return snap, nil
		}
	}
	return store.Snapshot{}, fmt.Errorf("cassandra: snapshot of %s up to version %d: %w",
		store.Block(b), maxVersion, store.ErrNotFound)
}

// readSnapshot reads one slot. valid is false if the slot is empty or fails its checksum.
func (s *Store) readSnapshot(ctx context.Context, b board.BlockID, index int) (_ store.Snapshot, valid bool, _ error) {
	var version int64
	var data []byte
	what := "snapshot of " + store.Block(b).String()
	err := s.request(ctx, requestKind{opSnapshot, store.ClassBlock}, what, func() error {
		return s.query(ctx, snapshotRead, int(b), index).Scan(&version, &data)
	})
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return store.Snapshot{}, false, err
	}
	snap, valid := decodeSnapshot(uint64(version), data)
	return snap, valid, nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// snapshotCRC returns the checksum of a snapshot. It also covers the version, which is stored in another column.
func snapshotCRC(version uint64, data []byte) uint32 {
	versionCRC := crc32.Checksum(binary.LittleEndian.AppendUint64(nil, version), castagnoli)
	return crc32.Update(versionCRC, castagnoli, data)
}

// encodeSnapshot puts the checksum before the data.
func encodeSnapshot(s *store.Snapshot) []byte {
	b := make([]byte, 0, crc32.Size+len(s.Data))
	b = binary.LittleEndian.AppendUint32(b, snapshotCRC(s.Version, s.Data))
	return append(b, s.Data...)
}

func decodeSnapshot(version uint64, b []byte) (_ store.Snapshot, valid bool) {
	if len(b) < crc32.Size {
		return store.Snapshot{}, false
	}
	checksum, data := binary.LittleEndian.Uint32(b), b[crc32.Size:]
	if checksum != snapshotCRC(version, data) {
		return store.Snapshot{}, false
	}
	return store.Snapshot{Version: version, Data: data}, true
}
