package node

import (
	"crypto/rand"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/store"
)

// Damage that only a later read finds must reach the status, or its blocks would seem to load for ever.
func TestDamageFoundByAReadIsInTheStatus(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	open := func() *datadir.Store {
		st, err := datadir.OpenQuietly(dir, io.Discard)
		must(err)
		return st
	}
	st := open()
	for version := range uint64(50) {
		entry := make([]byte, 10_000)
		_, _ = rand.Read(entry) // so that the table cannot be compressed
		_, err := store.Append(t.Context(), st, store.People(), version+1, entry)
		must(err)
	}
	must(st.Close())
	must(open().Close()) // turns the log into a table

	tables, _ := filepath.Glob(filepath.Join(dir, "board", "*.sst"))
	for _, table := range tables {
		content, err := os.ReadFile(table)
		must(err)
		if len(content) > 100_000 {
			content[len(content)/2] ^= 0x55
			must(os.WriteFile(table, content, 0o600))
		}
	}
	st = open()
	defer st.Close()
	n := &Node{store: st, config: Config{DataDir: dir}}
	if warnings := n.damageWarnings(); warnings != nil {
		t.Errorf("before any read: %q", warnings)
	}
	for range st.Journal(t.Context(), store.People(), 1) {
	}
	if warnings := strings.Join(n.damageWarnings(), "\n"); !strings.Contains(warnings, "placed restore") {
		t.Errorf("got the warnings %q, want the way to restore", warnings)
	}
}
