package secret

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// TestLoadSecret creates a secret, reads it again, and rejects invalid ones.
func TestLoadSecret(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	secret, err := Load(path)
	if err != nil || len(secret) != 64 {
		t.Fatalf("%q, %v", secret, err)
	}
	if again, err := Load(path); again != secret || err != nil {
		t.Errorf("read again: %v", err)
	}
	if other, _ := Load(filepath.Join(t.TempDir(), "secret")); other == secret {
		t.Error("two secrets are the same")
	}
	if runtime.GOOS != "windows" {
		if info, _ := os.Stat(path); info.Mode().Perm() != 0o600 {
			t.Errorf("mode %v", info.Mode())
		}
		os.Chmod(path, 0o640)
		if _, err := Load(path); err == nil || strings.Contains(err.Error(), secret) || !strings.Contains(err.Error(), "chmod 600") {
			t.Errorf("a secret that others may read: %v", err)
		}
	}
	short := filepath.Join(t.TempDir(), "short")
	os.WriteFile(short, []byte("abc\n"), 0o600)
	if _, err := Load(short); err == nil {
		t.Error("a secret of three characters")
	}
	if _, err := Load(filepath.Join(t.TempDir(), "no", "where")); err == nil {
		t.Error("a secret in no directory")
	}
	if left, _ := filepath.Glob(filepath.Join(filepath.Dir(path), ".secret-*")); len(left) != 0 {
		t.Errorf("left behind: %v", left)
	}
}
