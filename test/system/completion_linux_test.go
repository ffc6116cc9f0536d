//go:build integration

package system

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestShellCompletion types a command line with Tabs into each shell, in a terminal that the program script provides.
func TestShellCompletion(t *testing.T) {
	t.Parallel()
	const (
		typed = "placed ser\t--log-fo\tj\t--store=cas\t--tls-cert ce\t--tls-key=ke\t"
		want  = "placed serve --log-format json --store=cassandra --tls-cert cert.pem --tls-key=key.pem\n"
		save  = "\x01echo >completed \nexit\n" // Ctrl-A goes to the start of the line
	)
	for shell, load := range map[string]string{
		"bash --norc":      `eval "$(placed completion bash)"`,
		"zsh --no-rcs":     "bindkey -e; autoload compinit; compinit -u -D; source <(placed completion zsh)",
		"fish --no-config": "placed completion fish | source",
	} {
		t.Run(shell, func(t *testing.T) {
			findProgram(t, strings.Fields(shell)[0])
			home := t.TempDir()
			writeFile(t, filepath.Join(home, "cert.pem"), "")
			writeFile(t, filepath.Join(home, "key.pem"), "")
			ctx, cancel := context.WithTimeout(t.Context(), ctlTimeout)
			defer cancel()
			cmd := exec.CommandContext(ctx, "script", "--quiet", "--command", shell, "/dev/null")
			cmd.Dir, cmd.Env = home, []string{"HOME=" + home, "TERM=xterm", "PATH=" + filepath.Dir(placedBinary) + ":" + os.Getenv("PATH")}
			keyboard, err := cmd.StdinPipe() // it stays open, because its end would be a Ctrl-D
			if err != nil {
				t.Fatal(err)
			}
			io.WriteString(keyboard, load+"\n"+typed+save)
			screen, err := cmd.CombinedOutput()
			if got, _ := os.ReadFile(filepath.Join(home, "completed")); string(got) != want {
				t.Errorf("got %q, want %q (%v). The terminal got %q", got, want, err, screen)
			}
		})
	}
}
