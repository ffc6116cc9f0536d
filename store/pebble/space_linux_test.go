package pebble

import (
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"

	"github.com/placed-board/placed/store"
)

// With the reserves that the engine asks for, a small board fills a small volume.
func TestLogsReserveLittleSpace(t *testing.T) {
	c := testConfig(t, vfs.Default, t.TempDir())
	c.MemTableBytes = DefaultConfig("").MemTableBytes
	s := mustOpen(t, c)
	defer mustClose(t, s)
	const commits, commitBytes = 100, 20_000 // enough for several logs
	for version := uint64(1); version <= commits; version++ {
		mustCommit(t, s, testCommit(store.Block(0), version, version, commitBytes))
		if version%10 != 0 {
			continue
		}
		logs, err := filepath.Glob(filepath.Join(c.Dir, "*.log")) // sorted, so the log in use is the last
		if err != nil || len(logs) == 0 {
			t.Fatalf("got logs %v, %v", logs, err)
		}
		var stat unix.Stat_t
		if err := unix.Stat(logs[len(logs)-1], &stat); err != nil {
			t.Fatal(err)
		}
		const slackBytes = 256 << 10 // the file system rounds to blocks, and has some of its own
		reserve := stat.Blocks*512 - stat.Size
		if reserve > logReserveBytes+slackBytes {
			t.Fatalf("a log of %d bytes occupies %d more", stat.Size, reserve)
		}
	}
}

// preallocations records up to which offset a file has preallocated.
type preallocations struct {
	vfs.File
	end int64
}

func (p *preallocations) Write(b []byte) (int, error) { return len(b), nil }

func (p *preallocations) Preallocate(offset, length int64) error {
	p.end = offset + length
	return nil
}

// Without a reserve, the commits in flight would stop as soon as another program fills the disk.
func TestOnlyLogsKeepAReserve(t *testing.T) {
	disk := new(preallocations)
	file := &guardedFile{File: disk, guard: new(guard)}
	record := make([]byte, 100_000)
	if _, err := file.Write(record); err != nil || disk.end != 0 {
		t.Fatalf("a table has preallocated %d bytes: %v", disk.end, err)
	}
	if err := file.Preallocate(0, 70<<20); err != nil {
		t.Fatal(err)
	}
	for written := 2 * len(record); written < 5*logReserveBytes; written += len(record) {
		_, err := file.Write(record)
		if reserve := disk.end - int64(written); err != nil || reserve < logReserveBytes/2 || reserve > logReserveBytes {
			t.Fatalf("after %d bytes: a reserve of %d, %v", written, reserve, err)
		}
	}
}
