package serve

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/internal/memlimit"
)

// A node that believes in more memory than it has is killed in the middle of an event.
func TestTheLowestMemoryLimitCounts(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		flag, cgroup, fromGo, want memlimit.Limit
		source, warning            string
	}{
		"no limit":               {0, 0, 0, 0, memoryFromCgroup, ""},
		"only the flag":          {512 * mib, 0, 0, 512 * mib, memoryFromFlag, ""},
		"only GOMEMLIMIT":        {0, 0, 300 * mib, 300 * mib, memoryFromGo, ""},
		"a lower GOMEMLIMIT":     {0, 512 * mib, 300 * mib, 300 * mib, memoryFromGo, ""},
		"a higher GOMEMLIMIT":    {0, 512 * mib, 600 * mib, 512 * mib, memoryFromCgroup, ""},
		"a tiny GOMEMLIMIT":      {0, 0, 50 * mib, memlimit.Min, memoryFromGo, ""},
		"a tiny cgroup":          {0, 50 * mib, 0, 50 * mib, memoryFromCgroup, ""},
		"a lower flag":           {256 * mib, 512 * mib, 300 * mib, 256 * mib, memoryFromFlag, ""},
		"a flag that is rounded": {512*mib + 100, 512 * mib, 0, 512*mib + 100, memoryFromFlag, ""},
		"above the cgroup":       {1024 * mib, 512 * mib, 0, 512 * mib, memoryFromCgroup, "only 512 MiB (the limit of"},
		"above GOMEMLIMIT":       {1024 * mib, 512 * mib, 300 * mib, 300 * mib, memoryFromGo, "only 300 MiB (GOMEMLIMIT"},
		"above a tiny cgroup":    {memlimit.Min, 50 * mib, 0, memlimit.Min, memoryFromFlag, "only 50 MiB"},
	} {
		command := Command{MemoryLimit: c.flag}
		command.resolveMemoryLimit(c.cgroup, c.fromGo)
		if command.MemoryLimit != c.want || command.memorySource != c.source {
			t.Errorf("%s: got %v from %s, want %v from %s", name, command.MemoryLimit, command.memorySource, c.want, c.source)
		}
		if !strings.Contains(command.memoryWarning, c.warning) || (command.memoryWarning == "") != (c.warning == "") {
			t.Errorf("%s: got the warning %q, want %q", name, command.memoryWarning, c.warning)
		}
	}
}

func TestGoLimitDoesNotPreventAnEncryptedBackup(t *testing.T) {
	var command Command
	command.BackupPassphraseFile = "passphrase"
	command.resolveMemoryLimit(0, memlimit.Min)
	if err := command.checkMemoryForEncryption(); err != nil {
		t.Error(err)
	}
}
