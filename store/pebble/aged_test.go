package pebble

import (
	"errors"
	"fmt"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// oldestFormat is the oldest format of the engine that this version can open.
const oldestFormat = engine.FormatMinSupported

// copyInOldestFormat copies a closed store to another directory, in the engine's oldest format.
func copyInOldestFormat(fs vfs.FS, from, to string) (err error) {
	source, err := engine.Open(from, &engine.Options{FS: fs, ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	target, err := engine.Open(to, &engine.Options{FS: fs, FormatMajorVersion: oldestFormat})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	all, err := source.NewIter(nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, all.Close()) }()
	flushed := false // flush after every second key
	for ok := all.First(); ok; ok = all.Next() {
		if err := target.Set(all.Key(), all.Value(), engine.Sync); err != nil {
			return err
		}
		if !flushed {
			if err := target.Flush(); err != nil {
				return err
			}
		}
		flushed = !flushed
	}
	return replaceFormatFile(fs, to, fmt.Sprintf(`{"format":%d,"pebble":%d}`, store.FormatVersion, oldestFormat))
}

func replaceFormatFile(fs vfs.FS, dir, content string) error {
	file, err := fs.Create(fs.PathJoin(dir, formatFile), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = file.Write([]byte(content))
	return errors.Join(err, file.Sync(), file.Close(), syncDir(fs, dir))
}
