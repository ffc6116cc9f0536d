//go:build integration

package cassandra

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testlog"
)

// TestRefusedWrites lets Cassandra refuse writes while it still serves reads. The store has to say so, with the cause in the log, or the node
// takes placements that it cannot keep. It has to recover by itself, although nobody commits any more.
func TestRefusedWrites(t *testing.T) {
	adminConfig, cfg := strictSchema(t)
	admin := rawSession(t, adminConfig)
	var log testlog.Buffer
	cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
	s := mustOpen(t, cfg)
	if err := s.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1}); err != nil {
		t.Fatal(err)
	}
	filler := filepath.Join(strictNode.node.DataDir(), "filler")
	version := uint64(0)
	for _, c := range []struct {
		name          string
		refuse, allow func()
		wantText      string
	}{
		{
			"revoked grant",
			func() { mustExec(t, admin, "REVOKE MODIFY ON KEYSPACE "+cfg.Keyspace+" FROM placed") },
			func() { mustExec(t, admin, "GRANT MODIFY ON KEYSPACE "+cfg.Keyspace+" TO placed") },
			"no MODIFY permission",
		},
		{
			"disk too full",
			func() {
				if err := errors.Join(os.WriteFile(filler, nil, 0o600), os.Truncate(filler, dataMiB<<20)); err != nil { // takes no space
					t.Fatal(err)
				}
			},
			func() {
				if err := os.Remove(filler); err != nil {
					t.Fatal(err)
				}
			},
			"disk usage",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			version++
			mustApply(t, s, shardCommit(1, version, 1))
			if h := s.Health(t.Context()); h.Err != nil {
				t.Fatalf("health before the fault: got %v, want nil", h.Err)
			}
			c.refuse()
			eventually(t, "Cassandra refuses a commit", func() bool {
				head, err := s.Head(t.Context(), store.Shard(1)) // a commit that timed out may have been applied
				if err != nil {
					return false
				}
				version = head.Version + 1
				_, err = s.Commit(t.Context(), shardCommit(1, version, 1))
				return err != nil && strings.Contains(err.Error(), c.wantText)
			})
			eventually(t, "health reports it", func() bool { return s.Health(t.Context()).Err != nil })
			for range 3 { // reads succeed, and change nothing
				if head, err := s.Head(t.Context(), store.Shard(1)); err != nil || head.Version != version-1 {
					t.Fatalf("head %+v, %v", head, err)
				}
				if h := s.Health(t.Context()); h.Err == nil || !strings.Contains(h.Err.Error(), c.wantText) {
					t.Fatalf("health %v after a read, want %q", h.Err, c.wantText)
				}
			}
			if !strings.Contains(log.String(), c.wantText) {
				t.Errorf("the log does not say %q:\n%s", c.wantText, log.String())
			}
			c.allow()
			eventually(t, "health reports the recovery", func() bool { return s.Health(t.Context()).Err == nil })
			mustApply(t, s, shardCommit(1, version, 1))
		})
	}
}

// TestNoClientTimestamps commits to a new block and writes snapshots where clients may not choose timestamps.
func TestNoClientTimestamps(t *testing.T) {
	_, cfg := strictSchema(t)
	s := mustOpen(t, cfg)
	b := board.NewBlockID(1, 1)
	mustApply(t, s, blockCommit(b, 1, 1))
	for version := range uint64(2 * snapshotSlots) {
		snap := store.Snapshot{Version: version + 1, Data: fmt.Append(nil, version)}
		if err := s.PutSnapshot(t.Context(), b, snap); err != nil {
			t.Fatal(err)
		}
		if found, err := s.Snapshot(t.Context(), b, math.MaxInt64); err != nil || found.Version != snap.Version || !bytes.Equal(found.Data, snap.Data) {
			t.Fatalf("snapshot %+v, %v, want %+v", found, err, snap)
		}
	}
	if blocks, err := s.Blocks(t.Context()); err != nil || !slices.Equal(blocks, []board.BlockID{b}) {
		t.Fatalf("blocks %v, %v", blocks, err)
	}
}
