//go:build integration && unix

package system

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/wire"
)

// Timeouts and limits. They allow for a busy machine.
const (
	readyTimeout = 90 * time.Second // the first node on a cold Cassandra also creates the schema
	stopTimeout  = time.Minute
	ctlTimeout   = 30 * time.Second
)

// node runs a placed process. It keeps its data directory and ports across restarts.
type node struct {
	t          testing.TB
	binary     string
	dir        string // data directory
	flags      []string
	env        []string
	execPrefix []string // a command prefix, such as one that enters a namespace; nil for none

	url, adminURL string
	process       *testprocess.Process // the latest run; nil before the first
}

// newNode returns a node that is not running yet. flags are those of placed serve, beyond addresses and data directory.
func newNode(t testing.TB, flags ...string) *node {
	t.Helper()
	n := &node{t: t, binary: placedBinary, dir: filepath.Join(t.TempDir(), "data"), flags: flags}
	n.url, n.adminURL = "http://"+testport.System.Free(t), "http://"+testport.System.Free(t)
	t.Cleanup(func() {
		if n.running() {
			n.kill()
		}
		if t.Failed() && n.process != nil {
			t.Logf("the node at %s: %s", n.url, n.process.Report())
		}
	})
	return n
}

// startNode returns a node that serves.
func startNode(t testing.TB, flags ...string) *node {
	t.Helper()
	n := newNode(t, flags...)
	n.start()
	return n
}

func hostOf(url string) string { return strings.TrimPrefix(url, "http://") }

// launch starts the process and returns at once.
func (n *node) launch() {
	n.t.Helper()
	args := append([]string{"serve", "--listen", hostOf(n.url), "--admin-listen", hostOf(n.adminURL), "--data-dir", n.dir}, n.flags...)
	line := slices.Concat(n.execPrefix, []string{n.binary}, args)
	cmd := exec.Command(line[0], line[1:]...)
	testOnly := func(variable string) bool { return strings.HasPrefix(variable, "PLACED_SYSTEM_") } // placed would warn about these
	cmd.Env = append(slices.DeleteFunc(os.Environ(), testOnly), n.env...)
	process, err := testprocess.Launch(cmd)
	if err != nil {
		n.t.Fatal(err)
	}
	n.process = process
}

// start starts the process and returns when it is ready.
func (n *node) start() {
	n.t.Helper()
	n.launch()
	n.awaitReady()
}

func (n *node) awaitReady() {
	n.t.Helper()
	ready := func(context.Context) bool { return n.running() && n.isReady() }
	if err := n.process.Await(n.t.Context(), readyTimeout, "the node to be ready", ready); err != nil {
		n.t.Fatal(err)
	}
}

// readyz requests /readyz, with a short timeout because the node may be paused or cut off.
func (n *node) readyz() (*httpResult, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return tryRequest(ctx, http.DefaultClient, http.MethodGet, n.url+"/readyz", "")
}

func (n *node) isReady() bool {
	a, err := n.readyz()
	return err == nil && a.status == http.StatusOK
}

// readyReasons returns the reasons from /readyz; a ready node has none.
func (n *node) readyReasons() []string {
	var body struct{ Reasons []string }
	a, err := n.readyz()
	if err == nil {
		err = json.Unmarshal(a.body, &body)
	}
	if err != nil {
		return []string{err.Error()}
	}
	return body.Reasons
}

func (n *node) running() bool { return n.process != nil && n.process.Running() }

// signal sends a signal to the process.
func (n *node) signal(s syscall.Signal) {
	n.t.Helper()
	if err := n.process.Signal(s); err != nil {
		n.t.Errorf("signal %v: %v", s, err)
	}
}

// awaitExit waits until the process is gone and returns its exit code, -1 when a signal ended it.
func (n *node) awaitExit(timeout time.Duration) int {
	n.t.Helper()
	code, err := n.process.AwaitExit(timeout)
	if err != nil {
		n.t.Fatal(err)
	}
	return code
}

// kill sends SIGKILL and waits for the exit. The test fails if the process has exited before.
func (n *node) kill() {
	n.t.Helper()
	n.signal(syscall.SIGKILL)
	<-n.process.Exited()
}

// stop sends SIGTERM and expects a clean exit.
func (n *node) stop() {
	n.t.Helper()
	n.signal(syscall.SIGTERM)
	if n.awaitExit(stopTimeout) != 0 {
		n.t.Errorf("no clean exit after SIGTERM: %s", n.process.Report())
	}
}

func (n *node) api() *client.API { return &client.API{URL: n.url} }

// board fetches the board.
func (n *node) board() *wire.BoardBody {
	n.t.Helper()
	body, err := n.api().Board(n.t.Context())
	if err != nil {
		n.t.Fatal(err)
	}
	return body
}

// connect opens a session that lasts until the test ends.
func (n *node) connect(options client.Options) *client.Session {
	n.t.Helper()
	options.Backoff, options.RetryAfter = quickBackoff, retryAfter
	return n.connectAsGiven(options)
}

// connectAsGiven is connect without the tests' short timeouts.
func (n *node) connectAsGiven(options client.Options) *client.Session {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), dialTimeout)
	defer cancel()
	session, err := client.Dial(ctx, n.url, options)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = session.Close() })
	return session
}

// whyNotReady returns why a node is not ready.
func (n *node) whyNotReady() string { return strings.Join(n.readyReasons(), "; ") }

// setFlag gives a flag of the process another value, from its next start on.
func (n *node) setFlag(flag, value string) {
	if i := slices.Index(n.flags, flag); i >= 0 {
		n.flags[i+1] = value
		return
	}
	n.flags = append(n.flags, flag, value)
}

// log returns what the latest run has written to standard error.
func (n *node) log() string { return n.process.Stderr.String() }

// logged reports whether a node's log contains text.
func (n *node) logged(text string) bool { return strings.Contains(n.log(), text) }

func (n *node) awaitLog(text string) {
	n.t.Helper()
	logged := func(context.Context) bool { return n.logged(text) }
	if err := n.process.Await(n.t.Context(), waitTimeout, "the log to say: "+text, logged); err != nil {
		n.t.Fatal(err)
	}
}

// logLines returns the lines of a node's log that contain any of the texts.
func (n *node) logLines(texts ...string) []string {
	return slices.DeleteFunc(slices.Collect(strings.Lines(n.log())), func(line string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(line, text) })
	})
}

// checkStartFails launches the node and expects it to fail with the text.
func (n *node) checkStartFails(text string) {
	n.t.Helper()
	n.launch()
	if code := n.awaitExit(waitTimeout); code <= 0 || !n.logged(text) {
		n.t.Errorf("exit code %d, want a failure with %q", code, text)
	}
}
