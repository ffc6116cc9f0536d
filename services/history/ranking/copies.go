package ranking

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
)

const (
	// partBytes is how much of a file one call carries.
	partBytes = 1 << 20
	// partPause is the wait after each part. It limits a copy to 20 MiB a second.
	// The jobs node does not wait, because it needs the file at once.
	partPause = 50 * time.Millisecond
	// partAttempts is how often a node asks for a part. It then gives up the copy.
	partAttempts = 3
)

// errNoPart means that another node did not send a part. It may have stopped, or saved a newer file.
var errNoPart = errors.New("the other node did not send its file")

// Peers are the other nodes that may run the jobs. Each call must time out within a few seconds.
type Peers interface {
	// Addresses returns the nodes that are alive, apart from this one.
	Addresses() []string
	// JobsNode returns the address of the node that runs the jobs, or "" while none does.
	JobsNode() string
	// Offer calls Ranker.Offer on a node.
	Offer(ctx context.Context, address string) (Offer, error)
	// Part calls Ranker.Part on a node.
	Part(ctx context.Context, address string, query PartQuery) ([]byte, error)
}

// Offer describes the file with a node's saved counts. A node without a file has the zero Offer.
type Offer struct {
	Format   string `json:"format"`
	Bytes    int64  `json:"bytes"`
	Checksum uint32 `json:"checksum"` // identifies the file
	Jobs     int    `json:"jobs"`     // how many jobs the counts include
	Progress uint64 `json:"progress"` // of two files of one board, the newer one has the higher number
	InUse    bool   `json:"in_use"`   // the node has loaded or saved the file, and continues to count
}

// PartQuery asks for up to partBytes of the file with a checksum.
type PartQuery struct {
	Checksum uint32 `json:"checksum"`
	Offset   int64  `json:"offset"`
}

// copies keeps a copy of the jobs node's file on every other node, so that the counts survive the loss of that node.
// The calls of other nodes read offer and inUse concurrently. Only the Ranker's worker uses the other fields.
type copies struct {
	peers    Peers // nil on a single node, which then only uses its own file
	feed     Feed
	file     tallyFile
	warnings *filewarn.Warnings
	log      *slog.Logger

	offer atomic.Pointer[Offer] // of the node's own file; never nil
	inUse atomic.Bool           // see Offer.InUse

	inspected  os.FileInfo // the file that offer describes
	searchedAt time.Time   // when existElsewhere last asked the other nodes
}

func newCopies(cfg Config, file tallyFile, warnings *filewarn.Warnings) *copies {
	c := &copies{peers: cfg.Peers, feed: cfg.Feed, file: file, warnings: warnings, log: cfg.Log}
	c.offer.Store(&Offer{})
	return c
}

// inspect updates the offer if the node's file has changed. It deletes a file that no node could use.
func (c *copies) inspect() {
	if c.peers == nil {
		return
	}
	info, err := os.Stat(c.file.path)
	if err != nil {
		c.inspected = nil
		c.offer.Store(&Offer{})
		return
	}
	if isUnchangedFile(c.inspected, info) {
		return
	}
	c.inspected = info
	offer, err := c.file.describe(c.file.path)
	if err != nil {
		c.reject(err)
	}
	c.offer.Store(&offer)
}

// isUnchangedFile reports whether two results of os.Stat describe the same content. before may be nil.
func isUnchangedFile(before, now os.FileInfo) bool {
	return os.SameFile(before, now) && before.Size() == now.Size() && before.ModTime().Equal(now.ModTime())
}

// reject deletes the node's file, and tells the operator why. An outdated file is normal, and causes no warning.
func (c *copies) reject(reason error) {
	if errors.Is(reason, errOutdated) {
		c.log.Info("cannot use the saved rankings", "reason", reason)
	} else {
		c.warnings.NoteUnusable(c.file.path, reason)
	}
	c.file.remove()
}

