package main

import (
	"path/filepath"
	"strings"
	"testing"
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
		s := startServe(t, append(flags, "--width=20", "--height=20")...)
		eventually(t, "the banner", func() bool { return strings.Contains(s.stdout.String(), "  backup ") })
		wantContains(t, s.stdout.String(), want)
	}
}
