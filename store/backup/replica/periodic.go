package replica

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/bucket"
)

const (
	// copyTimeout is how long sending a copy may take. It is well below leftoverAge, so no clean-up deletes the files
	// of a copy that is still being sent.
	copyTimeout = leftoverAge / 2
	// discardTimeout is how long a node tries to delete the files of a failed copy. A later clean-up deletes the rest.
	discardTimeout = 2 * time.Second
)

var errBoardGone = errors.New("the keyspace no longer has the board that this node has started with, " +
	"so the node sends no copy. If the board is lost, stop all nodes and restore it. Otherwise restart this node")

// PeriodicConfig says what a Periodic copies, and where.
type PeriodicConfig struct {
	Source     backup.Source
	Meta       store.Meta // of the board
	RestoredAt time.Time  // when the board was last restored; zero if never
	Bucket     bucket.Bucket
	Every      time.Duration                  // the longest time between two copies
	Keys       map[string][]byte              // secrets that a restore returns, by file name
	Describe   func(context.Context) *Summary // returns the board's current summary, or nil

	// IsUrgent reports whether a commit of the settings, the people or the groups must not wait for the interval.
	IsUrgent func(*store.Commit) bool

	// IsUnchanged reports whether the board was restored, and no person has changed it since.
	IsUnchanged func(context.Context) (bool, error)

	// MayCopy and MayDelete report whether this node is allowed to send copies, and to delete old copies.
	// Only the jobs node (the node that runs the cluster's jobs) is allowed, and only while the other nodes accept its
	// clock.
	MayCopy, MayDelete func() bool

	Log *slog.Logger
	Now func() time.Time
}

// Periodic backs up a board on Cassandra. Each of its copies is a base without logs. Every node has a Periodic and
// checks the bucket, but only the jobs node and the last node to stop send copies.
//
// The nodes take no lock, and share no state but the bucket. Each copy has files of its own, and its base is sent last.
// So any number of nodes may send at once, or die at any point.
//
// One goroutine calls Round, and another calls Watch. Check and Status are safe for concurrent use.
type Periodic struct {
	config PeriodicConfig
	run    string // the ID of the run that all nodes share: EPOCH/EPOCH

	// Only Round and LastRound use these fields.
	sendTask, cleanTask task
	hasSentKeys         bool // this process has sent a copy, whose manifest has config.Keys

	sent atomic.Int64 // the bytes of the uploaded files, for Status.Sent

	// checking allows one check at a time, and guards manifests and readBack. It is not a mutex, because a node that
	// stops must be able to cancel its wait for a stalled check.
	checking  *semaphore.Weighted
	manifests map[string]*manifest // by the name of their base
	readBack  map[object]error     // for each file that checkFiles has downloaded: its damage, or nil

	mu    sync.Mutex // guards state
	state periodicState
}

// NewPeriodic returns a Periodic. It sends no request.
func NewPeriodic(config PeriodicConfig) *Periodic {
	epoch := formatEpoch(config.Meta.Epoch)
	return &Periodic{
		config: config, run: epoch + "/" + epoch,
		sendTask: task{pauseMax: basePauseMax}, cleanTask: task{pauseMax: cleanPauseMax},
		checking: semaphore.NewWeighted(1), manifests: map[string]*manifest{}, readBack: map[object]error{},
		state: periodicState{copyLastSeenAt: config.Now()},
	}
}

// isPeriodic reports whether a run ID has the form EPOCH/EPOCH, which only a Periodic uses.
func isPeriodic(run string) bool { return path.Base(run) == epochOf(run) }

