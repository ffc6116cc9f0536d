package main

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
	"github.com/placed-board/placed/internal/testkit/testlog"
	"github.com/placed-board/placed/internal/testkit/tests3"
	"github.com/placed-board/placed/store/backup/bucket"
)

func TestBannerSaysWhereAndHowTheCopyIsKept(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	for want, flags := range map[string][]string{
		filepath.Join(home, "plain") + ", every 10s, not encrypted\n": {"--backup-to=~/plain\n"},
		filepath.Join(home, "sealed") + ", every 10s, encrypted\n": {
			"--backup-to=~/sealed", "--backup-passphrase-file", tempFile(t, "passphrase", "seven green herons"),
		},
	} {
		s := serve(t, append(flags, "--width=20", "--height=20")...)
		eventually(t, "the banner", func() bool { return strings.Contains(s.stdout.String(), "  backup ") })
		wantContains(t, s.stdout.String(), want)
	}
}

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
		n := &node{serveCommand: &serveCommand{DataDir: t.TempDir()}, log: slog.New(slog.NewTextHandler(&log, nil))}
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

func TestEncryptionNeedsMemory(t *testing.T) {
	passphrase := tempFile(t, "passphrase", "seven green herons")
	for _, c := range []struct {
		limit      memlimit.Limit
		passphrase string
		refused    bool
	}{{127 << 20, passphrase, true}, {128 << 20, passphrase, false}, {0, passphrase, false}, {96 << 20, "", false}} {
		command := backedUpTo(t.TempDir())
		command.MemoryLimit, command.BackupPassphraseFile = c.limit, c.passphrase
		_, err := command.openBackupBucket()
		if (err != nil) != c.refused || c.refused && !strings.Contains(err.Error(), "at least 128 MiB") {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func backedUpTo(location string) *serveCommand {
	return &serveCommand{continuousFlags: continuousFlags{BackupTo: location, BackupToEvery: time.Second}}
}

// The copy has the board's keys, and the operator believes that it is encrypted.
func TestIgnoredPassphraseStopsTheService(t *testing.T) {
	stored := tempFile(t, "placed.backup-passphrase-file", "seven green herons")
	for _, c := range []struct {
		socket, stored, given string
		refused               bool
	}{
		{"/run/systemd/notify", stored, "", true},
		{"/run/systemd/notify", stored, "/run/credentials/placed.service/placed.backup-passphrase-file", false},
		{"/run/systemd/notify", stored + ".missing", "", false},
		{"", stored, "", false},
	} {
		t.Setenv(notifyVariable, c.socket)
		command := backedUpTo(t.TempDir())
		command.BackupPassphraseFile = c.given
		if err := command.checkPassphraseArrived(c.stored); (err != nil) != c.refused {
			t.Errorf("%+v: got %v", c, err)
		}
	}
	// systemd 247 to 250 pass the file only if they have its path. They fail without a default.
	wantContains(t, readText(t, "../../deploy/systemd/placed.service"),
		"\nLoadCredential=placed.backup-passphrase-file:"+storedPassphrase+"\n",
		"\nSetCredential=placed.backup-passphrase-file:none\n")
}

// Under a memory limit, the key must be open before the board takes its share.
func TestKeyIsOpenedBeforeTheStore(t *testing.T) { synctest.Test(t, testKeyIsOpened) } // so keyTimeout never ends

func testKeyIsOpened(t *testing.T) {
	for limit, wantKeys := range map[memlimit.Limit]int{128 << 20: 1, 0: 0} {
		folder := t.TempDir()
		n := &node{serveCommand: backedUpTo(folder)}
		n.MemoryLimit, n.BackupPassphraseFile = limit, tempFile(t, "passphrase", "seven green herons")
		var err error
		n.backup.bucket, err = n.openBackupBucket()
		if err != nil {
			t.Fatal(err)
		}
		err = n.openBackupKey(t.Context())
		if keys, _ := filepath.Glob(filepath.Join(folder, "encryption", "*")); err != nil || len(keys) != wantKeys {
			t.Errorf("with the limit %v: got the keys %q and %v, want %d", limit, keys, err, wantKeys)
		}
	}
}
