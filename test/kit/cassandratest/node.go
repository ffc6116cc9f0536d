// Package cassandratest runs a real Cassandra on this machine, one node or a ring of three, for tests and for development. The jars come from
// Maven, and the process is a separate JVM that can be killed, paused, resumed, stopped and started again on the same data.
// Begin with SharedAddr, which most tests use, then Start and StartRing.
//
// On Linux, a node dies with the process that started it. Elsewhere, call Stop or Kill. The package signals only processes that it started.
//
// It needs a JDK 17, and Maven the first time: `make deps` installs both on Debian.
package cassandratest

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/placed-board/placed/test/kit/testprocess"
)

const (
	readyWaitMax  = 240 * time.Second // from the start of the process to the answer to a query
	stopWaitMax   = 60 * time.Second  // from SIGTERM to SIGKILL; an idle node takes 2 to 10 s
	logTailLines  = 25                // of the node's log, in an error
	logTailBytes  = 16 << 10          // how much of the log is read to find those lines
	defaultListen = "127.0.0.1"
)

// Options say where a node runs. The zero value of each field but Dir is usable.
type Options struct {
	// Dir holds the node's configuration, data and log. It is created if necessary, and reused if it holds
	// the data of an earlier run. One node at a time: a second one is refused. Required.
	Dir string
	// ListenAddress is an IPv4 address of this machine, for clients and for other nodes; "" is 127.0.0.1.
	ListenAddress string
	// CQLPort is the port for clients; 0 picks a free one, which the node then keeps over restarts.
	CQLPort int
	// StoragePort is the port for other nodes; 0 picks a free one.
	StoragePort int
	// JMXPort is the local port for nodetool; 0 leaves JMX off.
	JMXPort int
	// Password makes the node ask for a user name and a password; at first there is AdminUser with AdminPassword.
	Password bool
	// DataMiB is the size of the data folder, in MiB, at which the node refuses writes as if its disk were full; 0 is no limit.
	// Cassandra checks once a second. The limit applies only to authenticated users who are not superusers.
	DataMiB int
	// PeriodicSync makes the node answer before its disk has the data, as Cassandra does by default.
	PeriodicSync bool
	// GroupSync makes the node collect writes for 2 ms, sync them, and only then answer.
	GroupSync bool
	// AutoSnapshot leaves auto_snapshot at its default, so the node keeps a snapshot of each dropped table.
	AutoSnapshot bool
	// TLS makes the node require TLS from clients; nil is plain text.
	TLS *TLS
	// Disposable tunes a node that is never restarted. It does not sync its files, holds many keyspaces, and rarely times a request out.
	Disposable bool
	// Optimize runs the JVM as in production, for benchmarks. Otherwise it starts faster and uses less CPU time in its first minutes.
	Optimize bool
	// EditStock gives the node the settings of Apache's package, in place of those that are tuned for tests.
	// It is called at each start with a fresh cassandra.yaml, and must at least enter the addresses. It may be nil.
	EditStock func(listenAddress, path string) error
	// Prefix returns a command that runs the JVM of the node at an address, such as one that enters a network namespace.
	// It is called at each start, and may be nil. The address then need not be local, and both ports must be given.
	Prefix func(listenAddress string) []string
	// Log receives messages about downloads, starts and stops; nil discards them. The node's own log is Dir/cassandra.log.
	Log *slog.Logger

	ring     []string // the addresses of all nodes of a ring; empty for a single node
	token    int64
	joins    bool   // the node streams its data from a running ring
	replaces string // the address of the dead node that it replaces
}

// The user that a node with Options.Password has from the beginning.
const (
	AdminUser     = "cassandra"
	AdminPassword = "cassandra"
)

// TLS configures a node's connections with clients. All files are PEM.
type TLS struct {
	PairFile     string      // the private key (PKCS 8) and the certificate in one file
	ClientCAFile string      // clients must show a certificate of this authority; "" asks for none
	Probe        *tls.Config // the client configuration of Start's readiness probe
}

