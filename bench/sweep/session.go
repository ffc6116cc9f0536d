package sweep

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const (
	// entryTimeout limits one entry, with its retries and its job. The entry then fails.
	entryTimeout = 10 * time.Minute
	// pollEvery is the pause between two questions whether the node has finished some work.
	pollEvery = 50 * time.Millisecond
	// idleShare is the share of one core below which a node counts as idle.
	idleShare = 0.03
)

// session is the sweep of one board.
type session struct {
	Config
	dir    string // where commands run, and write their files
	node   *target.Node
	pid    int // of the node's latest start
	client *http.Client
	admin  *client.Admin
	values values // for the entries' placeholders

	cpuByProcess map[int]time.Duration // the latest reading for each start of the node, by process ID
	commandsCPU  time.Duration
}

// cost is what one call has taken.
type cost struct {
	cpu     time.Duration // of the node and the command, with the node's work after the answer
	elapsed time.Duration // until the answer, or until the end of its job
	bytes   int64         // of the answer, or of the file that a command has written
}

// newSession starts a node with a blank board in the new folder dir.
func newSession(ctx context.Context, config Config, dir string) (*session, error) {
	if _, err := measure.ProcessCPU(os.Getpid()); err != nil {
		return nil, err
	}
	node, err := target.Start(ctx, target.Options{
		Binary: config.Binary, DataDir: filepath.Join(dir, "data"), Width: config.Side, Height: config.Side,
	})
	if err != nil {
		return nil, err
	}
	admin, err := node.Admin()
	if err != nil {
		return nil, errors.Join(err, node.Close())
	}
	return &session{
		Config: config, dir: dir, node: node, pid: node.PID(), client: newClient(), admin: admin,
		values:       values{"operator": admin.Token, "data": node.DataDir},
		cpuByProcess: map[int]time.Duration{},
	}, nil
}

// close stops the node, and deletes its board to make room for the next.
func (s *session) close() error {
	s.client.CloseIdleConnections()
	return errors.Join(s.node.Close(), os.RemoveAll(s.dir))
}

// timeEntry times an entry. It calls a GET twice, since the second call may be answered from a cache.
func (s *session) timeEntry(ctx context.Context, e entry) result {
	ctx, cancel := context.WithTimeout(ctx, entryTimeout)
	defer cancel()
	r := result{name: e.name()}
	if e.before != nil {
		r.err = e.before(s, ctx)
		if r.err != nil {
			return r
		}
	}
	r.first, r.err = s.timeCall(ctx, e)
	if r.err == nil && strings.HasPrefix(e.call, "GET ") {
		r.again = new(cost)
		*r.again, r.err = s.timeCall(ctx, e)
	}
	return r
}

// timeCall calls an entry until the node accepts it, checks the answer, and keeps the values that the entry asks for.
func (s *session) timeCall(ctx context.Context, e entry) (cost, error) {
	cpuBefore, began := s.cpu(), time.Now()
	a, err := s.call(ctx, e)
	for err == nil && a.retryAfter > 0 {
		wait := a.retryAfter
		if e.background {
			wait = pollEvery
		}
		if err := load.Sleep(ctx, wait); err != nil {
			return cost{}, fmt.Errorf("%w after the answer %s", err, a)
		}
		if !e.background { // the node has refused the work, so it has not begun
			cpuBefore, began = s.cpu(), time.Now()
		}
		a, err = s.call(ctx, e)
	}
	if err != nil {
		return cost{}, err
	}
	if a.status != e.wantedStatus() {
		return cost{}, fmt.Errorf("got %s, want %d", a, e.wantedStatus())
	}
	if err := s.values.keep(e.keep, a.body); err != nil {
		return cost{}, err
	}
	if e.await != nil {
		if err := e.await(s, ctx); err != nil {
			return cost{}, err
		}
	}
	elapsed := time.Since(began)
	cpuAfter, err := s.awaitIdle(ctx)
	return cost{cpu: cpuAfter - cpuBefore, elapsed: elapsed, bytes: a.bytes}, err
}

// cpu returns the processor time that all starts of the node and all commands have used so far.
func (s *session) cpu() time.Duration {
	if used, err := measure.ProcessCPU(s.pid); err == nil { // it fails while the node is stopped
		s.cpuByProcess[s.pid] = used
	}
	total := s.commandsCPU
	for _, used := range s.cpuByProcess {
		total += used
	}
	return total
}

// awaitIdle waits until the node has been idle for the quiet time. It returns what cpu was before that time.
func (s *session) awaitIdle(ctx context.Context) (time.Duration, error) {
	for {
		before := s.cpu()
		if s.Quiet == 0 {
			return before, nil
		}
		if err := load.Sleep(ctx, s.Quiet); err != nil {
			return 0, fmt.Errorf("wait until the node is idle: %w", err)
		}
		if float64(s.cpu()-before) < idleShare*float64(s.Quiet) {
			return before, nil
		}
	}
}

// awaitJobs waits until the node runs no job.
func (s *session) awaitJobs(ctx context.Context) error {
	return poll(ctx, func() (bool, error) {
		jobs, err := s.admin.Jobs(ctx)
		return !slices.ContainsFunc(jobs, func(job board.Job) bool { return !job.Done }), err
	})
}

// awaitRemoval waits until the removal {id}, or its undo, has ended.
func (s *session) awaitRemoval(ctx context.Context) error {
	return poll(ctx, func() (bool, error) {
		removal, err := s.admin.Removal(ctx, s.values["id"])
		return removal.State != board.RemovalRunning && removal.State != board.RemovalUndoing, err
	})
}

// awaitRankings waits until the node has counted the rankings, which it begins at its start.
func (s *session) awaitRankings(ctx context.Context) error {
	return poll(ctx, func() (bool, error) {
		loading, err := s.fetchField(ctx, entry{call: "GET /api/v1/rankings"}, "loading")
		return loading == "false", err
	})
}

// poll calls done until it returns true or an error.
func poll(ctx context.Context, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if err := load.Sleep(ctx, pollEvery); err != nil {
			return err
		}
	}
}

// stopNode stops the node, if it still runs.
func (s *session) stopNode(context.Context) error {
	s.client.CloseIdleConnections()
	return s.node.Stop()
}

// killNode ends the node as a crash would.
func (s *session) killNode(context.Context) error {
	s.client.CloseIdleConnections()
	return s.node.Kill()
}

// startNode starts the stopped node, and waits until it is ready and has its rankings.
func (s *session) startNode(ctx context.Context) error {
	if err := s.node.Start(ctx); err != nil {
		return err
	}
	s.pid = s.node.PID()
	return s.awaitRankings(ctx)
}
