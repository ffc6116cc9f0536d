package pastcache

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/board"
)

// A file has a drawing's body, a storedBlock for each block, a footer, and a checksum of its name and of all that.

// fileFormat is part of each checksum. Raise it when the content of the files changes.
const fileFormat = 1

// nameFormat has a board's time, rectangle, shrink, hash and format.
const nameFormat = "%d-%d,%d,%d,%d-%d-%x.%s"

var errDamaged = errors.New("the file is damaged")

type storedBlock struct {
	ID    board.BlockID
	Drawn drawnBlock
}

type footer struct {
	SettingsHash uint64
	BodyBytes    uint32
}

func fileName(key Key, hash uint64) string {
	r := key.View.Rect
	return fmt.Sprintf(nameFormat, key.AtMs, r.X, r.Y, r.Width, r.Height, key.View.Shrink, hash, key.Format)
}

// parseName is the inverse of fileName. ok is false for any other name.
func parseName(name string) (key Key, hash uint64, ok bool) {
	r := &key.View.Rect
	_, err := fmt.Sscanf(name, nameFormat,
		&key.AtMs, &r.X, &r.Y, &r.Width, &r.Height, &key.View.Shrink, &hash, &key.Format)
	knownFormat := key.Format == Packed || key.Format == PNG
	return key, hash, err == nil && knownFormat && name == fileName(key, hash)
}

func (c *Cache) path(key Key, info Info) string {
	return filepath.Join(c.folder.BoardsDir(), fileName(key, info.Hash))
}

// listFiles returns an entry for each board in a folder. It reads no file.
func listFiles(dir string) map[Key]entry {
	entries := map[Key]entry{}
	files, _ := os.ReadDir(dir) // the folder may not exist yet
	for _, file := range files {
		key, hash, ok := parseName(file.Name())
		stat, err := file.Info()
		if ok && err == nil {
			entries[key] = entry{
				Info:      Info{Hash: hash},
				fileBytes: stat.Size(),
				rule:      unchecked,
				usedAt:    stat.ModTime(),
			}
		}
	}
	return entries
}

// checksum is a CRC of fileFormat, a file's name, and the bytes that were written to it.
type checksum uint32

func newChecksum(path string) checksum {
	prefix := fmt.Appendln(nil, fileFormat, filepath.Base(path))
	return checksum(crc32.ChecksumIEEE(prefix))
}

// Write implements io.Writer.
func (c *checksum) Write(b []byte) (int, error) {
	*c = checksum(crc32.Update(uint32(*c), crc32.IEEETable, b))
	return len(b), nil
}

// fileBytes returns the size of a drawing's file.
func fileBytes(d *drawing) int64 {
	return int64(len(d.body) + len(d.blocks)*binary.Size(storedBlock{}) + binary.Size(footer{}) + crc32.Size)
}

// writeFile stores a drawing. It does not sync, because the checksum reveals a file that a crash has cut short.
func writeFile(path string, d *drawing) error {
	blocks := make([]storedBlock, 0, len(d.blocks))
	for id, drawn := range d.blocks {
		blocks = append(blocks, storedBlock{ID: id, Drawn: drawn})
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	sum := newChecksum(path)
	write := func(data any) error { return binary.Write(io.MultiWriter(file, &sum), binary.LittleEndian, data) }
	end := footer{SettingsHash: d.settingsHash, BodyBytes: uint32(len(d.body))}
	contentErr := errors.Join(write(d.body), write(blocks), write(end))
	sumErr := write(sum)
	err = errors.Join(contentErr, sumErr, file.Close())
	if err != nil {
		_ = os.Remove(path)
	}
	return err
}

// readFile returns a stored drawing.
func readFile(path string) (*drawing, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if err := verify(path, bytes.NewReader(content), int64(len(content))); err != nil {
		return nil, err
	}
	var end footer
	footerAt := len(content) - crc32.Size - binary.Size(end)
	if _, err := binary.Decode(content[footerAt:], binary.LittleEndian, &end); err != nil {
		return nil, err
	}
	index := content[end.BodyBytes:footerAt]
	blocks := make([]storedBlock, len(index)/binary.Size(storedBlock{}))
	if _, err := binary.Decode(index, binary.LittleEndian, blocks); err != nil {
		return nil, err
	}
	d := &drawing{body: content[:end.BodyBytes], settingsHash: end.SettingsHash, blocks: map[board.BlockID]drawnBlock{}}
	for _, b := range blocks {
		d.blocks[b.ID] = b.Drawn
	}
	return d, nil
}

// verify compares a file with its checksum.
func verify(path string, file io.Reader, size int64) error {
	sum := newChecksum(path)
	if _, err := io.CopyN(&sum, file, size-crc32.Size); err != nil {
		return errDamaged
	}
	var stored checksum
	err := binary.Read(file, binary.LittleEndian, &stored)
	if err != nil || stored != sum {
		return errDamaged
	}
	return nil
}

// openChecked opens a file, unless it is damaged.
func openChecked(path string) (*os.File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	stat, err := file.Stat()
	if err == nil {
		err = verify(path, file, stat.Size())
	}
	if err != nil {
		_ = file.Close()
		return nil, err
	}
	return file, nil
}
