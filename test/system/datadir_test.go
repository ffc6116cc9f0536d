//go:build integration && unix

package system

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/wire"
)

// refusedTimeout is the timeout for a node that must refuse to start.
const refusedTimeout = 20 * time.Second

// checkStartFailsInOneLine starts a process that must not serve: it says why in one line, and ends with code 1.
func (n *node) checkStartFailsInOneLine(words ...string) {
	n.t.Helper()
	n.launch()
	if code := n.awaitExit(refusedTimeout); code != 1 {
		n.t.Errorf("code %d, want 1", code)
	}
	stderr := n.log()
	if !oneLine(stderr) || n.process.Stdout.String() != "" {
		n.t.Errorf("want one line on stderr and none on stdout, got %q and %q", stderr, n.process.Stdout.String())
	}
	for _, word := range words {
		if !strings.Contains(stderr, word) {
			n.t.Errorf("%q does not mention %q", stderr, word)
		}
	}
}

// TestSecondProcessOnTheSameData checks that the second process refuses to start and the first keeps running.
func TestSecondProcessOnTheSameData(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "100", "--height", "100", "--cooldown", "50ms")
	s := startStorm(t, n, smallLoad())
	second := newNode(t)
	second.dir = n.dir
	second.checkStartFailsInOneLine(n.dir, "another placed uses the data")
	s.awaitEveryone()
	s.finish()
}

// smallLoad is for tests that need only a little traffic.
func smallLoad() workload {
	l := singleNodeLoad()
	l.users, l.mirrors, l.area.Width, l.area.Height = 8, 2, 100, 100
	return l
}

// TestNewerDataIsRefused: a data directory of a newer placed, or of a newer engine, is left alone.
func TestNewerDataIsRefused(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "100", "--height", "100", "--cooldown", "50ms")
	s := startStorm(t, n, smallLoad())
	s.awaitAccepted(50)
	s.finish()
	path := filepath.Join(n.dir, "board", "FORMAT")
	ours, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, member := range []string{"format", "pebble"} {
		var newer map[string]uint64
		testjson.Decode(t, ours, &newer)
		newer[member] += 1000
		b, err := json.Marshal(newer)
		if err == nil {
			err = os.WriteFile(path, b, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		before := listing(t, n.dir)
		n.checkStartFailsInOneLine(n.dir, "newer")
		if after := listing(t, n.dir); before != after {
			t.Errorf("the refused start changed the data directory from\n%sto\n%s", before, after)
		}
	}
	writeFile(t, path, string(ours))
	n.start()
	n.verify()
	n.stop()
}

// listing names every file in a directory with its time and mode, except the lock file.
func listing(t *testing.T, dir string) string {
	t.Helper()
	var out strings.Builder
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == "LOCK" {
			return err
		}
		info, err := e.Info()
		if err == nil {
			out.WriteString(path + " " + info.ModTime().String() + " " + info.Mode().String() + "\n")
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// TestCorruptSnapshots: whichever snapshots are damaged, the node must rebuild the same board from the journal.
func TestCorruptSnapshots(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "200", "--height", "100", "--cooldown", "20ms")
	l := smallLoad()
	l.area.Width = 200
	s := startStorm(t, n, l)
	s.awaitAccepted(500)
	n.stop() // writes snapshots
	n.start()
	s.awaitAccepted(500)
	want := s.freeze()
	n.stop()
	for _, keep := range []int{1, 0} { // the older of two snapshots, then none
		if damaged := damageSnapshots(t, n.dir, keep); damaged == 0 {
			t.Fatal("there was no snapshot to damage")
		}
		n.start()
		got := n.board()
		if !sameBoard(got, want) {
			t.Errorf("the board differs with %d intact snapshots per block", keep)
		}
		n.verify()
		n.stop()
	}
	n.start()
	n.set("--no-frozen")
	s.awaitEveryone()
	s.finish()
}

// freeze stops all placing on the board, while the users go on trying, and returns the board.
func (s *storm) freeze() *wire.BoardBody {
	s.t.Helper()
	s.node.set("--frozen")
	eventually(s.t, waitTimeout, "the board to be frozen", func() bool {
		status := s.node.status()
		return status.FrozenFully && status.OpenCharges == 0
	})
	return s.awaitConverged(s.node.verify().Placements)
}

// sameBoard compares two boards, ignoring the fields that differ between processes.
func sameBoard(a, b *wire.BoardBody) bool {
	plain := func(body *wire.BoardBody) []byte {
		copied := *body
		copied.Incarnation, copied.Tick = 0, 0
		return wire.AppendBoard(nil, &copied)
	}
	return bytes.Equal(plain(a), plain(b))
}

// damageSnapshots changes bytes of the snapshots in a stopped store, and returns how many it damaged. If keep is 1, it spares the older
// of each block's two snapshots.
//
// Keys of snapshots are 's', the block in two bytes, and a slot; values begin with a checksum and the
// version, both little-endian.
func damageSnapshots(t *testing.T, dataDir string, keep int) (damaged int) {
	t.Helper()
	db, err := engine.Open(filepath.Join(dataDir, "board"), &engine.Options{
		FormatMajorVersion: engine.FormatNewest, Logger: discardLogger{},
	})
	if err != nil {
		t.Fatal(err)
	}
	slots := map[string][][]byte{} // keys by block
	values := map[string][]byte{}
	iter, err := db.NewIter(&engine.IterOptions{LowerBound: []byte{'s'}, UpperBound: []byte{'s' + 1}})
	if err != nil {
		t.Fatal(err)
	}
	for iter.First(); iter.Valid(); iter.Next() {
		key := bytes.Clone(iter.Key())
		slots[string(key[:3])] = append(slots[string(key[:3])], key)
		values[string(key)] = bytes.Clone(iter.Value())
	}
	if err := iter.Close(); err != nil {
		t.Fatal(err)
	}
	for _, keys := range slots {
		newest := slices.MaxFunc(keys, func(a, b []byte) int {
			return cmp.Compare(versionOf(values[string(a)]), versionOf(values[string(b)]))
		})
		for _, key := range keys {
			if keep > 0 && !bytes.Equal(key, newest) {
				continue
			}
			value := values[string(key)]
			for i := 12; i < len(value); i += 97 {
				value[i]++ // unlike flipping bits, doing this twice does not repair the snapshot
			}
			if err := db.Set(key, value, engine.Sync); err != nil {
				t.Fatal(err)
			}
			damaged++
		}
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	return damaged
}

func versionOf(snapshot []byte) uint64 { return binary.LittleEndian.Uint64(snapshot[4:]) }

// discardLogger discards the storage engine's log.
type discardLogger struct{}

func (discardLogger) Infof(string, ...any)  {}
func (discardLogger) Errorf(string, ...any) {}

func (discardLogger) Fatalf(format string, args ...any) {
	slog.Error("store engine", "format", format, "args", args)
	os.Exit(1)
}
