package replica

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// This file simulates a cluster, and checks the rules for its copies in docs/contributing/backup-rules.md.

const (
	// simClusterEvery is how many seeds of TestSim share one run of a cluster.
	simClusterEvery = 10
	// simCheckEvery is how often a node lists the bucket.
	simCheckEvery = 20 * time.Second
	// simSlack is the time for the nodes' polls and uploads.
	simSlack = 4 * time.Second
)

// simChange is one change of a cluster's board. Its tile is its index plus 1.
type simChange struct {
	kind string
	at   time.Time
}

// simUrgentKinds must not wait for the interval. A late tile arrives on a closed board.
var simUrgentKinds = []string{"closing", "opening", "pause", "ban", "late tile"}

// simCluster is one seed of a cluster. Its simWorld supplies only the random numbers and the story.
type simCluster struct {
	*simWorld
	bucket   *world
	keyspace *simKeyspace
	nodes    []*simNode
	changes  []simChange
	isClosed bool

	jobsNode     atomic.Pointer[simNode]
	isBucketDown atomic.Bool

	lastCopyAt, lastUrgentAt time.Time // when the newest copy began, and the newest that only a protection explains
	stoppedAt, startedAt     time.Time // the last time without nodes
}

func playCluster(w *simWorld) {
	c := &simCluster{simWorld: w, bucket: &world{t: w.t, objects: map[string][]byte{}}}
	c.keyspace = newSimKeyspace(1, pick(w, time.Second, time.Second, 9*time.Second, 30*time.Second))
	c.nodes = make([]*simNode, pick(w, 1, 3, 3))
	c.change("opening")
	c.startAll()
	c.pass(time.Minute)
	change := func() { c.change(pick(w, "tile", "tile", "name", "report", "ban", "closing", "opening", "pause")) }
	for range 20 {
		pick(w, change, change, change, change, change, change,
			c.banMany, c.closeDuringOutage, c.killJobsNode, c.restartInTurn, c.stopAndStart, c.stopAndStart)()
		c.pass(pick(w, 0, time.Second, 10*time.Second, 10*time.Second, 80*time.Second, 3*time.Minute))
	}
	c.stopAll()
	c.runTrialRestore()
}

func (c *simCluster) change(kind string) {
	time.Sleep(2 * time.Millisecond) // the names of copies have only milliseconds
	ctx, k := c.t.Context(), c.keyspace
	appendTo := func(p store.Partition, value []byte) {
		_, err := store.Append(ctx, k, p, k.Data().Head(p).Version+1, value)
		c.must(err)
	}
	switch kind {
	case "tile":
		appendTo(store.Block(0), []byte(kind))
		if c.isClosed {
			kind = "late tile"
		}
	case "name":
		row := store.ClaimKey{Partition: store.Claims(7), Key: fmt.Sprint(store.UserPrefix, len(c.changes))}
		_, err := row.Update(ctx, k, nil, store.Insert([]byte(kind)))
		c.must(err)
	case "ban", "report":
		appendTo(pick(c.simWorld, store.People(), store.Groups()), []byte(kind))
	default:
		if kind == "closing" && c.isClosed {
			return
		}
		c.isClosed = kind == "closing"
		settings := board.Settings{Frozen: kind != "opening", Paused: kind == "pause"}
		value, err := store.EncodeSettings(board.SettingsRecord{Settings: settings})
		c.must(err)
		appendTo(store.Settings(), value)
	}
	if len(c.changes) == 0 || c.changes[len(c.changes)-1].kind != kind {
		c.tell("from change %d on: %s", len(c.changes)+1, kind)
	}
	c.changes = append(c.changes, simChange{kind, time.Now()})
	k.mu.Lock()
	k.changes = append(k.changes, tile(len(c.changes)))
	k.mu.Unlock()
	time.Sleep(2 * time.Millisecond)
}

func (c *simCluster) banMany() {
	for range 300 {
		c.change("ban")
		time.Sleep(200 * time.Millisecond)
	}
}

