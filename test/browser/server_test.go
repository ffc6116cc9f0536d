//go:build integration

package browser

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testprogram"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// Timeouts for starting and stopping the server.
const (
	readyTimeout = time.Minute
	stopTimeout  = time.Minute
)

// server runs placed, and can restart it with the same addresses and data.
type server struct {
	program string
	args    []string
	url     string
	admin   string
	data    string
	log     *testlog.Buffer // the output of all runs

	mu      sync.Mutex           // guards process and cluster
	process *testprocess.Process // nil while the server is stopped
	cluster *cluster             // runs in place of the process; nil without the flag -cluster
}

var binDir string // holds the built binary; TestMain removes it

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "placed-e2e-")
	if err != nil {
		panic(err)
	}
	binDir = dir
	code := m.Run()
	if err := errors.Join(browsers.stop(), cassandratest.RemoveShared()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.RemoveAll(dir)
	os.Exit(code)
}

// buildPlaced builds cmd/placed, once for all tests.
var buildPlaced = sync.OnceValues(func() (string, error) { return testprogram.Placed(binDir) })

// startServer runs cmd/placed on loopback with an empty board and the given cooldown, until the test ends.
func startServer(t *testing.T, cooldown time.Duration, flags ...string) *server {
	t.Helper()
	s := newServer(t, cooldown)
	s.mustStart(t, flags...)
	return s
}

// newServer returns a server that is not started yet. It is stopped when the test ends.
func newServer(t *testing.T, cooldown time.Duration) *server {
	t.Helper()
	program, err := buildPlaced()
	if err != nil {
		t.Fatal(err)
	}
	s := &server{program: program, data: filepath.Join(t.TempDir(), "data"), log: &testlog.Buffer{}}
	s.args = []string{"--data-dir", s.data, "--cooldown", cooldown.String()}
	t.Cleanup(func() {
		if err := s.stop(); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Logf("server log:\n%s", s.log)
		}
	})
	return s
}

// importHistory imports a CSV history. Call it before mustStart.
func (s *server) importHistory(t *testing.T, csv []byte, flags ...string) {
	t.Helper()
	path := testfile.Temp(t, "history.csv", csv)
	args := append([]string{"import", path, "--data-dir", s.data, "--quiet"}, flags...)
	if out, err := exec.CommandContext(t.Context(), s.program, args...).CombinedOutput(); err != nil {
		t.Fatalf("import: %v\n%s", err, out)
	}
}

// mustStart picks free addresses and starts the server for the first time.
func (s *server) mustStart(t *testing.T, flags ...string) {
	t.Helper()
	listen, admin := testport.Browser.Free(t), testport.Browser.Free(t)
	s.url, s.admin = "http://"+listen, "http://"+admin
	s.args = append(s.args, "--listen", listen, "--admin-listen", admin)
	if *onCluster {
		s.cluster = newCluster(t, s)
	}
	s.restart(t, flags...)
}

// restart stops the server if it is running, and starts it with additional flags.
func (s *server) restart(t *testing.T, flags ...string) {
	t.Helper()
	if err := s.stop(); err != nil {
		t.Fatal(err)
	}
	s.args = append(s.args, flags...)
	if err := s.start(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// start runs the server and waits until it is ready.
func (s *server) start(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cluster != nil {
		return s.cluster.start(ctx, s.args)
	}
	cmd := exec.Command(s.program, s.args...)
	cmd.Stdout, cmd.Stderr = s.log, s.log
	process, err := testprocess.Launch(cmd)
	if err != nil {
		return err
	}
	s.process = process
	return process.Await(ctx, readyTimeout, "the server to be ready", s.ready)
}

// readyClient skips certificate checks, since it only polls for readiness.
var readyClient = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

func (s *server) ready(ctx context.Context) bool {
	res, _, err := testrequest.Try(ctx, readyClient, http.MethodGet, s.url+"/readyz", "")
	return err == nil && res.StatusCode == http.StatusOK
}

// stop shuts the server down, if it was started. Anything but a clean exit is an error.
func (s *server) stop() error {
	return s.end(func(p *testprocess.Process) error { return p.Stop(stopTimeout) })
}

// kill ends the server as a crash does, if it was started.
func (s *server) kill() error { return s.end((*testprocess.Process).Kill) }

// end calls endProcess with the current process, if there is one, and marks the server as stopped.
func (s *server) end(endProcess func(*testprocess.Process) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cluster != nil {
		return s.cluster.end(endProcess)
	}
	process := s.process
	if process == nil {
		return nil
	}
	s.process = nil
	return endProcess(process)
}

// adminToken returns the operators' token that the server made at its first start.
func (s *server) adminToken(t *testing.T) string {
	t.Helper()
	return strings.TrimSpace(testfile.Text(t, filepath.Join(s.data, "admin-token")))
}

// control serves POST /stop, /kill and /start for the script, and returns the base URL. Each request blocks until it is done.
func (s *server) control(t *testing.T) string {
	t.Helper()
	mux := http.NewServeMux()
	answer := func(do func(context.Context) error) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if err := do(r.Context()); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		}
	}
	mux.HandleFunc("POST /stop", answer(func(context.Context) error { return s.stop() }))
	mux.HandleFunc("POST /kill", answer(func(context.Context) error { return s.kill() }))
	mux.HandleFunc("POST /start", answer(s.start))
	controller := httptest.NewServer(mux)
	t.Cleanup(controller.Close)
	return controller.URL
}