// Round sends a copy and deletes expired copies, each only if it is due and this node is allowed to.
// Otherwise it makes no request to the bucket. If a copy is due and has not been sent, Round returns the reason.
func (p *Periodic) Round(ctx context.Context) error {
	now := p.config.Now()
	switch {
	case !p.config.MayCopy() || !p.isCopyDue(now) || p.isStillHeld(ctx):
		p.sendTask.err = nil // this node has nothing to send, so an earlier failure no longer matters
	case p.sendTask.isDue(now):
		err := p.sendIfStillDue(ctx)
		p.sendTask.finish(err, p.config.Now())
	}
	p.cleanUpIfDue(ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.sendErr, p.state.cleanErr = p.sendTask.err, p.cleanTask.err
	return p.sendTask.err
}

// EndBackoff lets the next Round retry a failed copy at once. Only the goroutine that calls Round may call it.
func (p *Periodic) EndBackoff() { p.sendTask.makeDue() }

// isCopyDue reports whether the last check and the last Watch call for a new copy.
func (p *Periodic) isCopyDue(now time.Time) bool {
	state := p.currentState()
	if state.isUrgentCopyDue(now) {
		return true
	}
	found := state.findings
	// Changed keys cause at most one copy per process. Otherwise two nodes with different keys would copy without end,
	// if both believed that they were the jobs node.
	hasNewKeys := found.hasOtherKeys && !p.hasSentKeys
	return found.damage != nil || found.isSuperseded || hasNewKeys || now.Sub(found.newest) >= p.config.Every
}

// isStillHeld reports whether the last check has set Status.HeldUnchanged, and the board is still unchanged.
// It asks only the store, so that a held board does not list the bucket in every round.
func (p *Periodic) isStillHeld(ctx context.Context) bool {
	if !p.Status().HeldUnchanged {
		return false
	}
	isUnchanged, _ := p.config.IsUnchanged(ctx) // after a failure, the round's check asks again and reports the error
	return isUnchanged
}

// sendIfStillDue checks the bucket, because another node may have sent the copy. If the copy is still due, it sends
// the copy.
func (p *Periodic) sendIfStillDue(ctx context.Context) error {
	before, err := p.check(ctx)
	at := p.config.Now().Truncate(time.Millisecond)
	if err != nil || before.isHeld || !p.isCopyDue(at) || !p.config.MayCopy() {
		return err
	}
	state := p.currentState()
	covers, err := p.readCoverage(ctx, &before.findings)
	if err != nil {
		return err
	}
	if state.lacksUrgentChange() {
		covers.UrgentMs = at.UnixMilli()
	}
	return p.sendAndCheck(ctx, &before, at, covers)
}

// sendAndCheck sends a copy with the time at, and checks that the bucket has it.
func (p *Periodic) sendAndCheck(ctx context.Context, before *checkResult, at time.Time, covers coverage) error {
	if err := p.refuseEmptyBoard(ctx, before.catalog); err != nil {
		return err
	}
	if before.damage != nil {
		p.config.Log.Warn("the backup's newest copy is damaged, so the node sends another", "error", before.damage)
	}
	// Cassandra has no positions, so the time stands in. The position must grow even if this node's clock is behind.
	position := max(before.catalog.run(p.run).end+1, uint64(at.UnixMilli()))
	m := manifest{
		Format: format, Lineage: before.lineage, Keys: p.config.Keys,
		CreatedMs: p.config.Meta.CreatedAtMs, Covers: &covers,
	}
	if err := p.sendCopy(ctx, at, position, m); err != nil {
		return err
	}
	p.hasSentKeys = true
	after, err := p.check(ctx)
	switch {
	case err != nil:
		return err
	case after.damage != nil:
		return fmt.Errorf("%s: the new copy cannot be restored: %w", p.config.Bucket, after.damage)
	case after.newest.Before(at) || after.isSuperseded:
		return fmt.Errorf("%s does not list the new copy as the newest", p.config.Bucket)
	}
	p.config.Log.Info("sent a copy of the board to the backup", "ms", p.config.Now().Sub(at).Milliseconds())
	return nil
}

// refuseEmptyBoard keeps a cluster that has started before its restore from adding a second board to the bucket.
func (p *Periodic) refuseEmptyBoard(ctx context.Context, c *catalog) error {
	hasOnlyOtherBoards := c.hasCopies() && !c.run(p.run).hasCopy()
	wasRestored := !p.config.RestoredAt.IsZero()
	if !hasOnlyOtherBoards || wasRestored {
		return nil
	}
	blocks, err := p.config.Source.Store.Blocks(ctx)
	if err != nil || len(blocks) > 0 {
		return err
	}
	return fmt.Errorf("%s: %w", p.config.Bucket, ErrEmptyBoard)
}

// sendCopy writes the board to files on the local disk, sends those files, and then sends their base.
// It adds the summary and the files to m.
func (p *Periodic) sendCopy(ctx context.Context, at time.Time, position uint64, m manifest) (err error) {
	ctx, cancel := context.WithTimeout(ctx, copyTimeout)
	defer cancel()
	if err := p.checkEpoch(ctx); err != nil {
		return err
	}
	m.Summary = p.config.Describe(ctx)
	files, release, err := p.config.Source.Files(ctx, p.config.Meta)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, release()) }()
	// The keyspace may have been replaced while it was read.
	if err := p.checkEpoch(ctx); err != nil {
		return err
	}
	m.Files, err = p.sendFiles(ctx, at, files)
	// The timeout of ctx is not enough, because timers stand still while a machine is suspended.
	if err == nil && p.config.Now().Sub(at) > copyTimeout {
		err = fmt.Errorf("the copy has taken over %v", copyTimeout)
	}
	if err != nil {
		p.discard(ctx, m.Files)
		return err
	}
	content, err := json.Marshal(m)
	if err != nil {
		return err
	}
	tookMs := max(p.config.Now().Sub(at).Milliseconds(), 0)
	name := nameObject(p.run, at, formatRange(position, position+uint64(tookMs)), kindBase)
	// The files stay if this fails, because the base may have arrived all the same.
	_, err = put(ctx, p.config.Bucket, name, bytes.NewReader(content), int64(len(content)))
	return err
}