func (c *simCluster) closeDuringOutage() {
	c.tell("the bucket is down")
	c.change("opening")
	c.isBucketDown.Store(true)
	c.change("closing")
	outage := 2*c.keyspace.copyTime + time.Minute + simCheckEvery + simSlack
	c.touch(time.Now().Add(outage + basePauseMax))
	c.pass(outage)
	for _, n := range c.nodes {
		if !n.Status().UrgentLate {
			c.violate("green", "node %s does not report that the closing's copy is late", n.address)
		}
	}
	c.isBucketDown.Store(false)
}

// start starts a node, which gets the jobs if no node has them.
func (c *simCluster) start(i int) {
	c.nodes[i] = c.startNode(fmt.Sprint(i), c.keyspace, time.Time{})
	c.jobsNode.CompareAndSwap(nil, c.nodes[i])
	c.touch(time.Now())
}

func (c *simCluster) startAll() {
	c.startedAt = time.Now()
	c.jobsNode.Store(nil)
	for i := range c.nodes {
		c.start(i)
	}
	time.Sleep(2 * time.Second)
}

// replace ends a node and starts it again. If it was the jobs node, the next node takes over.
func (c *simCluster) replace(i int, end func(*simNode)) {
	n := c.nodes[i]
	end(n)
	c.start(i)
	c.jobsNode.CompareAndSwap(n, c.nodes[(i+1)%len(c.nodes)])
	time.Sleep(2 * time.Second)
}

func (c *simCluster) killJobsNode() {
	c.tell("the jobs node dies")
	c.replace(slices.Index(c.nodes, c.jobsNode.Load()), func(n *simNode) { n.kill() })
}

func (c *simCluster) restartInTurn() {
	if len(c.nodes) == 1 {
		return
	}
	c.tell("a rolling restart")
	for i := range c.nodes {
		c.change("tile")
		c.replace(i, func(n *simNode) {
			if err := n.stop(); err != nil {
				c.violate("stop", "node %s fails in a rolling restart: %v", n.address, err)
			}
		})
	}
}

func (c *simCluster) stopAndStart() {
	c.stopAll()
	c.startAll()
}

// stopAll stops the nodes together or in turn, perhaps during a fault.
func (c *simCluster) stopAll() {
	fault := pick(c.simWorld, "none", "none", "bucket", "death before", "death during")
	gap := pick(c.simWorld, time.Millisecond, 400*time.Millisecond, 3*time.Second)
	c.tell("all nodes stop, %v apart; fault: %s", gap, fault)
	c.stoppedAt = time.Now()
	c.isBucketDown.Store(fault == "bucket")
	nodes, isNeeded := c.nodes, c.hasChanged(c.lastCopyAt, time.Now())
	if fault == "death before" && len(nodes) > 1 {
		nodes[0].kill()
		nodes = nodes[1:]
	}
	exits := make([]error, len(nodes))
	var stopping sync.WaitGroup
	for i, n := range nodes {
		time.Sleep(gap)
		stopping.Go(func() { exits[i] = n.stop() })
	}
	if fault == "death during" {
		time.Sleep(c.keyspace.copyTime + 150*time.Millisecond) // between the file and the base
		c.jobsNode.Load().kill()
	}
	stopping.Wait()
	c.isBucketDown.Store(false)
	err := errors.Join(exits...)
	mayFail := fault == "death during" || isNeeded && (fault == "bucket" || c.keyspace.copyTime > simStopLimit)
	if copied := c.copied(time.Time{}); err == nil && copied < len(c.changes) {
		c.violate("stop", "all nodes have exited with 0, but a restore lacks change %d", copied+1)
	} else if err != nil && !mayFail {
		c.violate("stop", "a node fails without a reason: %v", err)
	}
}

// runTrialRestore runs a restored and changed board on the bucket of the stopped cluster.
func (c *simCluster) runTrialRestore() {
	time.Sleep(time.Second)
	spare := newSimKeyspace(2, time.Second)
	n := c.startNode("spare", spare, time.Now())
	c.jobsNode.Store(n)
	time.Sleep(10 * time.Second)
	c.must(n.stop())
	_, err := restoreInto(c.t.Context(), c.bucket, RestoreOptions{}, &simTarget{files: map[string][]byte{}})
	if _, asks := errors.AsType[*ChoiceError](err); !asks {
		c.violate("others", "after a trial restore, a restore does not ask for the board: %v", err)
	}
}

