package ranking

import (
	"context"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/store"
)

const (
	// tallyFormat must change with what is saved, and with how placements count. Nodes then ignore older files.
	tallyFormat = "rankings 2"
	// A tally is saved when its unsaved placements and follows exceed 1/saveShare of score.Counts.Size.
	// So the cost of saving, divided by the placements, is the same on small and large boards.
	saveShare = 32
	// A tally is also saved after unsavedMax placements, because a start or a failover has to read those again.
	unsavedMax = 500_000
	// writeRetryAfter is how long a node does not write its file after a failure, so that a broken disk costs little.
	writeRetryAfter = time.Minute
	// syncBytes is how much is written between two syncs. One large sync would delay those of the store.
	syncBytes = 4 << 20
	// originReaders is how many blocks' origins are read at once. Each is a round trip to the store.
	originReaders = 4
)

// Reasons why a file is of no use.
var (
	errOutdated   = errors.New("they are from before a restore, or belong to another event or release")
	errOtherBoard = errors.New("the file belongs to another board")
	errDamaged    = errors.New("the file is damaged")
)

// unusableFileError means that the file is missing, damaged or outdated.
type unusableFileError struct{ reason error }

func (e unusableFileError) Error() string { return e.reason.Error() }

// tallyFile keeps a tally between two runs of a node. It has a fileHeader, the counts, and the CRC-32 of both.
type tallyFile struct {
	path      string // "" if the node has no cache folder
	epoch     uint64
	createdMs int64 // of the board
	// besideStore says that the store lies in the same data directory.
	// Only a reset or an import then leaves the file of another board there, which is normal.
	besideStore bool
}

// fileHeader says what the saved counts were made from.
type fileHeader struct {
	Format  string
	Jobs    int // how many jobs the tally's rule had
	Blocks  map[board.BlockID]*blockProgress
	Follows followProgress
	Origin  history.Origin

	// These fields identify the board without a read of the store. They are 0 in the files of releases up to 0.6.0.
	Epoch     uint64
	CreatedMs int64
}

// progress returns how many jobs and journal entries the counts include.
func (h *fileHeader) progress() uint64 {
	sum := uint64(h.Jobs) + h.Follows.Version
	for _, block := range h.Blocks {
		sum += block.Next
	}
	return sum
}

func newTallyFile(cfg Config) tallyFile {
	if cfg.CacheDir == "" {
		return tallyFile{}
	}
	return tallyFile{
		path: filepath.Join(cfg.CacheDir, "rankings"), epoch: cfg.Epoch, createdMs: cfg.CreatedMs,
		besideStore: !cfg.Store.Capabilities().Shared,
	}
}

// enabled reports whether the node saves its tally.
func (f tallyFile) enabled() bool { return f.path != "" }

// exists reports whether there is a file to load.
func (f tallyFile) exists() bool {
	_, err := os.Stat(f.path)
	return err == nil
}

// remove deletes the file, if there is one. If that fails, the next save replaces it.
func (f tallyFile) remove() { _ = os.Remove(f.path) }

// worthSaving reports whether enough has been counted since the last save.
func (t *tally) worthSaving() bool { return t.unsaved > min(t.counts.Size()/saveShare, unsavedMax) }

// origin returns a hash of the jobs and the journal entries that a header says were counted.
// It reads those entries from the store, so the hash differs from the saved one if the store has another history.
func (f tallyFile) origin(
	ctx context.Context, st history.Reader, rule *history.Rule, header *fileHeader,
) (history.Origin, error) {
	ids := slices.Sorted(maps.Keys(header.Blocks))
	ofBlocks := make([]history.Origin, len(ids))
	err := worker.InParallel(originReaders, len(ids), func(i int) (err error) {
		lastCounted := max(header.Blocks[ids[i]].Next, 1) - 1
		ofBlocks[i], err = history.JournalOrigin(ctx, st, store.Block(ids[i]), lastCounted)
		return err
	})
	if err != nil {
		return 0, err
	}
	origin := history.BoardOrigin(f.epoch).With(rule.Origin(header.Jobs))
	for _, ofBlock := range ofBlocks {
		origin = origin.With(ofBlock)
	}
	ofGroups, err := history.JournalOrigin(ctx, st, store.Groups(), header.Follows.Version)
	return origin.With(ofGroups), err
}

// header returns the header for saving a tally, which must have no stale blocks. It reads the store.
func (f tallyFile) header(ctx context.Context, t *tally) (header *fileHeader, err error) {
	header = &fileHeader{
		Format: tallyFormat, Jobs: len(t.rule.Jobs()), Blocks: t.blocks, Follows: t.follows,
		Epoch: f.epoch, CreatedMs: f.createdMs,
	}
	header.Origin, err = f.origin(ctx, t.store, t.rule, header)
	return header, err
}

// save replaces the file.
func (f tallyFile) save(ctx context.Context, header *fileHeader, counts *score.Counts) error {
	write := func(w io.Writer) error { return writeTally(w, header, counts) }
	acceptAny := func(string) error { return nil }
	return f.replace(ctx, write, acceptAny)
}

// replace lets write fill a temporary file. If check accepts the file at that path, it replaces the node's file.
func (f tallyFile) replace(ctx context.Context, write func(io.Writer) error, check func(path string) error) error {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o700); err != nil {
		return err
	}
	file, err := safefile.Create(safefile.Options{Temp: f.path + ".new", ReuseTemp: true})
	if err != nil {
		return err
	}
	defer file.Discard()
	if err := write(&syncingWriter{ctx: ctx, file: file.File}); err != nil {
		return err
	}
	if err := check(file.Name()); err != nil {
		return err
	}
	return file.Commit(f.path)
}

