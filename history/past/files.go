package past

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// fileFormat is part of the folder's name. Raise it when the content of the files changes, or what history.Rule hides.
const fileFormat = 2

// files keeps clips and indexes in the node's cache folder, in a folder for each block. They are derived from
// the store, so a file that is missing, damaged or out of date only costs time. Writes are therefore not synced.
type files struct {
	store history.Store
	dir   string // empty: nothing is kept
	epoch uint64
}

// fileID identifies a file.
type fileID struct {
	name   string
	source segment // what a clip was derived from
}

// newFiles deletes the files of other releases, and of boards that a reset, a restore or an import has replaced.
func newFiles(st history.Store, cacheDir string, epoch uint64) *files {
	f := &files{store: st, epoch: epoch}
	if cacheDir == "" {
		return f
	}
	parent, name := filepath.Join(cacheDir, "past"), fmt.Sprintf("%016x-%d", epoch, fileFormat)
	boards, _ := os.ReadDir(parent)
	for _, other := range boards {
		if other.Name() != name {
			_ = os.RemoveAll(filepath.Join(parent, other.Name())) // the next start tries again
		}
	}
	f.dir = filepath.Join(parent, name)
	return f
}

// BoardsDir returns a folder for finished past boards, or "" if the node keeps no files. It is deleted when the epoch changes.
func (p *Past) BoardsDir() string {
	if p.files.dir == "" {
		return ""
	}
	return filepath.Join(p.files.dir, "boards")
}

// boardsFreeMin is how many bytes of the store's disk finished boards leave free. The store refuses placements at a quarter of that.
const boardsFreeMin = 1 << 30

// HasSpace reports whether placements can spare disk space for finished boards.
func (p *Past) HasSpace(ctx context.Context) bool {
	health := p.store.Health(ctx)
	unknown := health.FreeBytes == 0
	return !health.LowSpace && (unknown || health.FreeBytes >= boardsFreeMin)
}

func (f *files) checksum(file fileID, content []byte) []byte {
	identity := crc32.ChecksumIEEE(fmt.Appendln(nil, f.epoch, file.name, file.source))
	return binary.LittleEndian.AppendUint32(nil, crc32.Update(identity, crc32.IEEETable, content))
}

// read returns a file's content. ok is false if it is missing or damaged, or was derived from something else.
func (f *files) read(file fileID) (content []byte, ok bool) {
	if f.dir == "" {
		return nil, false
	}
	stored, err := os.ReadFile(filepath.Join(f.dir, file.name))
	if err != nil || len(stored) < crc32.Size {
		return nil, false
	}
	content = stored[crc32.Size:]
	return content, bytes.Equal(stored[:crc32.Size], f.checksum(file, content))
}

// writable reports whether files are kept, and whether placements can spare the space.
func (f *files) writable(ctx context.Context) bool {
	return f.dir != "" && !f.store.Health(ctx).LowSpace
}

// write replaces a file. It does nothing unless files are writable.
func (f *files) write(ctx context.Context, file fileID, content []byte) error {
	if !f.writable(ctx) {
		return nil
	}
	path := filepath.Join(f.dir, file.name)
	unfinished := filepath.Join(filepath.Dir(path), "unfinished")
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(unfinished, append(f.checksum(file, content), content...), 0o600); err != nil {
		return err
	}
	_ = os.Remove(path) // ext4 writes a file to the disk at once if it replaces another
	return os.Rename(unfinished, path)
}

func (b *block) indexFile() fileID { return fileID{name: fmt.Sprintf("%d/index", b.id)} }

func (b *block) clipFile(n int, s segment) fileID {
	return fileID{name: fmt.Sprintf("%d/clip-%d", b.id, n), source: s}
}

// blockIndex is what a block needs to continue after a restart.
type blockIndex struct {
	Segments []segment
	Patches  blockPatches
	Version  uint64         // of the newest commit that had been read
	Origin   history.Origin // of the journal up to that commit
}

// load continues from the block's index file. If there is no valid one, it reads all checkpoints.
func (b *block) load(ctx context.Context) error {
	index, last, err := b.readIndex(ctx)
	if errors.Is(err, store.ErrNotFound) {
		index, last = blockIndex{}, store.Checkpoint{}
	} else if err != nil {
		return err
	}
	b.segments, b.patches = index.Segments, index.Patches
	b.startTail(&last)
	_, err = b.readSegments(ctx)
	b.loaded = err == nil
	return err
}

// readIndex returns the block's index and its last checkpoint. The error wraps store.ErrNotFound if no file fits the store.
func (b *block) readIndex(ctx context.Context) (index blockIndex, last store.Checkpoint, err error) {
	content, ok := b.files.read(b.indexFile())
	if !ok || gob.NewDecoder(bytes.NewReader(content)).Decode(&index) != nil {
		return index, last, store.ErrNotFound
	}
	origin, err := b.originOf(ctx, index.Version)
	if err != nil {
		return index, last, err
	}
	n := len(index.Segments)
	if last, err = b.checkpoint(ctx, n); err != nil {
		return index, last, err
	}
	if origin != index.Origin || n > 0 && last.Segment != index.Segments[n-1].Segment {
		return index, last, store.ErrNotFound
	}
	return index, last, nil
}

// originOf returns the origin of the block's journal up to a version.
func (b *block) originOf(ctx context.Context, version uint64) (history.Origin, error) {
	return history.JournalOrigin(ctx, b.store, store.Block(b.id), version)
}

// save writes the block's index file if that lacks something. If the disk refuses it, the next change tries again.
func (b *block) save(ctx context.Context) {
	if !b.unsaved || !b.files.writable(ctx) {
		return
	}
	origin, err := b.originOf(ctx, b.tail.Version)
	index := blockIndex{Segments: b.segments, Patches: b.patches, Version: b.tail.Version, Origin: origin}
	var content bytes.Buffer
	if err == nil && gob.NewEncoder(&content).Encode(index) == nil {
		_ = b.files.write(ctx, b.indexFile(), content.Bytes())
		b.unsaved = false
	}
}

// prepare writes the next clip that has no file, and reports whether there was one. It takes the lock itself.
func (b *block) prepare(ctx context.Context) (found bool, _ error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for ; b.prepared < len(b.segments) && b.files.writable(ctx); b.prepared++ {
		file := b.clipFile(b.prepared, b.segments[b.prepared])
		if _, err := os.Stat(filepath.Join(b.files.dir, file.name)); err == nil {
			continue
		}
		c, err := b.readClip(ctx, b.prepared)
		if err != nil {
			return true, err
		}
		return true, b.files.write(ctx, file, c.bytes)
	}
	return false, nil
}
