package ranking

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/ranking/score"
	"github.com/placed-board/placed/store"
)

const (
	// tallyFormat must change with what is saved, and with how placements count. Nodes then ignore older files.
	tallyFormat = "rankings 2"
	// A tally is saved when it has read 1/saveShare of its size, so saving costs each placement the same on all boards.
	// It is also saved after unsavedMax placements, because a start reads those again.
	saveShare  = 32
	unsavedMax = 500_000
	// syncBytes is how much is written between two syncs. One large sync would delay the store's.
	syncBytes = 4 << 20
)

// errOutdated means that saved counts were made from another history than the store has.
var errOutdated = errors.New("they belong to another board, event or release")

// tallyFile keeps a tally between two runs of a node. It has a savedTally, the counts, and the CRC-32 of both.
type tallyFile struct {
	path  string
	epoch uint64
}

// savedTally says what the saved counts were made from.
type savedTally struct {
	Format  string
	Jobs    int // how many the rule had
	Blocks  map[board.BlockID]*tallied
	Follows followed
	Origin  history.Origin
}

// saveDue reports whether the tally can be saved, and whether that is worth it.
func (t *tally) saveDue() bool {
	return len(t.stale) == 0 && t.unsaved > min(t.counts.Size()/saveShare, unsavedMax)
}

// origin returns the Origin that saved counts have in a store.
func (f tallyFile) origin(ctx context.Context, st history.Reader, rule *history.Rule, saved *savedTally) (history.Origin, error) {
	origin := history.BoardOrigin(f.epoch).With(rule.Origin(saved.Jobs))
	for _, id := range slices.Sorted(maps.Keys(saved.Blocks)) {
		block, err := history.JournalOrigin(ctx, st, store.Block(id), max(saved.Blocks[id].Next, 1)-1)
		if err != nil {
			return 0, err
		}
		origin = origin.With(block)
	}
	groups, err := history.JournalOrigin(ctx, st, store.Groups(), saved.Follows.Version)
	return origin.With(groups), err
}

// save replaces the file. The tally must have no stale blocks.
func (f tallyFile) save(ctx context.Context, t *tally) (err error) {
	saved := savedTally{Format: tallyFormat, Jobs: len(t.rule.Jobs()), Blocks: t.blocks, Follows: t.follows}
	if saved.Origin, err = f.origin(ctx, t.store, t.rule, &saved); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(f.path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(f.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	writer, checksum := &syncingWriter{ctx: ctx, file: file}, crc32.NewIEEE()
	out := gob.NewEncoder(io.MultiWriter(writer, checksum))
	if err = out.Encode(&saved); err == nil {
		err = t.counts.Save(out)
	}
	if err == nil {
		_, err = writer.Write(checksum.Sum(nil))
	}
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), f.path)
}

// syncingWriter syncs its file after every syncBytes. It fails once its context has ended.
type syncingWriter struct {
	ctx      context.Context
	file     *os.File
	unsynced int
}

func (w *syncingWriter) Write(b []byte) (int, error) {
	n, err := w.file.Write(b)
	if w.unsynced += n; err == nil && w.unsynced >= syncBytes {
		w.unsynced, err = 0, errors.Join(w.file.Sync(), w.ctx.Err())
	}
	return n, err
}

// load fills an empty tally, which then has the rule of the file. If the file is of no use, unusable says why.
// err is a failure of the store; the file may then be good.
func (f tallyFile) load(ctx context.Context, t *tally, current *history.Rule) (unusable, err error) {
	file, unusable := os.Open(f.path)
	if unusable != nil {
		return unusable, nil
	}
	defer file.Close()
	content, unusable := checkedContent(file)
	if unusable != nil {
		return unusable, nil
	}
	in := gob.NewDecoder(content)
	var saved savedTally
	if unusable = in.Decode(&saved); unusable != nil {
		return unusable, nil
	}
	t.rule = history.NewRule(current.Jobs()[:min(saved.Jobs, len(current.Jobs()))])
	origin, err := f.origin(ctx, t.store, current, &saved)
	if err != nil {
		return nil, err
	}
	if saved.Format != tallyFormat || origin != saved.Origin || !t.sameEvent(current) {
		return errOutdated, nil
	}
	if t.counts, unusable = score.Load(in); unusable != nil {
		return unusable, nil
	}
	t.blocks, t.follows = map[board.BlockID]*tallied{}, saved.Follows
	maps.Copy(t.blocks, saved.Blocks)
	return nil, t.listBlocks(ctx)
}

// checkedContent verifies the checksum at the end of a file, and returns what comes before it.
func checkedContent(file *os.File) (io.Reader, error) {
	size, err := file.Seek(-crc32.Size, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	checksum, want := crc32.NewIEEE(), make([]byte, crc32.Size)
	if _, err := io.ReadFull(file, want); err != nil {
		return nil, err
	}
	if _, err := io.Copy(checksum, io.NewSectionReader(file, 0, size)); err != nil {
		return nil, err
	}
	if !bytes.Equal(checksum.Sum(nil), want) {
		return nil, fmt.Errorf("%s has a wrong checksum", file.Name())
	}
	return io.NewSectionReader(file, 0, size), nil
}

// exists reports whether there is a file to load.
func (f tallyFile) exists() bool {
	_, err := os.Stat(f.path)
	return err == nil
}
