package replay

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/services/history"
)

const (
	// fileFormat is part of the folder's name.
	// Raise it when the content of the files changes, or what history.Rule hides.
	fileFormat = 2
	// boardsFreeMin is how many bytes must stay free on the store's disk when callers save past boards.
	// The store refuses placements at a quarter of that.
	boardsFreeMin = 1 << 30
)

var (
	errDamaged    = errors.New("the file is damaged or outdated")
	errNotWritten = errors.New("a file was not written")
)

// files keeps the blocks' clips and index files in the node's cache folder. Each block has a folder there.
// A file begins with a checksum. The files are derived from the store, so one that is missing, damaged or
// out of date only costs time. That is why writes are not synced.
type files struct {
	store history.Store
	dir   string // empty if the node keeps no files
	epoch uint64

	warnings *filewarn.Warnings
}

// fileID identifies a file.
type fileID struct {
	name   string  // relative to files.dir
	source segment // for a clip: what it was derived from
}

func (b *block) indexFile() fileID { return fileID{name: fmt.Sprintf("%d/index", b.id)} }

func (b *block) clipFile(n int, s segment) fileID {
	return fileID{name: fmt.Sprintf("%d/clip-%d", b.id, n), source: s}
}

// newFiles returns the files of the board with an epoch.
// It deletes those of other formats, and those of boards that a reset, a restore or an import has replaced.
func newFiles(st history.Store, cacheDir string, epoch uint64, log *slog.Logger) *files {
	warnings := filewarn.New(log, "cannot save the files from which past boards are drawn, so they load slowly")
	f := &files{store: st, epoch: epoch, warnings: warnings}
	if cacheDir == "" {
		return f
	}
	parent := filepath.Join(cacheDir, "past")
	name := fmt.Sprintf("%016x-%d", epoch, fileFormat)
	folders, _ := os.ReadDir(parent) // it may not exist yet
	for _, other := range folders {
		if other.Name() != name {
			_ = os.RemoveAll(filepath.Join(parent, other.Name())) // if this fails, the next start tries again
		}
	}
	f.dir = filepath.Join(parent, name)
	return f
}

// BoardsDir returns a folder in which callers may save past boards, or "" if the node keeps no files.
// The folder is deleted when the epoch changes.
func (p *Past) BoardsDir() string {
	if p.files.dir == "" {
		return ""
	}
	return filepath.Join(p.files.dir, "boards")
}

// HasSpace reports whether the disk has room for more files in BoardsDir, besides what placements need.
func (p *Past) HasSpace(ctx context.Context) bool {
	health := p.store.Health(ctx)
	unknown := health.FreeBytes == 0
	return !health.LowSpace && (unknown || health.FreeBytes >= boardsFreeMin)
}

// Warnings returns sentences for the status about files that were damaged or could not be written.
func (p *Past) Warnings() []string { return p.files.warnings.Current() }

func (f *files) path(file fileID) string { return filepath.Join(f.dir, file.name) }

// checksum covers a file's identity as well as its content. So it also reveals a file of another board or segment.
func (f *files) checksum(file fileID, content []byte) []byte {
	sum := crc32.ChecksumIEEE(fmt.Appendln(nil, f.epoch, file.name, file.source))
	sum = crc32.Update(sum, crc32.IEEETable, content)
	return binary.LittleEndian.AppendUint32(nil, sum)
}

// exists reports whether a file is there. It does not check the content.
func (f *files) exists(file fileID) bool {
	_, err := os.Stat(f.path(file))
	return err == nil
}

// read returns a file's content. ok is false if it is missing or damaged, or was derived from something else.
func (f *files) read(file fileID) (content []byte, ok bool) {
	if f.dir == "" {
		return nil, false
	}
	stored, err := os.ReadFile(f.path(file))
	if err != nil {
		return nil, false
	}
	if len(stored) < crc32.Size || !bytes.Equal(stored[:crc32.Size], f.checksum(file, stored[crc32.Size:])) {
		f.warnings.NoteUnusable(f.path(file), errDamaged)
		return nil, false
	}
	return stored[crc32.Size:], true
}

// writable reports whether the node keeps files, and the disk is not short of space for placements.
func (f *files) writable(ctx context.Context) bool {
	return f.dir != "" && !f.store.Health(ctx).LowSpace
}

// write replaces a file. It does nothing unless files are writable. An error wraps errNotWritten.
func (f *files) write(ctx context.Context, file fileID, content []byte) error {
	if !f.writable(ctx) {
		return nil
	}
	path := f.path(file)
	err := os.MkdirAll(filepath.Dir(path), 0o700)
	if err == nil {
		unfinished := filepath.Join(filepath.Dir(path), "unfinished")
		stored := append(f.checksum(file, content), content...)
		err = safefile.Replace(path, stored, safefile.Options{Temp: unfinished, ReuseTemp: true, Disposable: true})
	}
	f.warnings.NoteWrite(err)
	if err != nil {
		return fmt.Errorf("%w: %w", errNotWritten, err)
	}
	return nil
}
