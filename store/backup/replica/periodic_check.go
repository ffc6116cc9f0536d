package replica

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/store/pebble"
)

// This file finds out which copies of a Periodic the bucket has. Every node checks, even if it sends no copies.

// clockTolerance is how far a copy's time may be ahead of the clock. A later copy does not count for the schedule.
const clockTolerance = time.Minute

// findings are what a check has learned about the bucket.
type findings struct {
	at           time.Time         // when the check began
	newest       time.Time         // the time of the board's newest whole copy; zero without a whole copy
	took         time.Duration     // how long that copy took
	covers       *coverage         // from that copy's manifest; may be nil
	summary      *Summary          // from that copy's manifest; may be nil
	damage       error             // why the newest copy cannot be restored, or nil
	future       string            // the name of a base that is ahead of the clock, or ""
	isSuperseded bool              // another run continues this board's run, so a restore would choose that other run
	isHeld       bool              // the board may be a trial restore, and must send nothing (see mustHold)
	hasOtherKeys bool              // the newest copy's keys differ from this node's keys
	lineage      []pebble.Ancestor // for the next copy's manifest; empty unless release 0.6.0 began the run
	others       []Board           // the other boards in the bucket
}

// checkResult has the findings of a check, and the catalog that they come from.
type checkResult struct {
	findings
	catalog *catalog
}

// periodicState is what a Periodic knows about the bucket and the store.
type periodicState struct {
	findings                    findings  // of the last check that succeeded
	copyLastSeenAt              time.Time // the last check that found a whole copy; at first, the node's start
	changes                     changes   // from the last Watch
	urgentSince                 time.Time // when Watch first saw that an urgent copy is due, or zero
	checkErr, sendErr, cleanErr error
}

func (p *Periodic) currentState() periodicState {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state
}

// Status says what the bucket had at the last check. Behind is the age of the newest whole copy, or else the time since
// copyLastSeenAt. It is never 0, because another node may change the board at any moment.
func (p *Periodic) Status() Status {
	state := p.currentState()
	now := p.config.Now()
	found := state.findings
	return Status{
		Board: epochOf(p.run), Newest: found.newest, Checked: found.at,
		Behind:  max(now.Sub(cmp.Or(found.newest, state.copyLastSeenAt)), time.Millisecond),
		Overdue: !found.newest.IsZero() && now.Sub(found.at) > checkValidFor,
		Err:     cmp.Or(state.sendErr, state.checkErr, found.damage), CleanErr: state.cleanErr,
		Others: found.others, Future: found.future, Sent: p.sent.Load(),
		Lacks: state.lacks(), UrgentLate: state.isUrgentCopyLate(now),
		// Unlike a Sender, a Periodic asks for a change at once. The restore may have copied bans and erasures from the
		// replaced keyspace. The bucket lacks those decisions until the board sends a copy.
		HeldUnchanged: found.isHeld, NeedsChange: found.isHeld,
	}
}

// Check lists the bucket, and updates the status. Damage appears in the status, and is not returned as an error.
func (p *Periodic) Check(ctx context.Context) error {
	_, err := p.check(ctx)
	return err
}

