package replay

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// blockIndex is the content of a block's index file: what the block needs to continue after a restart.
type blockIndex struct {
	Segments []segment
	Tail     *savedTail // nil in the files of releases up to 0.5.0
	Patches  blockPatches
	Version  uint64         // of the newest commit that had been read
	Origin   history.Origin // of the journal up to that commit
}

// load reads the block's index file, and the checkpoints that it lacks. Without a valid file, it reads all of them.
func (b *block) load(ctx context.Context) error {
	index, lastCheckpoint, err := b.readIndex(ctx)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	b.segments = index.Segments
	b.patches = index.Patches
	b.startTail(&lastCheckpoint)
	if index.Tail != nil && len(index.Tail.Commits) > 0 {
		b.restoreTail(index.Tail, index.Origin)
	}
	if _, err := b.readNewCheckpoints(ctx); err != nil {
		return err
	}
	b.loaded = true
	return nil
}

// readIndex returns the block's index, and the last checkpoint that it knows.
// If no file fits the store, both are empty, and the error wraps store.ErrNotFound.
func (b *block) readIndex(ctx context.Context) (blockIndex, store.Checkpoint, error) {
	fail := func(err error) (blockIndex, store.Checkpoint, error) { return blockIndex{}, store.Checkpoint{}, err }
	content, ok := b.files.read(b.indexFile())
	if !ok {
		return fail(store.ErrNotFound)
	}
	var index blockIndex
	if err := gob.NewDecoder(bytes.NewReader(content)).Decode(&index); err != nil {
		return fail(store.ErrNotFound)
	}
	origin, err := b.originOf(ctx, index.Version)
	if err != nil {
		return fail(err)
	}
	count := len(index.Segments)
	last, err := b.readCheckpoint(ctx, count)
	if err != nil {
		return fail(err)
	}
	sameCheckpoint := count == 0 || last.Segment == index.Segments[count-1].Segment
	if origin != index.Origin || !sameCheckpoint {
		return fail(store.ErrNotFound)
	}
	return index, last, nil
}

// saveIndex writes the block's index file if that is outdated. A failure only makes the next start slower.
func (b *block) saveIndex(ctx context.Context) {
	if !b.indexOutdated || !b.files.writable(ctx) {
		return
	}
	index := blockIndex{
		Segments: b.segments, Tail: b.saveTail(), Patches: b.patches, Version: b.tail.Version, Origin: b.tailOrigin,
	}
	var content bytes.Buffer
	if err := gob.NewEncoder(&content).Encode(index); err != nil {
		return
	}
	_ = b.files.write(ctx, b.indexFile(), content.Bytes()) // if the disk refuses it, the next change tries again
	b.indexOutdated = false
}
