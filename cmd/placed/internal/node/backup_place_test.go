package node

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/backup/replica"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/tests3"
)

// Erased names stay in a bucket with versioning.
func TestOnlyAVersionedBucketGetsTheWarning(t *testing.T) {
	for version, want := range map[string]int{"v1": 1, "null": 0} {
		service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			w.Header().Set("X-Amz-Version-Id", version)
			if r.URL.Query().Has("versioning") || r.URL.Query().Has("lifecycle") {
				w.WriteHeader(http.StatusForbidden)
			}
			io.WriteString(w, "<ListBucketResult/>")
		}))
		t.Cleanup(service.Close)
		for name, value := range tests3.Env(service.URL) {
			t.Setenv(name, value)
		}
		b, err := bucket.Open(tests3.Location, "")
		if err == nil {
			_, err = b.Put(t.Context(), "object", strings.NewReader("x"), 1)
		}
		if err != nil {
			t.Fatal(err)
		}
		var log testlog.Buffer
		n := &Node{config: Config{DataDir: t.TempDir()}, log: slog.New(slog.NewTextHandler(&log, nil))}
		n.backup.bucket = b
		n.inspectBackupPlace(t.Context())
		n.inspectBackupPlace(t.Context())
		warnings := n.backupPlaceWarnings()
		if len(warnings) != want || strings.Count(log.String(), bucket.VersionsWarning) != want {
			t.Errorf("version %q: got the warnings %q and the log %q, want %d", version, warnings, log.String(), want)
		}
	}
}

// A share that hangs must neither hold up the rounds and the stop, nor take a thread in each round.
func TestLookAtAShareThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var watch placeWatch
		serverOn, calls := make(chan struct{}), make(chan struct{}, 10)
		hang := func() {
			calls <- struct{}{}
			<-serverOn
		}
		for range 3 {
			watch.look(context.Background(), hang)
		}
		close(serverOn)
		synctest.Wait()
		watch.look(context.Background(), hang)
		if len(calls) != 2 {
			t.Errorf("got %d calls, want one that hangs and one after it", len(calls))
		}
	})
}

// Under a memory limit, the key must be open before the board takes its share.
func TestKeyIsOpenedBeforeTheStore(t *testing.T) { synctest.Test(t, testKeyIsOpened) } // so keyTimeout never ends

func testKeyIsOpened(t *testing.T) {
	for limit, wantKeys := range map[memlimit.Limit]int{128 << 20: 1, 0: 0} {
		folder := t.TempDir()
		n := &Node{config: Config{Memory: limit}}
		var err error
		n.backup.bucket, err = bucket.Open(folder, "seven green herons")
		if err != nil {
			t.Fatal(err)
		}
		err = n.openBackupKey(t.Context())
		if keys, _ := filepath.Glob(filepath.Join(folder, "encryption", "*")); err != nil || len(keys) != wantKeys {
			t.Errorf("with the limit %v: got the keys %q and %v, want %d", limit, keys, err, wantKeys)
		}
	}
}

// Copies into a bare mount point succeed, so nothing else tells a lone node, or raises the webhook's alarm.
func TestLostMountOnCassandra(t *testing.T) { synctest.Test(t, testLostMount) }

func testLostMount(t *testing.T) {
	n := &Node{config: Config{Store: storeCassandra}, log: slog.New(slog.DiscardHandler)}
	var err error
	n.backup.bucket, err = bucket.Open(t.TempDir(), "")
	if err != nil {
		t.Fatal(err)
	}
	sameDisk, otherDisk := t.TempDir(), "missing" // a missing directory shares no disk with the folder
	for i, step := range []struct {
		dataDir string
		isLost  bool
	}{{sameDisk, false}, {otherDisk, false}, {sameDisk, true}, {otherDisk, false}} {
		n.config.DataDir = step.dataDir
		n.inspectBackupPlace(t.Context())
		time.Sleep(2 * backupGrace)
		status, warnings := n.describeBackup(replica.Status{Newest: time.Now()}), n.backupPlaceWarnings()
		if status.Failing != step.isLost || (len(warnings) > 0) != step.isLost {
			t.Errorf("step %d: got %+v and the warnings %q", i, status, warnings)
		}
	}
}