// writeTally writes the content of a tallyFile.
func writeTally(w io.Writer, header *fileHeader, counts *score.Counts) error {
	checksum := crc32.NewIEEE()
	encoder := gob.NewEncoder(io.MultiWriter(w, checksum))
	if err := encoder.Encode(header); err != nil {
		return err
	}
	if err := counts.Save(encoder); err != nil {
		return err
	}
	_, err := w.Write(checksum.Sum(nil))
	return err
}

// syncingWriter syncs its file after every syncBytes. It fails once its context has ended.
type syncingWriter struct {
	ctx      context.Context
	file     *os.File
	unsynced int // bytes
}

func (w *syncingWriter) Write(b []byte) (int, error) {
	n, err := w.file.Write(b)
	w.unsynced += n
	if err != nil || w.unsynced < syncBytes {
		return n, err
	}
	w.unsynced = 0
	return n, errors.Join(w.file.Sync(), w.ctx.Err())
}

// load fills an empty tally from the file. The tally gets the rule that it had when it was saved.
// If the file is of no use, the error is an unusableFileError. Any other error is a failure of the store.
func (f tallyFile) load(ctx context.Context, t *tally, current *history.Rule) error {
	file, err := os.Open(f.path)
	if err != nil {
		return unusableFileError{err}
	}
	defer file.Close()
	header, decoder, err := f.readHeader(file)
	if err != nil {
		return unusableFileError{err}
	}

	origin, err := f.origin(ctx, t.store, current, header)
	if err != nil {
		return err
	}
	jobs := current.Jobs()
	savedRule := history.NewRule(jobs[:min(header.Jobs, len(jobs))])
	if header.Origin != origin || !current.SameEvent(savedRule) {
		return unusableFileError{errOutdated}
	}
	counts, err := score.Load(decoder)
	if err != nil {
		return unusableFileError{err}
	}

	t.rule = savedRule
	t.counts = counts
	t.follows = header.Follows
	t.blocks = map[board.BlockID]*blockProgress{} // header.Blocks may be nil
	maps.Copy(t.blocks, header.Blocks)
	return t.addStoredBlocks(ctx)
}

// describe returns the offer of the file at a path. It fails if the file is of no use, as far as it can tell
// without the store.
func (f tallyFile) describe(path string) (Offer, error) {
	file, err := os.Open(path)
	if err != nil {
		return Offer{}, err
	}
	defer file.Close()
	header, _, err := f.readHeader(file)
	if err != nil {
		return Offer{}, err
	}
	checksum, contentBytes, err := readChecksum(file)
	if err != nil {
		return Offer{}, err
	}
	return Offer{
		Format: header.Format, Bytes: contentBytes + crc32.Size, Checksum: checksum,
		Jobs: header.Jobs, Progress: header.progress(),
	}, nil
}

// readPart returns a part of the file. It fails if another file has replaced the one that the query names.
func (f tallyFile) readPart(query PartQuery) ([]byte, error) {
	file, err := os.Open(f.path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	checksum, _, err := readChecksum(file)
	if err != nil {
		return nil, err
	}
	if checksum != query.Checksum {
		return nil, errors.New("history: the node has saved newer rankings")
	}
	part := make([]byte, partBytes)
	n, err := file.ReadAt(part, query.Offset)
	if errors.Is(err, io.EOF) { // the last part is shorter
		err = nil
	}
	return part[:n], err
}

// readHeader checks that a file is intact, and belongs to this board and release. The decoder then reads the counts.
func (f tallyFile) readHeader(file *os.File) (*fileHeader, *gob.Decoder, error) {
	content, err := checkedContent(file)
	if err != nil {
		return nil, nil, err
	}
	decoder := gob.NewDecoder(content)
	header := &fileHeader{}
	if err := decoder.Decode(header); err != nil || header.Format != tallyFormat {
		return nil, nil, errOutdated // the checksum is right, so another release has written the file
	}
	switch {
	case header.Epoch == 0 || header.Epoch == f.epoch: // load checks a file without an epoch by its origin
		return header, decoder, nil
	case header.CreatedMs == f.createdMs || f.besideStore: // a restore changes the epoch, but keeps CreatedMs
		return nil, nil, errOutdated
	default:
		return nil, nil, errOtherBoard
	}
}

// checkedContent verifies the checksum at the end of a file, and returns what comes before it.
func checkedContent(file *os.File) (io.Reader, error) {
	want, contentBytes, err := readChecksum(file)
	if err != nil {
		return nil, err
	}
	checksum := crc32.NewIEEE()
	if _, err := io.Copy(checksum, io.NewSectionReader(file, 0, contentBytes)); err != nil {
		return nil, err
	}
	if checksum.Sum32() != want {
		return nil, errDamaged
	}
	return io.NewSectionReader(file, 0, contentBytes), nil
}

// readChecksum returns the checksum at the end of a file, and how many bytes come before it.
func readChecksum(file *os.File) (checksum uint32, contentBytes int64, err error) {
	info, err := file.Stat()
	if err != nil {
		return 0, 0, err
	}
	contentBytes = info.Size() - crc32.Size
	if contentBytes <= 0 {
		return 0, 0, errDamaged
	}
	err = binary.Read(io.NewSectionReader(file, contentBytes, crc32.Size), binary.BigEndian, &checksum)
	return checksum, contentBytes, err
}