// follow copies the file of the jobs node, unless this node is the jobs node or has that file already.
func (c *copies) follow(ctx context.Context) {
	if c.peers == nil || c.feed.RunsJobs() {
		return
	}
	c.searchedAt = time.Time{} // so the node searches at once if it takes over the jobs
	address := c.peers.JobsNode()
	if address == "" || c.warnings.WriteFailedWithin(writeRetryAfter) {
		return
	}
	offer, err := c.peers.Offer(ctx, address)
	if err != nil { // the node is down, which the status reports
		return
	}
	// A jobs node that has just started may still have an old file, which must not replace a newer one.
	isUsable := offer.InUse && offer.Format == tallyFormat
	if isUsable && offer.Checksum != c.offer.Load().Checksum {
		c.fetch(ctx, source{address: address, offer: offer})
	}
}

// source is a node that has saved counts.
type source struct {
	address string // "" for this node
	offer   Offer
}

// existElsewhere reports whether another node has saved counts. It asks at most once in keepUpEvery.
func (c *copies) existElsewhere(ctx context.Context) bool {
	if time.Since(c.searchedAt) < keepUpEvery {
		return false
	}
	c.searchedAt = time.Now()
	return len(c.otherSources(ctx)) > 0
}

// sources returns this node, and the other nodes whose counts are of the same event as rule.
// The node with the newest file comes first.
func (c *copies) sources(ctx context.Context, rule *history.Rule) []source {
	sources := []source{{offer: *c.offer.Load()}}
	for _, other := range c.otherSources(ctx) {
		jobs := rule.Jobs()
		if other.offer.Jobs <= len(jobs) && rule.SameEvent(history.NewRule(jobs[:other.offer.Jobs])) {
			sources = append(sources, other)
		}
	}
	// The sort is stable, so the node prefers its own file to an equal one.
	slices.SortStableFunc(sources, func(a, b source) int { return cmp.Compare(b.offer.Progress, a.offer.Progress) })
	return sources
}

// otherSources asks all other nodes at once. It returns those that answer, and have a file that this release can read.
func (c *copies) otherSources(ctx context.Context) []source {
	if c.peers == nil {
		return nil
	}
	addresses := c.peers.Addresses()
	sources := make([]source, len(addresses))
	_ = worker.InParallel(len(addresses), len(addresses), func(i int) error {
		if offer, err := c.peers.Offer(ctx, addresses[i]); err == nil {
			sources[i] = source{address: addresses[i], offer: offer}
		}
		return nil
	})
	return slices.DeleteFunc(sources, func(s source) bool { return s.offer.Format != tallyFormat })
}

// fetch replaces the node's file by that of another node, and reports whether it did.
func (c *copies) fetch(ctx context.Context, from source) bool {
	write := func(w io.Writer) error { return c.download(ctx, w, from) }
	check := func(path string) error {
		if _, err := c.file.describe(path); err != nil {
			return fmt.Errorf("check the copy from %s: %w", from.address, err)
		}
		return nil
	}
	err := c.file.replace(ctx, write, check)
	if errors.Is(err, errNoPart) || ctx.Err() != nil {
		return false
	}
	c.warnings.NoteWrite(err)
	c.inspect()
	return err == nil
}

// download writes the file of another node to w.
func (c *copies) download(ctx context.Context, w io.Writer, from source) error {
	query := PartQuery{Checksum: from.offer.Checksum}
	for query.Offset < from.offer.Bytes {
		part, err := c.askForPart(ctx, from.address, query)
		if err != nil {
			return err
		}
		if _, err := w.Write(part); err != nil {
			return err
		}
		query.Offset += int64(len(part))
		if !c.feed.RunsJobs() {
			worker.Sleep(ctx, partPause)
		}
	}
	return nil
}

func (c *copies) askForPart(ctx context.Context, address string, query PartQuery) ([]byte, error) {
	for range partAttempts {
		part, err := c.peers.Part(ctx, address, query)
		if err == nil && len(part) > 0 {
			return part, nil
		}
	}
	return nil, errNoPart
}
