package replica

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/mem"
)

// This file has the nodes, the keyspace and the bucket of the cluster's simulation.

// simStopLimit is how long a stopping node may take for its last copy.
const simStopLimit = 20 * time.Second

// simKeyspace is a store with a roster. Its copy is one file, with a tile for each change.
type simKeyspace struct {
	*mem.Store
	meta     store.Meta
	copyTime time.Duration

	mu      sync.Mutex // guards what follows
	changes []tile
	roster  map[string][]byte // a killed node's entry stays
}

func newSimKeyspace(epoch uint64, copyTime time.Duration) *simKeyspace {
	k := &simKeyspace{Store: mem.New(), copyTime: copyTime, roster: map[string][]byte{}}
	k.meta = store.Meta{Format: store.FormatVersion, Epoch: epoch, CreatedAtMs: 1}
	k.Data().Create(k.meta)
	return k
}

// FilesForBackup also returns the changes that are made while it runs.
func (k *simKeyspace) FilesForBackup(ctx context.Context) ([]store.BackupFile, func() error, error) {
	if !worker.Sleep(ctx, k.copyTime) {
		return nil, nil, ctx.Err()
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	content := encodeTiles(k.changes)
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content)), nil }
	return []store.BackupFile{{Name: "1.sst", Size: int64(len(content)), Open: open}}, func() error { return nil }, nil
}

func (k *simKeyspace) PutRosterEntry(_ context.Context, address string, entry []byte) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.roster[address] = entry
	if entry == nil {
		delete(k.roster, address)
	}
	return nil
}

func (k *simKeyspace) RosterEntries(context.Context) (map[string][]byte, int64, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return maps.Clone(k.roster), 0, nil
}

// simClusterBucket is the bucket as the nodes see it. It refuses uploads during an outage.
type simClusterBucket struct {
	*world
	cluster *simCluster
}

func (b simClusterBucket) Put(ctx context.Context, name string, r io.Reader, size int64) (string, error) {
	if !worker.Sleep(ctx, 100*time.Millisecond) || b.cluster.isBucketDown.Load() {
		return "", errDown
	}
	return b.world.Put(ctx, name, r, size)
}

// simNode runs a Periodic as a node does.
type simNode struct {
	*Periodic
	address  string
	keyspace *simKeyspace

	alive             context.Context
	kill, stopWorkers context.CancelFunc
	workers           sync.WaitGroup
}

func (c *simCluster) startNode(address string, k *simKeyspace, restoredAt time.Time) *simNode {
	n := &simNode{address: address, keyspace: k}
	isJobsNode := func() bool { return c.jobsNode.Load() == n }
	n.Periodic = NewPeriodic(PeriodicConfig{
		Source: backup.Source{Store: k}, Meta: k.meta, RestoredAt: restoredAt, Bucket: simClusterBucket{c.bucket, c},
		Every: time.Hour, MayCopy: isJobsNode, MayDelete: isJobsNode, Log: quiet, Now: time.Now,
		IsUnchanged: func(context.Context) (bool, error) { return false, nil },
		Describe: func(context.Context) *Summary {
			return &Summary{Placements: k.Data().Head(store.Block(0)).Version}
		},
		IsUrgent: func(c *store.Commit) bool {
			return c.Partition == store.Settings() || strings.HasPrefix(string(c.Rows[0].Value), "ban")
		},
	})
	n.alive, n.kill = context.WithCancel(c.t.Context())
	ctx, stopWorkers := context.WithCancel(n.alive)
	n.stopWorkers = stopWorkers
	repeat := func(every time.Duration, round func(context.Context) error) {
		delay := time.Duration(c.random.IntN(1e8)) // no two rounds run at the same instant, so a seed can be replayed
		n.workers.Go(func() {
			for pause := delay; worker.Sleep(ctx, pause); pause = every {
				_ = round(ctx)
			}
		})
	}
	repeat(time.Second, n.Round)
	repeat(time.Second, n.Watch)
	repeat(simCheckEvery, n.Check)
	repeat(time.Second, func(ctx context.Context) error {
		return k.PutRosterEntry(ctx, address, fmt.Append(nil, time.Now().UnixNano()))
	})
	return n
}

// stop returns an error unless the node exits with 0.
func (n *simNode) stop() error {
	n.stopWorkers()
	n.workers.Wait()
	if err := n.alive.Err(); err != nil {
		return err
	}
	_ = n.keyspace.PutRosterEntry(n.alive, n.address, nil)
	if AnotherNodeRuns(n.alive, n.keyspace, n.address) {
		return nil
	}
	ctx, cancel := context.WithTimeout(n.alive, simStopLimit)
	defer cancel()
	return n.LastRound(ctx, true)
}
