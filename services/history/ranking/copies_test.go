package ranking

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/store"
)

const (
	// earlier is how many placements a testCluster begins with. A recount from the start reads them all.
	earlier = 1000
	// settleTime is enough for a node to notice a new file, and to copy it.
	settleTime = 3 * rankEvery
)

// testCluster is a contest with several nodes.
type testCluster struct {
	*contest
	createdMs int64

	parts      atomic.Int64                        // how many the nodes have asked for
	changePart atomic.Pointer[func([]byte) []byte] // if set, it replaces each part on its way

	mu       sync.Mutex // guards the fields below
	nodes    map[string]*testNode
	jobsNode string
}

// testNode is a node of a testCluster. It is the feed, the store and the peers of its Ranker.
type testNode struct {
	*testCluster
	address, dir string
	ranker       *Ranker
	stop         func()
}

// newTestCluster starts the nodes a, b and c. Node a has counted, and the others have copied its file.
func newTestCluster(t *testing.T) (cluster *testCluster, a, b, c *testNode) {
	cluster = &testCluster{contest: newContest(t), createdMs: 1, nodes: map[string]*testNode{}, jobsNode: "a"}
	cluster.epoch = 1
	cluster.paintMany(earlier)
	a, b, c = cluster.add("a", t.TempDir()), cluster.add("b", t.TempDir()), cluster.add("c", t.TempDir())
	cluster.wait()
	must(a.ranker.Top(t.Context()))
	time.Sleep(settleTime)
	return cluster, a, b, c
}

func (c *testCluster) add(address, dir string) *testNode {
	n := &testNode{testCluster: c, address: address, dir: dir}
	log := c.log.Logger()
	n.ranker = NewRanker(Config{
		Store: n, Feed: n, Groups: n, Peers: n, Epoch: c.epoch, CreatedMs: c.createdMs, CacheDir: dir, Log: log,
	})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes[address] = n
	n.stop = worker.NewGroup(log, nil).Start(n.ranker.Worker())
	c.T.Cleanup(n.stop)
	return n
}

func (c *testCluster) moveJobs(address string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.jobsNode = address
}

func (n *testNode) kill() {
	n.stop()
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.nodes, n.address)
}

func (n *testNode) path() string { return filepath.Join(n.dir, "rankings") }

// addAsJobsNode is like add and takeOver, but the node has the jobs from its start.
func (c *testCluster) addAsJobsNode(address, dir string, readsMax uint64) *testNode {
	c.T.Helper()
	c.wait()
	before := c.reads.Load()
	c.moveJobs(address)
	n := c.add(address, dir)
	n.wantRankings(before, readsMax)
	return n
}

// takeOver moves the jobs to the node. Its rankings must be right, and cost at most a number of journal entries.
func (n *testNode) takeOver(readsMax uint64) {
	n.T.Helper()
	n.wait()
	before := n.reads.Load()
	n.moveJobs(n.address)
	n.wantRankings(before, readsMax)
}

func (n *testNode) wantRankings(readsBefore, readsMax uint64) {
	n.T.Helper()
	for must(n.ranker.Top(n.T.Context())).Loading {
		time.Sleep(rankWait)
	}
	synctest.Wait() // for the saving
	reads := n.reads.Load() - readsBefore
	n.T.Logf("node %s read %d journal entries", n.address, reads)
	if reads > readsMax {
		n.T.Errorf("want at most %d", readsMax)
	}
	if err := n.compare(n.ranker, "ann"); err != nil {
		n.T.Errorf("node %s: %v", n.address, err)
	}
	time.Sleep(settleTime)
}

// wantWarning checks that the node has one warning with some words, or none if words is "".
func (n *testNode) wantWarning(words string) {
	n.T.Helper()
	got := n.ranker.Warnings()
	if len(got) != min(len(words), 1) || !strings.Contains(strings.Join(got, ""), words) {
		n.T.Errorf("node %s warns %q, want %q", n.address, got, words)
	}
}

func (n *testNode) Capabilities() store.Capabilities { return store.Capabilities{Shared: true} }
func (n *testNode) RunsJobs() bool                   { return n.JobsNode() == n.address }

func (n *testNode) JobsNode() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.jobsNode
}

func (n *testNode) Addresses() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(n.nodes)), func(a string) bool { return a == n.address })
}

func (n *testNode) rankerAt(address string) (*Ranker, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.nodes[address] == nil {
		return nil, errors.New("no connection")
	}
	return n.nodes[address].ranker, nil
}

