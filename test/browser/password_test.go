//go:build integration

package browser

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// TestPageBehindBasicAuth runs password.test.mjs against a server behind a real nginx with docs/proxy/nginx.conf, which asks for passwords.
// It needs the full Chromium, because the headless shell has no password dialog.
func TestPageBehindBasicAuth(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown, "--auth=proxy", "--trusted-proxies=127.0.0.1")
	runScript(t, s, "password.test.mjs", t.ArtifactDir(), "PLACED_PROXY_URL="+startNginx(t, s), "PLACED_CHROMIUM="+findFullChromium(t))
}

// startNginx runs docs/proxy/nginx.conf in front of a server and returns its address. Ada's password is "lovelace".
func startNginx(t *testing.T, s *server) string {
	t.Helper()
	config := testfile.Read(t, "../../docs/proxy/nginx.conf")
	dir, address := t.TempDir(), testport.Browser.Free(t)
	pair := testcert.Written(t, dir)
	site := strings.NewReplacer(
		"http://127.0.0.1:8080", s.url, "listen 443 ssl;", "listen "+address+" ssl;", "#auth: ", "",
		"/etc/ssl/placed/fullchain.pem", pair.CertFile, "/etc/ssl/placed/privkey.pem", pair.KeyFile, "/etc/nginx/placed.users", "users",
	).Replace(string(config))
	main := fmt.Sprintf("daemon off;\npid pid;\nerror_log stderr;\nevents {}\nhttp {\naccess_log off;\n%s}\n", site)
	if os.Getuid() == 0 {
		main = "user root;\n" + main // only its owner can read the test's directory
	}
	for name, text := range map[string]string{"nginx.conf": main, "users": "ada:{PLAIN}lovelace\n"} {
		testfile.Write(t, filepath.Join(dir, name), text)
	}
	program := findProgram(t, "nginx", "nginx", "/usr/sbin/nginx")
	cmd := exec.Command(program, "-p", dir, "-e", "stderr", "-c", filepath.Join(dir, "nginx.conf"))
	nginx := testprocess.Start(t, cmd, syscall.SIGTERM)
	url := "https://" + address
	err := nginx.Await(t.Context(), readyTimeout, "nginx to answer", func(ctx context.Context) bool {
		_, _, err := testrequest.Try(ctx, readyClient, http.MethodGet, url, "")
		return err == nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return url
}
