package rehearsal

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// The node is killed after this share of the time. So the last two thirds show whether its memory keeps growing.
const killAfter = 0.2

// victimStaysDead reports whether a node is killed for good. That needs other nodes, and a balancer to reach them.
func (r *run) victimStaysDead() bool { return r.has(Kill) && r.balancer != nil }

// chooseVictim chooses the node to kill, and sends the staff to a node that runs at the end.
func (r *run) chooseVictim(ctx context.Context) (err error) {
	r.victim = r.node
	if r.victimStaysDead() {
		r.victim = r.jobsNode(ctx)
	}
	r.admin, err = r.survivors()[0].Admin()
	return err
}

// jobsNode returns the node whose death costs the most, because it runs the jobs, the rankings and the event stream.
// If no node says that it does, jobsNode returns the first node.
func (r *run) jobsNode(ctx context.Context) *target.Node {
	for _, node := range r.node.Nodes() {
		admin, err := node.Admin()
		if err != nil {
			continue
		}
		if cluster, err := admin.Cluster(ctx); err == nil && cluster.JobsNode == cluster.Node {
			return node
		}
	}
	return r.node
}

// survivors returns the nodes that run at the end.
func (r *run) survivors() []*target.Node {
	staysDead := func(node *target.Node) bool { return node == r.victim && r.victimStaysDead() }
	return slices.DeleteFunc(r.node.Nodes(), staysDead)
}

// killOnce kills the victim, and waits until the board is served again.
func (r *run) killOnce(ctx context.Context) error {
	if err := measure.TimerWait(ctx, r.start.Add(r.share(killAfter))); err != nil {
		return err
	}
	if err := r.health.countRequests(ctx, afterPlay, r.victim); err != nil { // its counters die with it
		return err
	}
	killedAt := time.Now()
	r.mu.Lock()
	r.killedAt = killedAt
	r.mu.Unlock()
	if err := r.victim.Kill(); err != nil {
		return err
	}
	if err := r.replaceVictim(ctx); err != nil {
		return fmt.Errorf("replace the killed node: %w", err)
	}
	r.mu.Lock()
	r.readyAt = time.Now()
	r.mu.Unlock()
	return r.awaitReaders(ctx, afterKill, killedAt)
}

// replaceVictim waits until the other nodes have taken over. If there are none, it starts the victim again.
func (r *run) replaceVictim(ctx context.Context) error {
	if !r.victimStaysDead() {
		return r.health.restart(ctx, r.victim)
	}
	return pollUntil(ctx, awaitTimeout, func() bool { return r.hasTakenOver(ctx) })
}

// hasTakenOver reports whether every survivor has dropped the victim from its members.
func (r *run) hasTakenOver(ctx context.Context) bool {
	survivors := r.survivors()
	for _, node := range survivors {
		admin, err := node.Admin()
		if err != nil {
			return false
		}
		if cluster, err := admin.Cluster(ctx); err != nil || len(cluster.Members) > len(survivors) {
			return false
		}
	}
	return true
}

// repeatAfterKill sends a request. If the request fails and the victim was missing meanwhile, it waits until the victim
// is replaced, and sends the request once more.
func (r *run) repeatAfterKill(ctx context.Context, send func() error) error {
	sentAt := time.Now()
	err := send()
	if err == nil || !r.wasDownSince(sentAt) {
		return err
	}
	for r.wasDownSince(time.Now()) {
		if err := load.Sleep(ctx, awaitPollEvery); err != nil {
			return err
		}
	}
	return send()
}

// wasDownSince reports whether the victim has been dead and not yet replaced at any moment since the given time.
func (r *run) wasDownSince(since time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.killedAt.IsZero() && (r.readyAt.IsZero() || r.readyAt.After(since))
}

// duringOutage reports whether the kill excuses a request that was due at a time. That includes the people's retries.
func (r *run) duringOutage(due, answered time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.killedAt.IsZero() || answered.Before(r.killedAt) || due.Before(r.killedAt.Add(-retryAfter)) {
		return false
	}
	return r.readyAt.IsZero() || due.Before(r.readyAt.Add(reconnectWithin))
}
