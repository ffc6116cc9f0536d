// Package backup writes a board into one archive, and restores it. An archive opens on either store.
//
// An archive is a tar file. It starts with manifest.json (see Manifest), followed by the files of an embedded store. It ends with
// SHA256SUMS, in the format that sha256sum -c reads; without that file it is truncated.
// The manifest may have the session key, so an archive is secret. It never has the admin token.
//
// A board in another store passes through a temporary embedded store, in both directions (copyBoard).
//
// Begin with Source.Write for backups, and with DataDir for restores. Schedule makes backups at an interval.
// This package moves bytes. Package app/restore decides what a restored board keeps of a newer one.
package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"math"
	"time"

	"github.com/placed-board/placed/store"
)

// Format is the version of archives; a reader refuses a higher one.
const Format = 1

// Names of the files that the archive adds.
const (
	manifestName = "manifest.json"
	sumsName     = "SHA256SUMS"
)

// Bounds of an archive.
const (
	manifestBytesMax = 16 << 20
	filesMax         = 100_000
)

// Manifest lists the contents of an archive.
type Manifest struct {
	Format      int    `json:"format"`
	Version     string `json:"version"` // of the program that wrote it
	Store       string `json:"store"`   // whose files these are: always "pebble"
	StoreFormat int    `json:"store_format"`
	Epoch       string `json:"epoch"` // hexadecimal
	AtMs        int64  `json:"at_ms"` // Unix milliseconds
	Files       []File `json:"files"` // in their order in the archive

	// SessionKey is hexadecimal, or empty. It is not among the files, so that releases that do not know it ignore it.
	SessionKey string `json:"session_key,omitempty"`
}

// File is one file of the store.
type File struct {
	Name string `json:"name"`
	Size int64  `json:"size"` // bytes
}

// Bytes returns the size of all files.
func (m *Manifest) Bytes() int64 {
	n := int64(0)
	for _, f := range m.Files {
		if n += f.Size; n < 0 {
			return math.MaxInt64 // overflow: the manifest is forged
		}
	}
	return n
}

// At returns when the backup started.
func (m *Manifest) At() time.Time { return time.UnixMilli(m.AtMs).UTC() }

// ErrDamaged means that a file is truncated, modified, or not an archive at all.
var ErrDamaged = errors.New("damaged archive")

// Source is a board to back up.
type Source struct {
	Store    store.Store
	Version  string   // of this program
	DataDir  DataDir  // holds a temporary copy, unless the store is a store.BackupSource
	Progress Progress // of that copy; may be nil

	SessionKey []byte // goes into an archive; may be nil
}

// Write writes the current board into an archive while placements continue. It writes nothing if another backup is
// running (store.ErrBusy), or if the data directory has no space for a temporary copy (store.ErrFull).
func (s Source) Write(ctx context.Context, w io.Writer) (err error) {
	meta, err := s.Store.Meta(ctx)
	if err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	m := Manifest{
		Format: Format, Version: s.Version, Store: "pebble", StoreFormat: meta.Format,
		Epoch: fmt.Sprintf("%016x", meta.Epoch), AtMs: time.Now().UnixMilli(),
		SessionKey: hex.EncodeToString(s.SessionKey),
	}
	files, release, err := s.Files(ctx, meta)
	if err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	defer func() { err = errors.Join(err, release()) }()
	for _, f := range files {
		m.Files = append(m.Files, File{f.Name, f.Size})
	}
	a := &writer{tar: tar.NewWriter(w), at: m.At()}
	if err := a.manifest(&m); err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	for _, f := range files {
		if err := a.file(ctx, f); err != nil {
			return fmt.Errorf("backup: %s: %w", f.Name, err)
		}
	}
	if err := a.close(); err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	return nil
}

// writer writes an archive and its sums.
type writer struct {
	tar  *tar.Writer
	at   time.Time
	sums bytes.Buffer
}

// add writes one file to the archive and records its checksum.
func (a *writer) add(f File, content io.Reader) error {
	if err := a.tar.WriteHeader(&tar.Header{Name: f.Name, Size: f.Size, Mode: 0o600, ModTime: a.at, Format: tar.FormatPAX}); err != nil {
		return err
	}
	h := sha256.New()
	if _, err := io.CopyN(io.MultiWriter(a.tar, h), content, f.Size); err != nil {
		return err
	}
	a.sum(f.Name, h)
	return nil
}

func (a *writer) sum(name string, h hash.Hash) { fmt.Fprintf(&a.sums, "%x  %s\n", h.Sum(nil), name) }

func (a *writer) manifest(m *Manifest) error {
	b, err := json.MarshalIndent(m, "", " ")
	if err != nil {
		return err
	}
	return a.add(File{manifestName, int64(len(b))}, bytes.NewReader(b))
}

func (a *writer) file(ctx context.Context, f store.BackupFile) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	in, err := f.Open()
	if err != nil {
		return err
	}
	defer in.Close()
	return a.add(File{f.Name, f.Size}, in)
}

func (a *writer) close() error {
	if err := a.tar.WriteHeader(&tar.Header{Name: sumsName, Size: int64(a.sums.Len()), Mode: 0o600, ModTime: a.at}); err != nil {
		return err
	}
	if _, err := a.tar.Write(a.sums.Bytes()); err != nil {
		return err
	}
	return a.tar.Close()
}
