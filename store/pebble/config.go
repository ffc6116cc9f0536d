package pebble

import (
	"errors"
	"fmt"
	"log/slog"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Config says where and how a Store keeps its data.
type Config struct {
	Dir           string       // the store's own directory; made when it is missing
	FS            vfs.FS       // the file system; vfs.Default outside of tests
	CacheBytes    int64        // of the engine's block cache
	MemTableBytes int64        // written data held in memory before it goes to a table; the engine holds up to memTables such buffers
	OpenFiles     int          // how many tables the engine keeps open; a read of another one has to open it first
	MinFreeBytes  int64        // below this much free space, Health reports LowSpace and the engine stops compacting
	ReadOnly      bool         // writes fail. The store then also opens on a full disk
	NoUpkeep      bool         // the engine neither compacts nor samples its tables, which Close would wait for. For brief use
	Logger        *slog.Logger // gets the engine's events at level debug, and its warnings and errors
	Exit          func(int)    // called with 1 when the store cannot continue; os.Exit outside of tests
}

// DefaultConfig returns the settings for a store in the directory.
func DefaultConfig(dir string) Config {
	return Config{
		Dir: dir, FS: vfs.Default, CacheBytes: 64 << 20, MemTableBytes: 64 << 20, OpenFiles: 500, MinFreeBytes: 256 << 20,
		Logger: slog.Default(), Exit: os.Exit,
	}
}

// Bounds of a Config.
const (
	memTableBytesMin = 256 << 10
	memTableBytesMax = 1 << 30
	cacheBytesMax    = 1 << 40
)

// Validate says what is wrong with the settings.
func (c Config) Validate() error {
	var errs []error
	rejectIf := func(invalid bool, format string, args ...any) {
		if invalid {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	rejectIf(c.Dir == "", "Dir is empty")
	rejectIf(c.FS == nil, "FS is missing")
	rejectIf(c.Logger == nil, "Logger is missing")
	rejectIf(c.Exit == nil, "Exit is missing")
	rejectIf(c.CacheBytes < 0 || c.CacheBytes > cacheBytesMax, "CacheBytes is %d, want 0 to %d", c.CacheBytes, int64(cacheBytesMax))
	rejectIf(c.MemTableBytes < memTableBytesMin || c.MemTableBytes > memTableBytesMax,
		"MemTableBytes is %d, want %d to %d", c.MemTableBytes, memTableBytesMin, memTableBytesMax)
	rejectIf(c.MinFreeBytes < 0, "MinFreeBytes is %d", c.MinFreeBytes)
	if len(errs) > 0 {
		return fmt.Errorf("store/pebble: config: %w", errors.Join(errs...))
	}
	return nil
}
