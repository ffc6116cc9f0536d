//go:build integration

package packaging

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestMaintainerScripts runs the Debian scripts with stubs for systemd's programs. They start and stop the service only through
// deb-systemd-invoke, which obeys policy-rc.d. Only a purge disables the service.
func TestMaintainerScripts(t *testing.T) {
	const settings = "touch /etc/placed.env\nchmod go= /etc/placed.env\n"
	for call, want := range map[string]string{
		"postinst configure":     settings + "systemctl daemon-reload",
		"postinst configure 1.0": settings + "systemctl daemon-reload\ndeb-systemd-invoke try-restart placed.service",
		"prerm upgrade 2.0":      "",
		"prerm remove":           "deb-systemd-invoke stop placed.service",
		"postrm upgrade 2.0":     "",
		"postrm remove":          "systemctl daemon-reload",
		"postrm purge":           "rm -f /etc/systemd/system/multi-user.target.wants/placed.service",
	} {
		dir, args := t.TempDir(), strings.Fields(call)
		script, err := os.ReadFile(args[0])
		for _, program := range []string{"systemctl", "deb-systemd-invoke", "rm", "getent", "touch", "chmod"} {
			err = errors.Join(err, os.WriteFile(filepath.Join(dir, program), []byte("#!/bin/sh\necho "+program+` "$@"`), 0o700))
		}
		if err != nil {
			t.Error(err)
			continue
		}
		withSystemd := strings.ReplaceAll(string(script), "/run/systemd/system", ".")
		if got := run(t, dir, []string{"PATH=" + dir, "DPKG_ROOT="}, "sh", append([]string{"-c", withSystemd}, args...)...); got != want {
			t.Errorf("%s ran %q, want %q", call, got, want)
		}
	}
}
