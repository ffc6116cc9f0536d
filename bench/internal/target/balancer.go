package target

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"syscall"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/docs"
	"github.com/placed-board/placed/internal/testkit/testcache"
)

// ErrNoBalancer says that HAProxy is not installed.
var ErrNoBalancer = errors.New("HAProxy is not installed")

// Balancer is a running HAProxy in front of all nodes of a board.
type Balancer struct {
	URL string

	child *measure.Child
}

// StartBalancer runs HAProxy with the configuration of the manual, but without TLS.
// It accepts the given number of connections, and needs twice as many open files.
func (n *Node) StartBalancer(ctx context.Context, connections int) (*Balancer, error) {
	program, err := testcache.Find("haproxy")
	if err != nil {
		return nil, ErrNoBalancer
	}
	ports, err := freePorts(1)
	if err != nil {
		return nil, err
	}
	options := testcache.BalancerOptions{
		Config: docs.HAProxy, Dir: n.tempDir, Bind: "127.0.0.1:" + ports[0], Connections: connections,
	}
	for _, node := range n.Nodes() {
		options.Nodes = append(options.Nodes, strings.TrimPrefix(node.URL, "http://"))
	}
	args, err := testcache.HAProxy(options)
	if err != nil {
		return nil, err
	}
	var log strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Stderr = &log
	child, err := measure.StartChild(cmd)
	if err != nil {
		return nil, err
	}
	b := &Balancer{URL: "http://" + options.Bind, child: child}
	if err := awaitReady(ctx, b.URL, child.Done()); err != nil {
		b.Close() // the log is complete only after this
		return nil, fmt.Errorf("start HAProxy: %w\n%s", err, &log)
	}
	return b, nil
}

// PID returns the process ID.
func (b *Balancer) PID() int { return b.child.PID() }

// Close stops HAProxy.
func (b *Balancer) Close() {
	_ = b.child.Stop(syscall.SIGTERM) // its exit status only repeats the signal
}