// Node is one Cassandra node. Its methods are for one goroutine at a time, except Addr.
type Node struct {
	opts Options
	java string // a JDK 17's java
	lib  string // the folder of the jars

	user, password string // with which probes log in

	unlock func()               // unlocks Dir; nil when it is not locked
	proc   *testprocess.Process // the latest run of the JVM; nil before the first
}

// Start brings a node up and returns when it answers a query, within four minutes of its start. The first Start on a
// machine also downloads the jars (67 MB). When it fails, or ctx ends before, nothing is left running, and the
// error says what is missing on this machine or how the node's log ends.
func Start(ctx context.Context, opts Options) (*Node, error) {
	if opts.Log == nil {
		opts.Log = slog.New(slog.DiscardHandler)
	}
	if opts.ListenAddress == "" {
		opts.ListenAddress = defaultListen
	}
	if opts.Dir == "" {
		return nil, errors.New("cassandratest: Options.Dir is empty")
	}
	dir, err := filepath.Abs(opts.Dir)
	if err != nil {
		return nil, fmt.Errorf("cassandratest: %w", err)
	}
	opts.Dir = dir
	n := &Node{opts: opts, user: AdminUser, password: AdminPassword}
	if n.java, err = findJava(ctx, javaCandidates()); err != nil {
		return nil, fmt.Errorf("cassandratest: %w", err)
	}
	if n.lib, err = Fetch(ctx, opts.Log); err != nil {
		return nil, err
	}
	if err := n.start(ctx); err != nil {
		return nil, fmt.Errorf("cassandratest: start: %w", err)
	}
	return n, nil
}

// Addr is the address for clients, as "host:port". It does not change over restarts.
func (n *Node) Addr() string {
	return net.JoinHostPort(n.opts.ListenAddress, strconv.Itoa(n.opts.CQLPort))
}

// PID is the process id of the node, 0 while it is down.
func (n *Node) PID() int {
	if !n.running() {
		return 0
	}
	return n.proc.PID()
}

// Exited is closed when the current run of the node has ended, for whatever reason.
func (n *Node) Exited() <-chan struct{} {
	if n.proc == nil {
		gone := make(chan struct{})
		close(gone)
		return gone
	}
	return n.proc.Exited()
}

// Kill ends the node at once, as a crash does (SIGKILL), and returns when the process is gone. It does nothing if the
// node is down.
func (n *Node) Kill() error {
	defer n.release()
	if !n.running() {
		return nil
	}
	if err := n.proc.Kill(); err != nil {
		return fmt.Errorf("cassandratest: kill: %w", err)
	}
	n.opts.Log.Info("cassandra killed", "pid", n.proc.PID())
	return nil
}

// Pause freezes the node (SIGSTOP): its connections stay open and nothing answers. It returns when the process
// has stopped. Linux only.
func (n *Node) Pause() error {
	if !n.running() {
		return errors.New("cassandratest: pause: the node is down")
	}
	if err := pauseProcess(n.proc); err != nil {
		return fmt.Errorf("cassandratest: pause: %w", err)
	}
	return nil
}

// Resume lets a paused node continue (SIGCONT). Linux only.
func (n *Node) Resume() error {
	if !n.running() {
		return errors.New("cassandratest: resume: the node is down")
	}
	if err := resumeProcess(n.proc); err != nil {
		return fmt.Errorf("cassandratest: resume: %w", err)
	}
	return nil
}

// Stop shuts the node down gracefully (SIGTERM; a paused node is resumed for it) and returns when the process is gone,
// which takes up to 10 s. One that has not ended after 60 s is killed, and that is an error. It does nothing if the
// node is down. Dir is kept.
func (n *Node) Stop() error {
	defer n.release()
	if !n.running() {
		return nil
	}
	p := n.proc
	if err := p.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return errors.Join(fmt.Errorf("cassandratest: stop: %w", err), p.Kill())
	}
	_ = resumeProcess(p) // a paused process does not see SIGTERM; for one that runs this changes nothing
	select {
	case <-p.Exited():
		n.opts.Log.Info("cassandra stopped", "pid", p.PID())
		return nil
	case <-time.After(stopWaitMax):
		return errors.Join(fmt.Errorf("cassandratest: stop: still there %v after SIGTERM%s", stopWaitMax, n.logTail()), p.Kill())
	}
}

