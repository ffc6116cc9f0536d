package backup

import (
	"archive/tar"
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/store"
)

// Check reads an archive to its end and compares it with its manifest and sums; an error wraps ErrDamaged.
func Check(r io.Reader) (Manifest, error) {
	return readArchive(r, nil, func(string) (io.WriteCloser, error) { return discard{}, nil })
}

// extract is like Check, but also writes the files to dir and syncs them. If confirm is not nil, it gets the manifest
// before any file is written, and can abort with an error.
func extract(r io.Reader, dir string, confirm func(*Manifest) error) (Manifest, error) {
	return readArchive(r, confirm, func(name string) (io.WriteCloser, error) {
		f, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		return syncedFile{f}, err
	})
}

type discard struct{}

// Write implements io.Writer.
func (discard) Write(p []byte) (int, error) { return len(p), nil }

// Close implements io.Closer.
func (discard) Close() error { return nil }

// syncedFile is a file whose Close syncs it first.
type syncedFile struct{ *os.File }

// Close implements io.Closer.
func (s syncedFile) Close() error { return errors.Join(s.Sync(), s.File.Close()) }

// plainName keeps an archive from writing anywhere but into its directory.
var plainName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$`)

func readArchive(r io.Reader, confirm func(*Manifest) error, create func(name string) (io.WriteCloser, error)) (Manifest, error) {
	var m Manifest
	source := bufio.NewReaderSize(r, 1<<20)
	if err := rejectCompressed(source); err != nil {
		return m, err
	}
	t := tar.NewReader(source)
	b, err := readSmall(t, manifestName)
	if err != nil {
		return m, err
	}
	sums := map[string]string{manifestName: fmt.Sprintf("%x", sha256.Sum256(b))}
	if err := json.Unmarshal(b, &m); err != nil {
		return m, fmt.Errorf("%w: %s: %w", ErrDamaged, manifestName, err)
	}
	if err := m.validate(); err != nil {
		return m, err
	}
	if have := fileSize(r); have >= 0 && m.Bytes() > have {
		return m, fmt.Errorf("%w: it has %d bytes, and its files should have %d: it was cut short or changed", ErrDamaged, have, m.Bytes())
	}
	if confirm != nil {
		if err := confirm(&m); err != nil {
			return m, err
		}
	}
	for _, f := range m.Files {
		h, err := nextFile(t, f.Name)
		if err != nil {
			return m, err
		}
		if h.Size != f.Size {
			return m, fmt.Errorf("%w: %s has %d bytes, not %d", ErrDamaged, f.Name, h.Size, f.Size)
		}
		if sums[f.Name], err = copyFile(t, f.Name, create); err != nil {
			return m, err
		}
	}
	if b, err = readSmall(t, sumsName); err != nil {
		return m, err
	}
	return m, compareSums(b, sums)
}

// nextFile advances to the next file, which must be a regular one with this name.
func nextFile(t *tar.Reader, name string) (*tar.Header, error) {
	h, err := t.Next()
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: it ends before %s: %w", ErrDamaged, name, err)
	case isSparse(h):
		return nil, fmt.Errorf("%w: %s is a sparse file: create the archive without --sparse", ErrDamaged, h.Name)
	case h.Name != name || h.Typeflag != tar.TypeReg:
		return nil, fmt.Errorf("%w: %q where %s should be", ErrDamaged, h.Name, name)
	}
	return h, nil
}

// isSparse reports whether a file has holes. Placed writes none, and 10 KB of archive would unpack to any size.
func isSparse(h *tar.Header) bool {
	for key := range h.PAXRecords {
		if strings.HasPrefix(key, "GNU.sparse.") {
			return true
		}
	}
	return h.Typeflag == tar.TypeGNUSparse
}

// compressors maps magic bytes to the compression program that writes them.
var compressors = map[string]string{"\x1f\x8b": "gzip", "\x28\xb5\x2f\xfd": "zstd", "\xfd7zXZ": "xz", "BZh": "bzip2", "PK\x03\x04": "zip"}

// rejectCompressed returns an error if the archive was compressed after the backup.
func rejectCompressed(r *bufio.Reader) error {
	for magic, program := range compressors {
		if head, _ := r.Peek(len(magic)); string(head) == magic {
			return fmt.Errorf("the archive is compressed: unpack it with %s first", program)
		}
	}
	return nil
}

// fileSize returns the size of r in bytes if it is a regular file, otherwise -1.
func fileSize(r io.Reader) int64 {
	if f, ok := r.(interface{ Stat() (fs.FileInfo, error) }); ok {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return -1
}

// validate rejects a manifest that is malformed or comes from a newer version.
func (m *Manifest) validate() error {
	switch {
	case m.Format < 1 || m.Store == "":
		return fmt.Errorf("%w: its manifest contains no format", ErrDamaged)
	case m.Format > Format || m.StoreFormat > store.FormatVersion:
		return fmt.Errorf("the archive was written by placed %s: %w; use that version or a newer one", m.Version, store.ErrFormat)
	case m.Store != "pebble":
		return fmt.Errorf("%w: a board of %s", ErrDamaged, m.Store)
	case len(m.Files) > filesMax:
		return fmt.Errorf("%w: %d files", ErrDamaged, len(m.Files))
	}
	seen := map[string]bool{manifestName: true, sumsName: true, lockName: true}
	for _, f := range m.Files {
		if !plainName.MatchString(f.Name) || seen[f.Name] || f.Size < 0 {
			return fmt.Errorf("%w: a file %q of %d bytes", ErrDamaged, f.Name, f.Size)
		}
		seen[f.Name] = true
	}
	return nil
}

// readSmall reads the next file into memory, up to manifestBytesMax.
func readSmall(t *tar.Reader, name string) ([]byte, error) {
	h, err := nextFile(t, name)
	if err != nil {
		return nil, err
	}
	if h.Size > manifestBytesMax {
		return nil, fmt.Errorf("%w: %s has %d bytes", ErrDamaged, h.Name, h.Size)
	}
	b, err := io.ReadAll(t)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrDamaged, h.Name, err)
	}
	return b, nil
}

func copyFile(r io.Reader, name string, create func(string) (io.WriteCloser, error)) (sum string, err error) {
	out, err := create(name)
	if err != nil {
		return "", err
	}
	h := sha256.New()
	in := &errorTrackingReader{Reader: r}
	_, err = io.Copy(io.MultiWriter(out, h), in)
	if in.err != nil {
		err = fmt.Errorf("%w: it ends in %s: %w", ErrDamaged, name, in.err)
	}
	return hex.EncodeToString(h.Sum(nil)), errors.Join(err, out.Close())
}

// errorTrackingReader records read errors, so that copyFile can distinguish them from write errors.
type errorTrackingReader struct {
	io.Reader
	err error
}

// Read implements io.Reader.
func (r *errorTrackingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if err != nil && err != io.EOF {
		r.err = err
	}
	return n, err
}

// compareSums checks the computed sums against the archive's SHA256SUMS.
func compareSums(list []byte, sums map[string]string) error {
	var wrong []string
	left := len(sums)
	for line := range strings.Lines(string(list)) {
		sum, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "  ")
		if sums[name] != sum || sum == "" {
			wrong = append(wrong, name)
		}
		left--
	}
	if len(wrong) > 0 || left != 0 {
		slices.Sort(wrong)
		return fmt.Errorf("%w: %d files have a wrong checksum %q, and %d have none", ErrDamaged, len(wrong), wrong, max(left, 0))
	}
	return nil
}
