// Package target runs placed nodes for a benchmark. It builds the program, starts it on free ports, waits until it is ready, and stops
// or kills it. Begin with Start.
package target

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/placed-board/placed/client"
)

// Timeouts for starting and stopping a node.
const (
	readyTimeout   = 60 * time.Second
	readyPollEvery = 2 * time.Millisecond
	probeTimeout   = 2 * time.Second // of one request
	stopTimeout    = 30 * time.Second
	logTailBytes   = 4096
)

// Options of a node.
type Options struct {
	Binary         string   // path of placed; empty: built from this module, which needs its source
	DataDir        string   // empty: a temporary one, removed at the end
	KeepLog        bool     // write the log to node.log in DataDir
	Store          string   // pebble, cassandra or mem; empty for the program's own default
	CassandraHosts []string // with the store cassandra
	Keyspace       string   // with the store cassandra
	Nodes          int      // on one board, with the store cassandra; 0 and 1 mean a single node
	Edges          int      // of one node with the embedded store
	Cooldown       time.Duration
	Width, Height  int      // of the board, in tiles; 0 for the program's own default
	Flags          []string // further flags of every node
	MemoryMiB      int64    // the memory limit; 0 for none
	Cores          int      // how many cores the process may use; 0 for all
}

// Node is a running placed.
type Node struct {
	URL      string // of the public listener
	AdminURL string
	DataDir  string
	// ReadyAfter is the time from the start of the process to the first 200 of /readyz.
	ReadyAfter time.Duration

	options      Options
	clusterFlags []string
	started      bool // it has been ready once
	binary       string
	tempDir      string  // removed by Close
	others       []*Node // further nodes of the same board, which end with this one
	cmd          *exec.Cmd
	log          *os.File
	exited       chan struct{} // closed when the process has ended
	exitErr      error         // valid once exited is closed
}

// Start builds the program if necessary and starts the nodes one by one, waiting up to a minute for each. It returns the first node.
func Start(ctx context.Context, o Options) (*Node, error) {
	if o.Edges > 0 {
		return startWithEdges(ctx, o)
	}
	if o.Nodes < 2 {
		return start(ctx, o, nil)
	}
	ports, err := freePorts(2 * o.Nodes)
	if err != nil {
		return nil, fmt.Errorf("start %d nodes: %w", o.Nodes, err)
	}
	for i := range ports {
		ports[i] = "127.0.0.1:" + ports[i]
	}
	gossip, remote := ports[:o.Nodes], ports[o.Nodes:]
	dir := o.DataDir
	var first *Node
	for i := range o.Nodes {
		if dir != "" {
			o.DataDir = filepath.Join(dir, fmt.Sprint(i+1))
		}
		n, err := start(ctx, o, []string{"--gossip-listen=" + gossip[i], "--remote-listen=" + remote[i], "--join=" + strings.Join(gossip, ",")})
		switch {
		case err != nil && first != nil:
			return nil, errors.Join(err, first.Close())
		case err != nil:
			return nil, err
		case first == nil:
			first, o.Binary = n, n.binary
		default:
			first.others = append(first.others, n)
		}
	}
	return first, nil
}

// SessionKey returns the key with which all nodes sign sessions. It is fixed, because a benchmark board needs no secrecy.
func SessionKey() []byte { return bytes.Repeat([]byte{0xbe}, 32) }

func start(ctx context.Context, o Options, clusterFlags []string) (*Node, error) {
	n := &Node{options: o, clusterFlags: clusterFlags, DataDir: o.DataDir}
	fail := func(err error) (*Node, error) {
		_ = n.Close()
		return nil, fmt.Errorf("start a node: %w", err)
	}
	work, err := os.MkdirTemp("", "bench-node-")
	if err != nil {
		return fail(err)
	}
	n.tempDir = work
	if n.DataDir == "" {
		n.DataDir = filepath.Join(work, "data")
	}
	if n.binary, err = Binary(ctx, o.Binary, work); err != nil {
		return fail(err)
	}
	logDir := work
	if o.KeepLog {
		logDir = n.DataDir
	}
	if err := os.MkdirAll(logDir, 0o700); err != nil {
		return fail(err)
	}
	if n.log, err = os.Create(filepath.Join(logDir, "node.log")); err != nil {
		return fail(err)
	}
	if err := n.Start(ctx); err != nil {
		return fail(err)
	}
	return n, nil
}