func (n *testNode) Offer(_ context.Context, address string) (Offer, error) {
	r, err := n.rankerAt(address)
	if err != nil {
		return Offer{}, err
	}
	return r.Offer(), nil
}

func (n *testNode) Part(_ context.Context, address string, query PartQuery) ([]byte, error) {
	n.parts.Add(1)
	r, err := n.rankerAt(address)
	if err != nil {
		return nil, err
	}
	part, err := r.Part(query)
	if change := n.changePart.Load(); change != nil && err == nil {
		part = (*change)(part)
	}
	return part, err
}

// Without the counts of the lost node, people would see no rankings for minutes.
func TestNextJobsNodeReadsOnlyWhatIsNew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const added, most = 20, 30 // the node also reads the last counted entry of each journal, to load and to save
		cluster, a, b, c := newTestCluster(t)

		t.Log("the jobs node is lost with its disk")
		cluster.paintMany(added)
		a.kill()
		b.takeOver(most)

		t.Log("the next one is lost too")
		cluster.paintMany(added)
		b.kill()
		c.takeOver(2 * most)

		t.Log("a new node with an empty folder gets the jobs as it joins")
		d := cluster.addAsJobsNode("d", t.TempDir(), most)

		t.Log("the first node returns with a file that is far behind")
		cluster.paintMany(earlier)
		d.takeOver(2 * earlier)
		a = cluster.addAsJobsNode("a", a.dir, most)

		t.Log("a rolling restart, in which each node loses its folder")
		for _, n := range []*testNode{a, c, d} {
			n.wantWarning("")
			n.kill()
			cluster.nodes[n.Addresses()[0]].takeOver(most)
			cluster.addAsJobsNode(n.address, t.TempDir(), most)
		}
		if warned := cluster.log.Count("WARN"); warned > 0 {
			t.Errorf("got warnings in the log: %s", cluster.log.String())
		}
	})
}

// A new jobs node must keep the counts current even if nobody asks. Otherwise the next request would wait long.
func TestNewJobsNodeKeepsUpWithoutARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, _, _, _ := newTestCluster(t)
		cluster.paintMany(earlier)
		cluster.moveJobs("d")
		d := cluster.add("d", t.TempDir())
		time.Sleep(settleTime)
		d.takeOver(0)
	})
}

// The jobs node may be lost soon after its start, before it has counted enough to save again.
func TestLoadedCountsAreCopiedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, a, b, c := newTestCluster(t)
		for _, n := range []*testNode{a, b, c} {
			n.kill()
		}
		b = cluster.add("b", t.TempDir())
		a = cluster.add("a", a.dir)
		time.Sleep(settleTime)
		a.kill()
		b.takeOver(10)
	})
}

// An idle cluster must not keep its disks and its network busy.
func TestIdleClusterCopiesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, a, _, _ := newTestCluster(t)
		before := must(os.Stat(a.path()))
		time.Sleep(10 * keepUpEvery)
		if parts := cluster.parts.Load(); parts != 2 || !os.SameFile(before, must(os.Stat(a.path()))) {
			t.Errorf("the nodes asked for %d parts, want one each and no new file", parts)
		}
	})
}

// A file of several parts must arrive whole.
func TestLargeFileIsCopiedInParts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, a, b, _ := newTestCluster(t)
		for i := range 20_000 {
			cluster.follow(board.UserID(fmt.Sprintf("%060d", i)), "reds")
		}
		cluster.parts.Store(0)
		cluster.wait()
		must(a.ranker.Top(t.Context()))
		time.Sleep(settleTime)
		if parts := cluster.parts.Load(); parts != 4 {
			t.Errorf("the nodes asked for %d parts, want two each", parts)
		}
		if !slices.Equal(must(os.ReadFile(a.path())), must(os.ReadFile(b.path()))) {
			t.Error("the copy differs")
		}
	})
}

