//go:build integration

package packaging

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// TestMacLauncher: the launcher finds the program from any folder, and waits for a key only after a failure.
func TestMacLauncher(t *testing.T) {
	for _, c := range []struct {
		program, want string
		waits         bool
	}{
		{`echo "got $*"`, "got party", false},
		{"echo disk full; exit 1", "disk full\nPress Return", true},
		{"kill -9 $$", "Privacy & Security", true},
		{"", "not in this folder", true},
	} {
		dir := filepath.Join(t.TempDir(), "Zoë's downloads (2)")
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		launcher := testfile.Write(t, filepath.Join(dir, "Start a party.command"), testfile.Text(t, "party.command"))
		if c.program != "" {
			testfile.Write(t, filepath.Join(dir, "placed"), "#!/bin/sh\n"+c.program)
		}
		run(t, dir, nil, "chmod", "-R", "u+x", ".")
		command := exec.CommandContext(t.Context(), "sh", "-c", `"$0"; cat`, launcher)
		command.Stdin = strings.NewReader("unread\n")
		out, err := command.CombinedOutput()
		waited := !strings.Contains(string(out), "unread")
		if err != nil || !strings.Contains(string(out), c.want) || waited != c.waits {
			t.Errorf("%+v: got %q, %v", c, out, err)
		}
	}
}