// copied returns how many changes a restore has.
func (c *simCluster) copied(at time.Time) int {
	to := &simTarget{files: map[string][]byte{}}
	_, err := restoreInto(c.t.Context(), c.bucket, RestoreOptions{At: at}, to)
	if err != nil && !errors.Is(err, ErrNoCopy) {
		c.violate("recovery", "the restore fails: %v", err)
	}
	return len(to.tiles)
}

// hasChanged reports whether there was a change of one of the kinds in a period. Without kinds, any change counts.
func (c *simCluster) hasChanged(from, to time.Time, kinds ...string) bool {
	return slices.ContainsFunc(c.changes, func(change simChange) bool {
		isOfKind := len(kinds) == 0 || slices.Contains(kinds, change.kind)
		return isOfKind && !change.at.Before(from) && change.at.Before(to.Add(time.Millisecond))
	})
}

func (c *simCluster) gap() time.Duration { return max(time.Minute, 10*c.keyspace.copyTime) }

// pass lets time pass, and checks the rules afterwards.
func (c *simCluster) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	c.checkNewCopies()
	c.checkStatus()
	for _, change := range c.changes[c.copied(time.Time{}):] {
		limit := 2*c.keyspace.copyTime + simSlack // another copy may be under way
		if change.kind != "closing" {
			limit += c.gap()
		}
		waited := min(time.Since(change.at), time.Since(c.touchedAt))
		if slices.Contains(simUrgentKinds, change.kind) && waited > limit {
			c.violate("urgent", "no copy has the %s after %v", change.kind, waited)
		}
	}
}

// checkNewCopies checks that each copy had a reason, and that its start selects no later change.
func (c *simCluster) checkNewCopies() {
	listed, err := readCatalog(c.t.Context(), c.bucket, Patience{})
	c.must(err)
	for _, base := range listed.run(c.nodes[0].run).bases {
		if !base.at.After(c.lastCopyAt) {
			continue
		}
		switch {
		case base.at.Sub(c.lastCopyAt) >= time.Hour, c.hasChanged(c.lastCopyAt, base.at, "closing"):
		case base.at.After(c.stoppedAt) && base.at.Before(c.startedAt):
		case !c.hasChanged(c.lastCopyAt, base.at, simUrgentKinds...):
			c.violate("bounds", "nothing called for %s", base.name)
		case base.at.Sub(c.lastUrgentAt) < c.gap():
			c.violate("bounds", "%s follows an urgent copy after %v", base.name, base.at.Sub(c.lastUrgentAt))
		default:
			c.lastUrgentAt = base.at
		}
		c.lastCopyAt = base.at
		if copied := c.copied(base.at); copied > 0 && c.changes[copied-1].at.After(base.at) {
			c.violate("time", "a restore for %v has a later change", base.at)
		}
	}
}

// checkStatus checks that each node names what its newest copy lacks, and nothing else.
func (c *simCluster) checkStatus() {
	for _, n := range c.nodes {
		status := n.Status()
		check := func(isNamed bool, kinds ...string) {
			must := c.hasChanged(status.Newest.Add(time.Millisecond), time.Now().Add(-time.Second), kinds...)
			may := c.hasChanged(status.Newest, time.Now(), kinds...)
			if must && !isNamed || isNamed && !may {
				c.violate("green", "node %s is wrong about %q: %+v", n.address, kinds, status)
			}
		}
		check(status.Lacks.Closing, "closing")
		check(status.Lacks.Protections, "closing", "opening", "pause", "ban")
		check(status.Lacks.Placements > 0, "tile", "late tile")
		if status.UrgentLate && time.Since(c.touchedAt) > 2*c.keyspace.copyTime+simCheckEvery+simSlack {
			c.violate("green", "node %s calls a healthy backup late", n.address)
		}
	}
}
