//go:build unix

package system_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// Timeouts and limits. They allow for a busy machine.
const (
	readyTimeout = 90 * time.Second // the first node on a cold Cassandra also creates the schema
	stopTimeout  = 15 * time.Second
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
	cmd           *exec.Cmd
	ended         chan struct{} // closed when the process is gone
	stdout        *output
	stderr        *output
	readyAfter    time.Duration
}

// output collects what a process prints.
type output struct {
	mu sync.Mutex // guards b
	b  bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.String()
}

// crashReport matches the first lines of a Go crash, which the end of a log may lack.
var crashReport = regexp.MustCompile(`(?m)^(panic|fatal error): (.*\n){1,40}`)

// newNode returns a node that is not running yet. flags are those of placed serve, beyond addresses and data directory.
func newNode(t testing.TB, flags ...string) *node {
	t.Helper()
	n := &node{t: t, binary: placedBinary(), dir: filepath.Join(t.TempDir(), "data"), flags: flags}
	n.url, n.adminURL = "http://"+freeAddress(t), "http://"+freeAddress(t)
	t.Cleanup(func() {
		if n.running() {
			n.kill()
		}
		if t.Failed() && n.stderr != nil {
			t.Logf("the end of the log of %s (%v):\n%s", n.url, n.cmd.ProcessState, tail(n.stderr.String(), 4000))
			if crash := crashReport.FindString(n.stderr.String()); crash != "" {
				t.Logf("the node crashed:\n%s", crash)
			}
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

// usedAddresses are those that freeAddress has tried. One of them may belong to a node that is not running.
var usedAddresses sync.Map

// freeAddress returns a loopback address below the ports that the kernel gives to clients, so that it stays free while
// its node is down.
func freeAddress(t testing.TB) string {
	t.Helper()
	for range 100 {
		address := net.JoinHostPort("127.0.0.1", strconv.Itoa(20_000+rand.IntN(12_000)))
		if _, used := usedAddresses.LoadOrStore(address, true); used {
			continue
		}
		l, err := net.Listen("tcp", address)
		if err == nil {
			_ = l.Close()
			return address
		}
	}
	t.Fatal("no free port")
	return ""
}

func hostOf(url string) string { return strings.TrimPrefix(url, "http://") }

// launch starts the process and returns at once.
func (n *node) launch() {
	n.t.Helper()
	args := append([]string{"serve", "--listen", hostOf(n.url), "--admin-listen", hostOf(n.adminURL), "--data-dir", n.dir}, n.flags...)
	line := slices.Concat(n.execPrefix, []string{n.binary}, args)
	n.cmd = exec.Command(line[0], line[1:]...)
	testOnly := func(variable string) bool { return strings.HasPrefix(variable, "PLACED_SYSTEM_") } // placed would warn about these
	n.cmd.Env = append(slices.DeleteFunc(os.Environ(), testOnly), n.env...)
	n.cmd.SysProcAttr = childAttributes()
	n.stdout, n.stderr = &output{}, &output{}
	n.cmd.Stdout, n.cmd.Stderr = n.stdout, n.stderr
	if err := n.cmd.Start(); err != nil {
		n.t.Fatalf("start placed: %v", err)
	}
	ended := make(chan struct{})
	n.ended = ended
	go func() {
		_ = n.cmd.Wait() // awaitExit reads the exit code
		close(ended)
	}()
}

// start starts the process and returns when it is ready.
func (n *node) start() {
	n.t.Helper()
	begin := time.Now()
	n.launch()
	n.awaitReady()
	n.readyAfter = time.Since(begin)
}

func (n *node) awaitReady() {
	n.t.Helper()
	eventually(n.t, readyTimeout, "the node to be ready", func() bool {
		if !n.running() {
			n.t.Fatalf("placed ended (%v) before it was ready:\n%s", n.cmd.ProcessState, n.stderr.String())
		}
		return n.isReady()
	})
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

func (n *node) running() bool {
	if n.ended == nil {
		return false
	}
	select {
	case <-n.ended:
		return false
	default:
		return true
	}
}

// signal sends a signal to the process.
func (n *node) signal(s syscall.Signal) {
	n.t.Helper()
	if err := n.cmd.Process.Signal(s); err != nil {
		n.t.Errorf("signal %v: %v", s, err)
	}
}

// awaitExit waits until the process is gone and returns its exit code, -1 when a signal ended it.
func (n *node) awaitExit(timeout time.Duration) int {
	n.t.Helper()
	select {
	case <-n.ended:
	case <-time.After(timeout):
		n.signal(syscall.SIGQUIT) // prints where it hangs
		select {
		case <-n.ended:
		case <-time.After(5 * time.Second):
			n.signal(syscall.SIGKILL)
		}
		n.t.Fatalf("placed did not end within %v:\n%s", timeout, tail(n.stderr.String(), 20_000))
	}
	return n.cmd.ProcessState.ExitCode()
}

// kill is kill -9.
func (n *node) kill() {
	n.t.Helper()
	n.signal(syscall.SIGKILL)
	<-n.ended
}

// stop sends SIGTERM and expects a clean exit.
func (n *node) stop() {
	n.t.Helper()
	n.signal(syscall.SIGTERM)
	if code := n.awaitExit(stopTimeout); code != 0 {
		n.t.Errorf("placed ended with code %d after SIGTERM:\n%s", code, tail(n.stderr.String(), 4000))
	}
}

// token returns the operators' token.
func (n *node) token() string {
	n.t.Helper()
	return strings.TrimSpace(readFile(n.t, filepath.Join(n.dir, "admin-token")))
}

// tryCtl runs placed ctl and returns what it prints, and its exit code.
func (n *node) tryCtl(args ...string) (stdout, stderr string, code int) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), ctlTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, n.binary, append([]string{"ctl", "--admin", n.adminURL, "--data-dir", n.dir}, args...)...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); cmd.ProcessState == nil {
		n.t.Fatalf("placed ctl %s: %v", strings.Join(args, " "), err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

// ctl runs placed ctl -o json, which has to succeed, and decodes its output into result unless that is nil.
func (n *node) ctl(result any, args ...string) {
	n.t.Helper()
	stdout, stderr, code := n.tryCtl(append([]string{"-o", "json"}, args...)...)
	if code != 0 {
		n.t.Fatalf("placed ctl %s: code %d\n%s%s", strings.Join(args, " "), code, stderr, stdout)
	}
	if result == nil {
		result = new(any)
	}
	if err := json.Unmarshal([]byte(stdout), result); err != nil {
		n.t.Fatalf("placed ctl %s: %v in %q", strings.Join(args, " "), err, stdout)
	}
}

// set changes settings by ctl and returns the new version.
func (n *node) set(args ...string) board.SettingsRecord {
	n.t.Helper()
	var record board.SettingsRecord
	n.ctl(&record, append([]string{"settings", "set", "--why", "system test"}, args...)...)
	return record
}

func (n *node) settings() board.SettingsRecord {
	n.t.Helper()
	var record board.SettingsRecord
	n.ctl(&record, "settings", "get")
	return record
}

func (n *node) status() board.Status {
	n.t.Helper()
	status, err := n.admin().Status(n.t.Context())
	if err != nil {
		n.t.Fatalf("status: %v", err)
	}
	return status
}

func (n *node) admin() *client.Admin {
	return &client.Admin{URL: n.adminURL, Token: n.token(), By: "system-test"}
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

// verify runs placed ctl verify and expects no violations.
func (n *node) verify() board.VerifyReport {
	n.t.Helper()
	stdout, stderr, code := n.tryCtl("-o", "json", "verify")
	var report board.VerifyReport
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		n.t.Fatalf("ctl verify: %v, code %d\n%s%s", err, code, stderr, stdout)
	}
	if code != 0 || report.Count != 0 {
		n.t.Errorf("ctl verify: code %d, %d violations: %v", code, report.Count, report.Violations)
	}
	return report
}

// metrics returns every series of /metrics on the operators' listener, by name with labels.
func (n *node) metrics() map[string]float64 {
	n.t.Helper()
	a := mustRequest(n.t, http.DefaultClient, http.MethodGet, n.adminURL+"/metrics", "", "Authorization: Bearer "+n.token())
	if a.status != http.StatusOK {
		n.t.Fatalf("GET /metrics: %d %s", a.status, a.body)
	}
	series := map[string]float64{}
	for line := range strings.Lines(string(a.body)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		space := strings.LastIndexByte(line, ' ') // labels may have spaces
		v, err := strconv.ParseFloat(line[space+1:], 64)
		if err != nil {
			n.t.Fatalf("metrics: %q: %v", line, err)
		}
		series[line[:space]] = v
	}
	return series
}

// httpResult is an HTTP response with its whole body.
type httpResult struct {
	status int
	header http.Header
	body   []byte
}

// problem returns the code of a problem+json body, "" for something else.
func (a *httpResult) problem() string {
	var p struct {
		Code string `json:"code"`
	}
	if a.header.Get("Content-Type") != "application/problem+json" || json.Unmarshal(a.body, &p) != nil {
		return ""
	}
	return p.Code
}

// headerOf parses lines of the form "Name: value".
func headerOf(lines []string) http.Header {
	header := http.Header{}
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		header.Add(name, value)
	}
	return header
}

// tryRequest sends a request with the given header lines and reads the whole response.
func tryRequest(ctx context.Context, hc *http.Client, method, url, body string, lines ...string) (*httpResult, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = headerOf(lines)
	response, err := hc.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return &httpResult{response.StatusCode, response.Header, content}, err
}

// mustRequest is like tryRequest, but fails the test if there is no complete response.
func mustRequest(t testing.TB, hc *http.Client, method, url, body string, lines ...string) *httpResult {
	t.Helper()
	a, err := tryRequest(t.Context(), hc, method, url, body, lines...)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// eventually polls ok until it returns true, and fails the test on a timeout.
func eventually(t testing.TB, timeout time.Duration, what string, ok func() bool) {
	t.Helper()
	if why := poll(timeout, func() string {
		if ok() {
			return ""
		}
		return "not yet"
	}); why != "" {
		t.Fatalf("waited %v for %s", timeout, what)
	}
}

// poll polls reason until it returns "". On a timeout, it returns the last reason.
func poll(timeout time.Duration, reason func() string) string {
	end := time.Now().Add(timeout)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		why := reason()
		if why == "" || time.Now().After(end) {
			return why
		}
		<-tick.C
	}
}

func tail(text string, n int) string {
	if len(text) > n {
		return fmt.Sprintf("... (%d bytes)\n%s", len(text)-n, text[len(text)-n:])
	}
	return text
}
