package serve

import (
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/test/kit/testfile"
)

func TestEncryptionNeedsMemory(t *testing.T) {
	passphrase := testfile.Temp(t, "passphrase", "seven green herons")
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

func backedUpTo(location string) *Command {
	return &Command{continuousFlags: continuousFlags{BackupTo: location, BackupToEvery: time.Second}}
}

// The copy has the board's keys, and the operator believes that it is encrypted.
func TestIgnoredPassphraseStopsTheService(t *testing.T) {
	stored := testfile.Temp(t, "placed.backup-passphrase-file", "seven green herons")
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
	unit := testfile.Text(t, "../../../../deploy/systemd/placed.service")
	for _, line := range []string{
		"\nLoadCredential=placed.backup-passphrase-file:" + storedPassphrase + "\n",
		"\nSetCredential=placed.backup-passphrase-file:none\n",
	} {
		if !strings.Contains(unit, line) {
			t.Errorf("the unit lacks %q", line)
		}
	}
}
