package main

import (
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestDrainNotice: a stopping node waits for the notice to end, and the drain timeout starts afterwards. TestDrain in transport/ checks
// what the node answers meanwhile.
func TestDrainNotice(t *testing.T) {
	s := startServe(t, "--store", "mem", "--drain-notice", "1s")
	began := time.Now()
	if code := s.stop(); code != 0 {
		t.Errorf("code %d: %s", code, s.stderr.String())
	}
	if took := time.Since(began); took < time.Second {
		t.Errorf("the node stopped after %v, before the end of its notice", took)
	}
	if !strings.Contains(s.stderr.String(), "msg=stopping timeout=11s") {
		t.Errorf("want timeout=11s (1 s of notice and 10 s of drain), got %s", s.stderr.String())
	}
}

// TestServeOnLoopback: serve prints working addresses and how to let others in, keeps its secrets private, and exits with code 0.
func TestServeOnLoopback(t *testing.T) {
	s := startServe(t, "--width", "300", "--cooldown", "90s")
	out := s.stdout.String()
	wantContains(t, out, "300x1000", "1m30s", s.dir, "admin-token", "--listen :")
	if strings.Contains(s.stderr.String(), "WARN") {
		t.Errorf("a board on loopback warns: %s", s.stderr.String())
	}
	for _, url := range printedURL.FindAllString(out, -1) {
		if code := getStatus(url); code != http.StatusOK && !(url == s.admin && code == http.StatusUnauthorized) {
			t.Errorf("%s was printed, but returns status %d", url, code)
		}
	}
	for _, file := range []string{datadir.AdminTokenFile, datadir.MetricsTokenFile, datadir.SessionKeyFile} {
		info, err := os.Stat(filepath.Join(s.dir, file))
		if err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v", file, info.Mode(), err)
		}
	}
	if code := s.stop(); code != 0 {
		t.Errorf("code %d after the stop", code)
	}
}

// TestStartupHintWorks: the command that serve suggests reaches this node, whatever its port and data directory are.
func TestStartupHintWorks(t *testing.T) {
	for _, listen := range []string{"127.0.0.1:0", "localhost:0", ":0"} {
		s := startPlaced(t, "--listen", "127.0.0.1:0", "--admin-listen", listen, "--store", "mem")
		_, hint, _ := strings.Cut(s.stdout.String(), "(placed ")
		hint, _, _ = strings.Cut(hint, ";")
		if !strings.Contains(hint, "--admin ") {
			t.Fatalf("--admin-listen %s: got the hint %q, want one with --admin", listen, hint)
		}
		mustRun(t, strings.Fields(hint)...)
	}
}

// Behind a proxy, the advice to listen on all interfaces would let people bypass that proxy.
func TestStartupBehindAProxy(t *testing.T) {
	const advice = "Only this machine can reach it"
	flags := []string{"--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--store", "mem"}

	local := startPlaced(t, flags...)
	wantContains(t, local.stdout.String(), advice)

	proxied := startPlaced(t, append(flags, "--public-url", "http://board.localhost")...)
	wantLacks(t, proxied.stdout.String(), advice)
}

