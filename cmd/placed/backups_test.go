package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A scheduled backup can be restored, and placed ctl status reports a failed one. The store mem takes the same path as Cassandra.
func TestScheduledBackups(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "backups")
	s := startServe(t, "--store", "mem", "--width", "100", "--height", "100", "--backup-every", "1s", "--backup-dir", dir)
	var files []string
	eventually(t, "a backup", func() bool {
		files, _ = filepath.Glob(filepath.Join(dir, "*.tar"))
		return len(files) > 0
	})
	mustRun(t, "restore", files[0], "--data-dir", t.TempDir())
	eventually(t, "a file in the place of the directory", func() bool { return os.RemoveAll(dir) == nil && os.WriteFile(dir, nil, 0o600) == nil })
	eventually(t, "a warning", func() bool { return strings.Contains(s.mustCtl("status").stdout, "The last scheduled backup failed") })
	wantContains(t, s.stderr.String(), "The last scheduled backup failed", dir)
}

func TestBackupFlagsAreChecked(t *testing.T) {
	for flags, words := range map[string]string{
		"--backup-every 1h --edge-of 127.0.0.1:1": "on its owner",
		"--backup-every 1h --backup-keep 0":       "at least 1",
		"--backup-every 10ms":                     "at least 1s",
		"--backup-dir x":                          "--backup-every",

		"--backup-to x --edge-of 127.0.0.1:1":            "on its owner",
		"--backup-to x --store mem":                      "embedded store",
		"--backup-to x --backup-to-every 10ms":           "1s to 1h",
		"--backup-to s3:/bucket":                         "s3://BUCKET/PREFIX",
		"--backup-to main.go":                            "is a file",
		"--backup-to x --backup-passphrase-file main.go": "one line",

		"--backup-to x --store cassandra --backup-to-every 25h": "1s to 24h",
	} {
		wantExit(t, runPlaced(canceled(t), append(strings.Fields(flags), "--data-dir", t.TempDir())...), 2, words)
	}
}
