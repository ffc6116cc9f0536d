package transfer

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/replica"
)

// sourceFlags choose the backup that a command reads.
type sourceFlags struct {
	File  string `arg:"" help:"Folder or s3://BUCKET/PREFIX of a continuous backup; or an archive written by placed backup, - for standard input."`
	At    string `env:"-" placeholder:"TIME" help:"Use the newest copy up to this time, such as 22:00, \"2026-12-24 20:00\" or \"2h ago\"."`
	Board string `env:"-" placeholder:"ID" help:"Use this board, if the continuous backup has several. placed restore --list shows them."`
	Quiet bool   `help:"Do not show progress."`

	readFlags `embed:""`
}

// source is a backup that is ready to be read.
type source struct {
	unpack       backup.Unpacker
	unpackNewest backup.Unpacker // see restore.Request.NewestCopy
	bar          *progressBar
	close        func() error

	// The two unpackers set what follows.
	copied replica.Restored  // zero for an archive
	keys   map[string][]byte // the newest ones, by file name
	others string            // a sentence about the newer copies of other boards, which the restore does not read; or ""
	unread []string          // a sentence for each reason why the restore has not read a newer copy
}

// cleanFile reads the location as people type it. It leaves the name of an existing file as it is.
func (f *sourceFlags) cleanFile() (err error) {
	if _, statErr := os.Lstat(f.File); statErr != nil {
		f.File, err = CleanLocation(f.File)
	}
	return err
}

// isContinuous reports whether the flags name a continuous backup. Otherwise they name an archive.
func (f *sourceFlags) isContinuous() bool {
	if info, err := os.Stat(f.File); err == nil {
		return info.IsDir()
	}
	return strings.Index(f.File, ":") > 1 // a URL, but not a drive letter
}

func (f *sourceFlags) open(ctx context.Context, s *terminal.Streams) (*source, error) {
	from := &source{bar: &progressBar{out: s.Err, quiet: f.Quiet}, close: func() error { return nil }}
	switch {
	case f.isContinuous():
		return from, f.openCopy(ctx, s, from)
	case f.At != "" || f.Board != "":
		return nil, terminal.Usagef("--at and --board choose a copy in a continuous backup, and %s is no such folder or bucket", f.File)
	case f.File == "-":
		from.unpack = from.notingKey(backup.Archive(os.Stdin))
		return from, nil
	}
	file, err := os.Open(f.File)
	if err != nil {
		return nil, err
	}
	from.unpack, from.close = from.notingKey(backup.Archive(file)), file.Close
	unpackNewer := func(dir string, confirm func(*backup.Manifest) error) (backup.Manifest, error) {
		return from.unpackNewerScheduled(f.File, dir, confirm)
	}
	from.unpackNewest = from.notingKey(unpackNewer) // the operator may have replaced a key that had leaked
	return from, nil
}

// notingKey returns an unpacker that also notes the archive's session key, if it has one.
func (s *source) notingKey(unpack backup.Unpacker) backup.Unpacker {
	return func(dir string, confirm func(*backup.Manifest) error) (backup.Manifest, error) {
		m, err := unpack(dir, confirm)
		if err == nil && m.SessionKey != "" {
			s.keys = map[string][]byte{datadir.SessionKeyFile: []byte(m.SessionKey + "\n")}
		}
		return m, err
	}
}

// unpackNewerScheduled unpacks the newest scheduled backup after an archive that is not damaged.
func (s *source) unpackNewerScheduled(archive, dir string, confirm func(*backup.Manifest) error) (backup.Manifest, error) {
	paths, others, err := backup.NewerScheduled(archive)
	if err != nil {
		s.unreadf("The restore cannot look for newer scheduled backups: %v.", err)
	}
	if others > 0 {
		s.others = fmt.Sprintf("The restore has not read %s of another board, or from after a restore or a reset.",
			terminal.FormatCount(others, "newer scheduled backup"))
	}
	for _, path := range paths {
		m, err := unpackFile(path, dir, confirm)
		if !errors.Is(err, backup.ErrDamaged) {
			return m, err
		}
		s.unreadf("The restore cannot read %s: %v.", filepath.Base(path), err)
		if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
			return m, err
		}
	}
	return backup.Manifest{}, backup.ErrNoNewerCopy
}

func unpackFile(path, dir string, confirm func(*backup.Manifest) error) (backup.Manifest, error) {
	file, err := os.Open(path)
	if err != nil {
		return backup.Manifest{}, err
	}
	defer file.Close()
	return backup.Archive(file)(dir, confirm)
}

func (s *source) unreadf(format string, args ...any) {
	s.unread = append(s.unread, fmt.Sprintf(format, args...))
}