// checkEpoch fails unless the store still has the board that the node has started with.
// A keyspace can be dropped and created again. Copies of the new, empty board would let the good ones expire.
func (p *Periodic) checkEpoch(ctx context.Context) error {
	meta, err := p.config.Source.Store.Meta(ctx)
	hasOtherEpoch := err == nil && meta.Epoch != p.config.Meta.Epoch
	if errors.Is(err, store.ErrNotFound) || hasOtherEpoch {
		return errBoardGone
	}
	return err
}

// sendFiles uploads the files, and returns their entries for the manifest.
// It returns the entries after an error too, so that the caller can delete what was uploaded.
func (p *Periodic) sendFiles(ctx context.Context, at time.Time, files []store.BackupFile) ([]file, error) {
	attempt := rand.Uint64() // keeps the names unique if two nodes begin in the same millisecond
	entries := make([]file, len(files))
	uploads, ctx := errgroup.WithContext(ctx)
	uploads.SetLimit(uploadsMax)
	for i, f := range files {
		entries[i] = file{Name: f.Name, Size: f.Size}
		if f.Size > 0 {
			entries[i].Object = nameObject(p.run, at, fmt.Sprintf("%s-%d-%x", f.Name, f.Size, attempt), kindFile)
			uploads.Go(func() error { return p.sendFile(ctx, f, &entries[i]) })
		}
	}
	return entries, uploads.Wait()
}

func (p *Periodic) sendFile(ctx context.Context, f store.BackupFile, entry *file) error {
	in, err := f.Open()
	if err != nil {
		return err
	}
	defer in.Close()
	entry.Tag, err = put(ctx, p.config.Bucket, entry.Object, in, f.Size)
	if err == nil {
		p.sent.Add(f.Size + sumBytes)
	}
	return err
}

// discard deletes the files of a copy that gets no base, so that retries do not fill the bucket.
func (p *Periodic) discard(ctx context.Context, files []file) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), discardTimeout)
	defer cancel()
	for _, f := range files {
		if f.Object == "" {
			continue
		}
		if err := p.config.Bucket.Delete(ctx, f.Object); err != nil {
			return
		}
	}
}
