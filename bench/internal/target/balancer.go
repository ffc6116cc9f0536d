package target

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/docs"
	"github.com/placed-board/placed/test/kit/testcache"
)

// ErrNoBalancer says that the board has to run without a balancer.
var ErrNoBalancer = errors.New("HAProxy cannot run")

// Balancer is a running HAProxy in front of all nodes of a board.
type Balancer struct {
	URL string

	child *measure.Child
}

// StartBalancer runs HAProxy with the file of the manual, but without TLS.
// Its error wraps ErrNoBalancer if HAProxy is not installed, or if the file does not take so many nodes.
func (n *Node) StartBalancer(ctx context.Context) (*Balancer, error) {
	program, err := testcache.Find("haproxy")
	if err != nil {
		return nil, fmt.Errorf("%w: it is not installed", ErrNoBalancer)
	}
	var nodes []string
	for _, node := range n.Nodes() {
		nodes = append(nodes, strings.TrimPrefix(node.URL, "http://"))
	}
	if len(nodes) > testcache.BalancerNodesMax {
		return nil, fmt.Errorf("%w: its file takes at most %d nodes", ErrNoBalancer, testcache.BalancerNodesMax)
	}
	config := filepath.Join(n.tempDir, "haproxy.cfg")
	if err := os.WriteFile(config, []byte(docs.HAProxy), 0o600); err != nil {
		return nil, err
	}
	ports, err := freePorts(1)
	if err != nil {
		return nil, err
	}
	address := "127.0.0.1:" + ports[0]
	var log strings.Builder
	cmd := exec.Command(program, "-db", "-f", config)
	cmd.Env = append(os.Environ(), testcache.BalancerEnv(address, "127.0.0.1", nodes)...)
	cmd.Stderr = &log
	child, err := measure.StartChild(cmd)
	if err != nil {
		return nil, err
	}
	b := &Balancer{URL: "http://" + address, child: child}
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