// Binary returns path if it is set. Otherwise it builds placed in dir as a release does, without cgo, and returns that path.
func Binary(ctx context.Context, path, dir string) (string, error) {
	if path != "" {
		return path, nil
	}
	binary := filepath.Join(dir, "placed")
	build := exec.CommandContext(ctx, "go", "build", "-o", binary, "github.com/placed-board/placed/cmd/placed")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build placed (run inside its module, or name a binary with --placed): %w\n%s", err, out)
	}
	return binary, nil
}

// Start starts the node again after Stop or Kill, with the same folder and on the same ports, and waits until it is ready.
func (n *Node) Start(ctx context.Context) error {
	if n.URL == "" {
		ports, err := freePorts(2)
		if err != nil {
			return err
		}
		n.URL, n.AdminURL = "http://127.0.0.1:"+ports[0], "http://127.0.0.1:"+ports[1]
	}
	n.cmd = exec.Command(n.binary, n.arguments()...)
	n.cmd.Stdout, n.cmd.Stderr = n.log, n.log
	// A token in the environment is meant for the node of --admin. If this node inherited it, it would write no token file.
	n.cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "PLACED_ADMIN_TOKEN=") })
	n.cmd.Env = append(n.cmd.Env, fmt.Sprintf("PLACED_SESSION_KEY=%x", SessionKey()))
	start := time.Now()
	if err := n.startProcess(); err != nil {
		return err
	}
	exited := make(chan struct{})
	n.exited = exited
	go func() {
		n.exitErr = n.cmd.Wait()
		close(exited)
	}()
	if err := awaitReady(ctx, n.URL, exited); err != nil {
		return fmt.Errorf("%w; the end of its log:\n%s", err, n.logTail())
	}
	n.ReadyAfter, n.started = time.Since(start), true
	return nil
}

func (n *Node) startProcess() error {
	if n.options.Cores > 0 {
		return startPinned(n.cmd, n.options.Cores)
	}
	return n.cmd.Start()
}

// AddFlags gives the node further flags, from its next start on.
func (n *Node) AddFlags(flags ...string) { n.options.Flags = slices.Concat(n.options.Flags, flags) }

// Restore restores a backup into the folder of the stopped node.
func (n *Node) Restore(ctx context.Context, from string) error {
	if out, err := exec.CommandContext(ctx, n.binary, "restore", from, "--data-dir", n.DataDir).CombinedOutput(); err != nil {
		return fmt.Errorf("restore %s: %w\n%s", from, err, out)
	}
	return nil
}

// StartAll starts all nodes of the board again, at the same time.
func (n *Node) StartAll(ctx context.Context) error {
	return n.forEach(func(node *Node) error { return node.Start(ctx) })
}

// StopAll stops all nodes of the board gracefully, at the same time.
func (n *Node) StopAll() error { return n.forEach((*Node).Stop) }

// KillAll ends all processes of the board at once.
func (n *Node) KillAll() error { return n.forEach((*Node).Kill) }

func (n *Node) forEach(do func(*Node) error) error {
	nodes := n.Nodes()
	errs := make([]error, len(nodes))
	var wait sync.WaitGroup
	for i, node := range nodes {
		wait.Go(func() { errs[i] = do(node) })
	}
	wait.Wait()
	return errors.Join(errs...)
}

