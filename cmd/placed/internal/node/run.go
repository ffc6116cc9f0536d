package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/cassandra"
)

const (
	// drainTimeout bounds the drain. It starts after --drain-notice.
	drainTimeout = 10 * time.Second
	// stopTimeout is how long the actors may take to write their snapshots.
	stopTimeout = 10 * time.Second
	// shortStopTimeout replaces stopTimeout if the drain has timed out. A stuck store is unlikely to recover.
	shortStopTimeout = time.Second
	// busyPause is the time between two starts while Cassandra is busy.
	busyPause = 2 * time.Second
)

// errRestart ends a run after which the node must start again. That happens when the board was reset,
// when the sign-in mode has changed, and on an edge whose owner now serves a different board.
var errRestart = errors.New("the node restarts")

// Run runs a node until ctx ends, the node is drained, or it fails. It restarts the node when the node asks for that.
// It calls configure before each start, because files with secrets may have changed. It calls started after each start.
func Run(ctx context.Context, configure func() (Config, error), deps Deps, started func(*Node)) error {
	var state State
	defer state.closeSockets()
	for {
		config, err := configure()
		if err != nil {
			return err
		}
		err = runOnce(ctx, config, deps, &state, started)
		switch {
		case errors.Is(err, join.ErrOwnerUnreachable):
			join.AwaitNextPoll(ctx)
		case !errors.Is(err, errRestart):
			return err
		}
		if ctx.Err() != nil {
			return state.unsent
		}
	}
}

// runOnce starts, serves and closes a node. It returns errRestart if the node must start again.
func runOnce(ctx context.Context, config Config, deps Deps, state *State, started func(*Node)) error {
	n, err := Start(ctx, config, deps, state)
	if cassandra.IsBusy(err) {
		deps.Log.Warn("Cassandra is busy or lacks a quorum, so the node tries to start again", "error", err)
		worker.Sleep(ctx, busyPause)
		return errRestart
	}
	if err != nil {
		return err
	}
	started(n)
	err = n.Serve()
	err = errors.Join(err, n.Close())
	if err == nil && n.restarts() {
		return errRestart
	}
	return err
}

// requestRestart restarts the node within this process.
func (n *Node) requestRestart() { n.stop(errRestart) }

// restarts reports whether the node stops in order to start again.
func (n *Node) restarts() bool { return errors.Is(context.Cause(n.running), errRestart) }

// Serve answers requests until the node is to stop, and then drains it.
func (n *Node) Serve() error {
	ended := make(chan error, 1)
	go func() { ended <- n.server.Run(context.Background()) }()
	select {
	case err := <-ended:
		return err
	case <-n.running.Done():
		n.drain()
		<-ended // the drain has closed the listeners
		return nil
	}
}

// drain moves the sessions away and lets the actors finish their pending placements.
func (n *Node) drain() {
	timeout := n.serverConfig.DrainNotice + drainTimeout
	n.log.Info("stopping", "timeout", timeout)
	n.services.Workers.NoteDrain()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() { n.system.Drain(ctx) })
	if err := n.server.Drain(ctx); err != nil {
		n.log.Warn("drain was cut short", "error", err)
	}
	wg.Wait()
	if ctx.Err() != nil {
		n.stopTimeout = shortStopTimeout
	}
}