func (p *Periodic) check(ctx context.Context) (checkResult, error) {
	if err := p.checking.Acquire(ctx, 1); err != nil {
		return checkResult{}, err
	}
	defer p.checking.Release(1)
	result, err := p.inspectBucket(ctx)
	if err == nil && result.damage != nil { // check twice: during an upload, a listing can miss a base's files
		result, err = p.inspectBucket(ctx)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.checkErr = err
	if err != nil {
		return result, err
	}
	if result.newest.After(p.state.findings.newest) {
		p.state.urgentSince = time.Time{}
	}
	p.state.findings = result.findings
	if !result.newest.IsZero() {
		p.state.copyLastSeenAt = result.at
	}
	return result, nil
}

// inspectBucket lists the bucket, and works out the findings. The caller holds p.checking.
func (p *Periodic) inspectBucket(ctx context.Context) (result checkResult, err error) {
	result.at = p.config.Now()
	result.catalog, err = readCatalog(ctx, p.config.Bucket, Patience{})
	if err != nil {
		return result, err
	}
	c := result.catalog
	// Drop the outdated entries of both caches. Give the catalog the cached manifests, and keep the manifests it reads.
	deleteUnlisted(p.manifests, c)
	maps.DeleteFunc(p.readBack, func(o object, _ error) bool { return c.objects[o.name] != o })
	maps.Copy(c.manifests, p.manifests)
	defer maps.Copy(p.manifests, c.manifests)
	if err := p.findNewestWholeCopy(ctx, &result); err != nil {
		return result, err
	}
	if err := p.compareWithBranches(ctx, &result); err != nil {
		return result, err
	}
	if c.hasCopies() && !c.run(p.run).hasCopy() {
		result.isHeld, err = p.mustHold(ctx, c)
	}
	return result, err
}

// mustHold reports whether the board is unchanged since its restore, and the bucket has a whole copy of the same board.
// Without such a copy, the keyspace may be all that is left of the board.
func (p *Periodic) mustHold(ctx context.Context, c *catalog) (bool, error) {
	if isUnchanged, err := p.config.IsUnchanged(ctx); !isUnchanged {
		return false, err
	}
	for _, id := range slices.Sorted(maps.Keys(c.runs)) {
		m, err := c.newestManifest(ctx, c.runs[id])
		if err != nil {
			return false, err
		}
		if m == nil {
			continue
		}
		// A restore preserves the time of creation, so a copy with another time is no earlier state of this board.
		// Older releases omit that time, so their copies may be this board's.
		isOtherBoard := m.CreatedMs != 0 && m.CreatedMs != p.config.Meta.CreatedAtMs
		if isOtherBoard {
			continue
		}
		for _, base := range slices.Backward(c.runs[id].bases) {
			if err := p.checkFiles(ctx, c, base); !isDamage(err) {
				return err == nil, err
			}
		}
	}
	return false, nil
}

// findNewestWholeCopy searches the board's run. It describes the copy in the result, and sets damage and future.
func (p *Periodic) findNewestWholeCopy(ctx context.Context, result *checkResult) error {
	for _, base := range slices.Backward(result.catalog.run(p.run).bases) {
		if base.at.Sub(p.config.Now()) > clockTolerance {
			result.future = base.name
			continue
		}
		err := p.checkFiles(ctx, result.catalog, base)
		if err == nil {
			m := result.catalog.manifests[base.name] // checkFiles has read it
			result.newest, result.took = base.at, base.endsAt().Sub(base.at)
			result.covers, result.summary = m.Covers, m.Summary
		}
		if !isDamage(err) {
			return err
		}
		result.damage = cmp.Or(result.damage, err)
	}
	return nil
}

// checkFiles returns a *damageError if a copy is damaged.
// It downloads only the files whose tag or size differs from the manifest, and each of those files only once.
func (p *Periodic) checkFiles(ctx context.Context, c *catalog, base object) error {
	parts, err := c.findParts(ctx, base)
	if err != nil {
		return err
	}
	for _, f := range parts.Files {
		o := c.objects[f.Object]
		isAsSent := o.matchesTag(f.Tag) && o.size == f.Size+sumBytes
		if f.Size == 0 || isAsSent {
			continue
		}
		err, wasRead := p.readBack[o]
		if !wasRead {
			err = get(ctx, c.bucket, o, io.Discard)
		}
		if err == nil || isDamage(err) { // a failed request says nothing about the file
			p.readBack[o] = err
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// compareWithBranches finds the place of the board's run among the bucket's branches.
// It sets the result's lineage, hasOtherKeys, isSuperseded and others.
func (p *Periodic) compareWithBranches(ctx context.Context, result *checkResult) error {
	c := result.catalog
	branches, err := c.branches(ctx)
	if err != nil {
		return err
	}
	own := c.run(p.run)
	m, err := c.newestManifest(ctx, own)
	if m != nil {
		result.lineage = m.Lineage
		result.hasOtherKeys = !maps.EqualFunc(m.Keys, p.config.Keys, bytes.Equal)
	}
	result.isSuperseded = own.hasCopy() // unless the loop finds that the run is a tip
	for _, b := range branches {
		if b.tip == own {
			result.isSuperseded = false
		} else if own.hasCopy() {
			// Other boards are reported only once this run has a copy. Until then, one of the branches may be this
			// board before its restore.
			result.others = append(result.others, Board{ID: b.id, Newest: b.tip.newestAt})
		}
	}
	return err
}