// Restart brings the node up again on the same data and ports, after Kill, Stop or a crash; a running one is
// stopped first. It waits and fails as Start does.
func (n *Node) Restart(ctx context.Context) error {
	if err := n.Stop(); err != nil {
		return err
	}
	if err := n.start(ctx); err != nil {
		return fmt.Errorf("cassandratest: restart: %w", err)
	}
	return nil
}

func (n *Node) running() bool { return n.proc != nil && n.proc.Running() }

func (n *Node) release() {
	if n.unlock != nil && !n.running() {
		n.unlock()
		n.unlock = nil
	}
}

// start locks Dir, reserves the ports, runs the JVM and waits until it answers.
func (n *Node) start(ctx context.Context) (err error) {
	if err := os.MkdirAll(n.opts.Dir, 0o755); err != nil {
		return err
	}
	unlock, ok, err := tryLock(filepath.Join(n.opts.Dir, "lock"))
	if err != nil {
		return err
	}
	if !ok {
		return fmt.Errorf("another node runs in %s", n.opts.Dir)
	}
	n.unlock = unlock
	defer func() {
		if err != nil {
			n.release()
		}
	}()
	freePorts := func() {}
	if n.opts.Prefix == nil {
		freePorts, err = reservePorts(n.opts.ListenAddress, &n.opts.CQLPort, &n.opts.StoragePort)
		if err != nil {
			return err
		}
	}
	defer freePorts()
	if err := writeConfig(n.opts); err != nil {
		return err
	}
	args, err := javaArgs(n.opts, n.lib)
	if err != nil {
		return err
	}
	freePorts()
	began := time.Now()
	if n.proc, err = n.launchJVM(args); err != nil {
		return err
	}
	n.opts.Log.Info("cassandra starts", "pid", n.proc.PID(), "address", n.Addr(), "log", n.logPath())
	if err := n.waitReady(ctx); err != nil {
		return errors.Join(fmt.Errorf("%w%s", err, n.logTail()), n.proc.Kill())
	}
	n.opts.Log.Info("cassandra is ready", "pid", n.proc.PID(), "address", n.Addr(), "took", time.Since(began).Round(time.Millisecond))
	return nil
}

// waitReady returns nil once the node answers a query.
func (n *Node) waitReady(ctx context.Context) error {
	return n.proc.Await(ctx, readyWaitMax, "an answer on "+n.Addr(), func(ctx context.Context) bool {
		return n.probe().ready(ctx) == nil
	})
}

func (n *Node) logPath() string { return filepath.Join(n.opts.Dir, "cassandra.log") }

// logTail is the end of the node's log, ready to be appended to a sentence.
func (n *Node) logTail() string {
	f, err := os.Open(n.logPath())
	if err != nil {
		return ""
	}
	defer f.Close()
	if size, err := f.Seek(0, io.SeekEnd); err == nil {
		_, _ = f.Seek(max(0, size-logTailBytes), io.SeekStart)
	}
	data, _ := io.ReadAll(f)
	lines := strings.Split(string(bytes.TrimSpace(data)), "\n")
	return fmt.Sprintf("; the end of %s:\n%s", n.logPath(), strings.Join(lines[max(0, len(lines)-logTailLines):], "\n"))
}

// launchJVM starts the JVM with its output appended to the log file.
func (n *Node) launchJVM(args []string) (*testprocess.Process, error) {
	logFile, err := os.OpenFile(n.logPath(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer logFile.Close() // the JVM has its own descriptor
	line := n.javaCommand(args)
	cmd := exec.Command(line[0], line[1:]...)
	cmd.Stdout, cmd.Stderr = logFile, logFile
	cmd.SysProcAttr = ownProcessGroup()
	return testprocess.Launch(cmd)
}

// javaCommand returns the command line that runs Java where the node runs.
func (n *Node) javaCommand(args []string) []string {
	line := append([]string{n.java}, args...)
	if n.opts.Prefix != nil {
		line = append(n.opts.Prefix(n.opts.ListenAddress), line...)
	}
	return line
}
