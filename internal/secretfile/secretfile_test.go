//go:build unix

package secretfile

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// TestCheck: a secret that others can read is refused with the chmod command that fixes it.
// No other advice follows, because an operator who replaces the backup's passphrase loses the backup.
func TestCheck(t *testing.T) {
	path := testfile.Temp(t, "secret", "secret")
	for _, c := range []struct {
		mode    fs.FileMode
		allowed Readers
		wantErr string // the error's end; empty for no error
	}{
		{0o600, OwnerOnly, ""},
		{0o400, OwnerOnly, ""},
		{0o640, OwnerOnly, "read by its group (mode 0640): chmod 600 it"},
		{0o644, OwnerOnly, "read by everybody (mode 0644): chmod 600 it"},
		{0o640, Group, ""},
		{0o660, Group, ""},
		{0o644, Group, "read by everybody (mode 0644): chmod o= it"},
		{0o602, Group, "everybody (mode 0602): chmod o= it"},
	} {
		if err := os.Chmod(path, c.mode); err != nil {
			t.Fatal(err)
		}
		err := Check(path, c.allowed)
		if (err == nil) != (c.wantErr == "") || err != nil && !strings.HasSuffix(err.Error(), c.wantErr) {
			t.Errorf("%#o for %#o: %v, want %q", c.mode, c.allowed, err, c.wantErr)
		}
	}
	if err := Check(os.DevNull, OwnerOnly); err != nil {
		t.Errorf("a device: %v", err)
	}
	if err := Check(path+"x", OwnerOnly); err == nil {
		t.Error("got no error for a missing file")
	}
}