// A node whose folder has a bad file gets a good one from the others, and tells the operator.
func TestBadFileIsReplacedByACopy(t *testing.T) {
	fileOf := func(epoch uint64, createdMs int64) func([]byte) []byte {
		return func([]byte) []byte {
			var file strings.Builder
			header := &fileHeader{Format: tallyFormat, Epoch: epoch, CreatedMs: createdMs, Jobs: 1 << 20}
			must(0, writeTally(&file, header, score.New()))
			return []byte(file.String())
		}
	}
	for name, test := range map[string]struct {
		change  func([]byte) []byte
		warning string
	}{
		"intact":           {slices.Clone[[]byte], ""},
		"a wrong bit":      {flipBit, "damaged"},
		"cut short":        {func(b []byte) []byte { return b[:len(b)/2] }, "damaged"},
		"empty":            {func([]byte) []byte { return nil }, "damaged"},
		"another board":    {fileOf(2, 2), "another board"},
		"before a restore": {fileOf(2, 1), ""},
		"another history":  {fileOf(1, 1), ""},
	} {
		for _, jobsNode := range []string{"a", "b"} {
			t.Run(name+" with the jobs on "+jobsNode, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					cluster, _, b, _ := newTestCluster(t)
					b.kill()
					must(0, os.WriteFile(b.path(), test.change(must(os.ReadFile(b.path()))), 0o600))
					if jobsNode == "b" {
						b = cluster.addAsJobsNode("b", b.dir, 10)
					} else {
						b = cluster.add("b", b.dir)
						b.takeOver(10)
					}
					b.wantWarning(test.warning)
				})
			})
		}
	}
}

func flipBit(b []byte) []byte {
	b[len(b)/2] ^= 1
	return b
}

// A copy that is damaged or half written must not replace a good file.
func TestBadCopyLeavesTheOlderFile(t *testing.T) {
	calls := atomic.Int64{}
	breakOff := func(b []byte) []byte {
		if calls.Add(1) > 1 {
			return nil
		}
		return b[:len(b)/2]
	}
	for warning, change := range map[string]func([]byte) []byte{"check the copy from a": flipBit, "": breakOff} {
		synctest.Test(t, func(t *testing.T) {
			const added = 100
			cluster, a, b, c := newTestCluster(t)
			c.kill()
			cluster.changePart.Store(&change)
			cluster.paintMany(added)
			a.takeOver(2 * added)
			b.wantWarning(warning)
			a.kill()
			b.takeOver(2 * added)
			time.Sleep(filewarn.WriteWarnedFor)
			b.wantWarning("")
		})
	}
}

// The jobs node writes its file again if that gets damaged or deleted. On an idle board, nothing else would.
func TestJobsNodeRepairsItsFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, a, _, _ := newTestCluster(t)
		must(0, os.Truncate(a.path(), 100))
		time.Sleep(2 * keepUpEvery)
		a.wantWarning("damaged")
		if a.ranker.Offer().Bytes <= 100 {
			t.Errorf("the node offers %+v", a.ranker.Offer())
		}
		time.Sleep(filewarn.UnusableWarnedFor)
		a.wantWarning("")
	})
}

// A node that cannot write counts from the journals. It warns until its folder works again.
func TestNodeWithoutAUsableFolderCountsAndWarns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, a, _, _ := newTestCluster(t)
		dir := filepath.Join(t.TempDir(), "cache")
		must(0, os.WriteFile(dir, nil, 0o600)) // a file in place of the folder makes writing fail
		d := cluster.add("d", dir)
		time.Sleep(settleTime)
		d.wantWarning("cannot save the rankings")
		d.takeOver(2 * earlier)
		for range 60 {
			time.Sleep(10 * time.Second)
			d.wantWarning("cannot save the rankings")
		}
		a.wantWarning("")
		must(0, os.Remove(dir))
		time.Sleep(filewarn.WriteWarnedFor)
		d.wantWarning("")
	})
}

// The next event makes all files outdated. That is normal, and the players of the old event must leave every disk.
func TestNextEventReplacesAllCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, a, b, _ := newTestCluster(t)
		cluster.parts.Store(0)
		cluster.Run(store.Job{Clears: true, Rect: stage, EndsEvent: 1})
		time.Sleep(2 * keepUpEvery)
		if strings.Contains(string(must(os.ReadFile(b.path()))), "troll") {
			t.Error("the copy still has a player of the old event")
		}
		if parts := cluster.parts.Load(); parts != 2 {
			t.Errorf("the nodes asked for %d parts, want only the new file", parts)
		}
		a.wantWarning("")
		b.wantWarning("")
	})
}

// If saved counts cause a panic, their copies would cause it again, for ever.
func TestCopiesAreNotUsedAfterAPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, a, _, _ := newTestCluster(t)
		before := cluster.reads.Load()
		cluster.midRound <- func() { panic("a bug") }
		cluster.wait()
		must(a.ranker.Top(t.Context()))
		a.takeOver(2 * earlier)
		if reads := cluster.reads.Load() - before; reads < earlier {
			t.Errorf("the node read only %d journal entries", reads)
		}
	})
}