func (n *Node) arguments() []string {
	o := n.options
	args := []string{
		"serve", "--listen=" + strings.TrimPrefix(n.URL, "http://"), "--admin-listen=" + strings.TrimPrefix(n.AdminURL, "http://"),
		"--data-dir=" + n.DataDir, "--cooldown=" + o.Cooldown.String(),
	}
	if o.Store != "" {
		args = append(args, "--store="+o.Store)
	}
	if o.Store == "cassandra" {
		args = append(args, "--cassandra-hosts="+strings.Join(o.CassandraHosts, ","), "--cassandra-keyspace="+o.Keyspace)
		if !n.started {
			args = append(args, "--create-schema")
		}
	}
	if o.Width > 0 && o.Height > 0 {
		args = append(args, fmt.Sprintf("--width=%d", o.Width), fmt.Sprintf("--height=%d", o.Height))
	}
	if o.MemoryMiB > 0 {
		args = append(args, fmt.Sprintf("--memory-limit=%dMiB", o.MemoryMiB))
	}
	return slices.Concat(args, n.clusterFlags, o.Flags)
}

// awaitReady polls /readyz of a node, or of a cache in front of it.
func awaitReady(ctx context.Context, url string, exited <-chan struct{}) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	hc := &http.Client{Timeout: probeTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	var lastBody []byte // the latest body of /readyz
	for {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz", nil)
		if err != nil {
			return err
		}
		if response, err := hc.Do(request); err == nil {
			body, err := io.ReadAll(io.LimitReader(response.Body, logTailBytes))
			_ = response.Body.Close()
			if response.StatusCode == http.StatusOK {
				return nil
			}
			if err == nil {
				lastBody = bytes.TrimSpace(body)
			}
		}
		select {
		case <-exited:
			return errors.New("the process ended before it was ready")
		case <-ctx.Done():
			return fmt.Errorf("not ready: %w; /readyz returned %q", ctx.Err(), lastBody)
		case <-time.After(readyPollEvery):
		}
	}
}

func (n *Node) logTail() string {
	body, err := os.ReadFile(n.log.Name())
	if err != nil {
		return err.Error()
	}
	return string(bytes.TrimSpace(body[max(0, len(body)-logTailBytes):]))
}

// Nodes returns all nodes of the board, this one first.
func (n *Node) Nodes() []*Node { return append([]*Node{n}, n.others...) }

// PID returns the process ID.
func (n *Node) PID() int { return n.cmd.Process.Pid }

// Admin returns the operators' API with the token that the node has made.
func (n *Node) Admin() (*client.Admin, error) {
	token, err := os.ReadFile(filepath.Join(n.DataDir, "admin-token"))
	if err != nil {
		return nil, fmt.Errorf("read the admin token: %w", err)
	}
	return &client.Admin{URL: n.AdminURL, Token: string(bytes.TrimSpace(token)), By: "bench"}, nil
}

// Stop asks the process to end gracefully and waits for it. After Kill, it does nothing.
func (n *Node) Stop() error { return n.end(syscall.SIGTERM) }

// Kill ends the process at once.
func (n *Node) Kill() error { return n.end(syscall.SIGKILL) }

func (n *Node) end(signal os.Signal) error {
	if err := n.cmd.Process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("end the node: %w", err)
	}
	select {
	case <-n.exited:
	case <-time.After(stopTimeout):
		_ = n.cmd.Process.Kill()
		<-n.exited
		return fmt.Errorf("the node did not end within %v and was killed; the end of its log:\n%s", stopTimeout, n.logTail())
	}
	if signal == syscall.SIGKILL {
		n.exitErr = nil // it only repeats the signal
	}
	if n.exitErr != nil {
		return fmt.Errorf("the node exited with an error: %w; the end of its log:\n%s", n.exitErr, n.logTail())
	}
	return nil
}

// Close stops the node and the others of its board, if they run, and removes their temporary folders.
func (n *Node) Close() error {
	var errs []error
	for _, other := range n.others {
		errs = append(errs, other.Close())
	}
	if n.cmd != nil && n.cmd.Process != nil {
		select {
		case <-n.exited:
		default:
			errs = append(errs, n.Stop())
		}
	}
	if n.log != nil {
		errs = append(errs, n.log.Close())
	}
	errs = append(errs, os.RemoveAll(n.tempDir))
	return errors.Join(errs...)
}