// A cluster is no party: its nodes get neither the advice for phones nor the tips for a first try.
func TestStartupInACluster(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	owner := startServe(t, "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, "--edge-of", remote)
	for _, node := range []*testNode{edge, owner} {
		node.stop()
		wantContains(t, node.stdout.String(), "  cluster ")
		wantLacks(t, node.stdout.String(), "For the phones in the room")
		wantLacks(t, node.stdout.String(), serve.NewcomerTips)
	}
}

// TestServeOnAllInterfaces: on all interfaces, serve prints its network addresses. Its defaults need no warning.
func TestServeOnAllInterfaces(t *testing.T) {
	s := startPlaced(t, "serve", "--listen", ":0", "--admin-listen", "127.0.0.1:0", "--store", "mem")
	wantLacks(t, s.stderr.String(), "WARNING")
	for _, url := range printedURL.FindAllString(s.stdout.String(), -1) {
		if code := getStatus(url); code != http.StatusOK && !(url == s.admin && code == http.StatusUnauthorized) {
			t.Errorf("%s was printed, but returns status %d", url, code)
		}
	}
	if !strings.Contains(s.stdout.String(), "lost on exit") {
		t.Errorf("a board in memory does not say so: %s", s.stdout.String())
	}
}

// TestServeByEnvironment: flags can come from the environment, and the command line takes precedence.
func TestServeByEnvironment(t *testing.T) {
	t.Setenv("PLACED_LISTEN", "127.0.0.1:0")
	t.Setenv("PLACED_ADMIN_LISTEN", "127.0.0.1:0")
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "elsewhere"))
	t.Setenv("PLACED_WIDTH", "200")
	t.Setenv("PLACED_HEIGHT", "200")
	t.Setenv("PLACED_COOLDOWN", "7s")
	t.Setenv("PLACED_ADMIN_TOKEN", strings.Repeat("t", 32))
	s := startPlaced(t, "--height", "400")
	record := s.settings("get")
	if record.Width != 200 || record.Height != 400 || record.CooldownMs != 7000 {
		t.Errorf("got %+v, want 200x400 and a cooldown of 7 s", record)
	}
	if _, err := os.Stat(filepath.Join(s.dir, datadir.AdminTokenFile)); !os.IsNotExist(err) {
		t.Errorf("a token was written though the environment gives one: %v", err)
	}
	// Variables that describe a new board must not affect settings set.
	record = s.settings("set", "--frozen")
	if record.Width != 200 || record.Height != 400 || record.CooldownMs != 7000 || !record.Frozen {
		t.Errorf("got %+v, want the board frozen and otherwise unchanged", record)
	}
	if r := s.ctl("settings", "set"); r.code != 2 {
		t.Errorf("settings set without flags: got %+v, want exit code 2", r)
	}
}

// TestStartupErrors: a failed start explains why in one line.
func TestStartupErrors(t *testing.T) {
	l := testport.Listen(t)
	taken := l.Addr().String()
	dir := t.TempDir()
	file := writeText(t, filepath.Join(dir, "file"), "")
	serveIn := func(dir string, args ...string) result {
		return runPlaced(t.Context(), append([]string{"serve", "--data-dir", dir, "--admin-listen", "127.0.0.1:0", "--listen", "127.0.0.1:0"}, args...)...)
	}
	failsWith(t, serveIn(filepath.Join(dir, "a"), "--listen", taken), taken, "in use", "with --listen")
	failsWith(t, serveIn(filepath.Join(dir, "b"), "--admin-listen", taken), taken, "in use", "with --admin-listen")
	failsWith(t, serveIn(filepath.Join(dir, "c"), "--listen", "no..such.host:80"), "no..such.host")
	failsWith(t, serveIn(file), file)
	if runtime.GOOS != "windows" {
		open := filepath.Join(dir, "open")
		if err := os.MkdirAll(open, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(open, datadir.AdminTokenFile), []byte(strings.Repeat("t", 64)), 0o644); err != nil {
			t.Fatal(err)
		}
		failsWith(t, serveIn(open), datadir.AdminTokenFile, "chmod 600")
	}
	t.Setenv("PLACED_SESSION_KEY", "not hexadecimal")
	failsWith(t, serveIn(filepath.Join(dir, "d")), "PLACED_SESSION_KEY")
	t.Setenv("PLACED_SESSION_KEY", "abcd")
	r := serveIn(filepath.Join(dir, "e"))
	if r.code == 0 || !isOneLine(r.stderr) || !strings.Contains(r.stderr, "session key") {
		t.Errorf("a short session key: %+v", r)
	}
}

// TestNewBoardTakesAPalette: a palette never shrinks, so only a new board can have fewer colours than the default.
func TestNewBoardTakesAPalette(t *testing.T) {
	s := startServe(t, "--store", "mem", "--palette-file", tempFile(t, "two.hex", "ffffff\n000000\n"))
	current := s.settings("get").Settings
	if len(current.Palette) != 2 || current.Palette[1].RGB != 0 {
		t.Errorf("got %+v, want white and black", current.Palette)
	}
}
