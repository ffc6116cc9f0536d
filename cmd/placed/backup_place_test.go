package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/internal/memlimit"
)

// These are the beginnings of two warnings in the status.
const (
	sameDiskWarning = "the backup is on the same disk as the board"
	noBackupWarning = "this board has no continuous backup"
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
