package webhook

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// pollEvery is how often a watcher looks for news, and a Notifier for a changed list.
	pollEvery = time.Second
	// catchUp is how far a new watcher looks back, for events that no node could send during a restart.
	// It ignores older ones.
	catchUp = 10 * time.Minute
	// reportsEvery is the least time between a node's messages about reports.
	// The next message combines those that arrive meanwhile.
	reportsEvery = 30 * time.Second
	// changesMax is how many openings, closings and pauses may wait for a receiver. Then the oldest are dropped.
	changesMax = 8
	// storeTimeout bounds one call of the store. After a failure, the next poll repeats the call.
	storeTimeout = 3 * time.Second
	// defaultTitle names a board without a title.
	defaultTitle = "placed"
)

// watcher finds the news for one receiver, and sends it. Only its own goroutine changes it.
type watcher struct {
	deps     *Deps
	metrics  *metrics
	receiver *Receiver
	log      *slog.Logger
	claimant string // identifies this watcher in its claims
	sinceMs  int64  // older events are ignored

	quietUntil time.Time             // the receiver gets no request before this
	gone       bool                  // the receiver no longer exists
	failure    atomic.Pointer[error] // of the last attempt; nil after a success

	version uint64   // of the newest settings that were read
	changes []change // not claimed yet, oldest first
	// seenReports has the IDs of the reports that some node has claimed. None is deleted, because an undo can reopen a
	// report. The board's limit on reports bounds its size.
	seenReports map[string]bool
	reportedAt  time.Time
	health
}

func newWatcher(deps *Deps, metrics *metrics, r *Receiver) *watcher {
	w := &watcher{
		deps: deps, metrics: metrics, receiver: r, log: deps.Log.With("webhook", r.Name), claimant: rand.Text(),
		sinceMs: max(time.Now().Add(-catchUp).UnixMilli(), deps.RestoredMs), version: 1, seenReports: map[string]bool{},
	}
	if settings := deps.Settings(); settings.AtMs < w.sinceMs {
		w.version = settings.Version
	}
	w.health = newHealth(deps, r)
	metrics.add(r.Name)
	return w
}

// run polls until stop is closed, and then once more.
func (w *watcher) run(ctx context.Context, stop <-chan struct{}) {
	for last := false; !last && !w.gone; {
		select {
		case <-stop:
			last = true
		case <-time.After(max(pollEvery, time.Until(w.quietUntil))):
		}
		if err := w.poll(ctx); err != nil {
			// This is no warning, because the node has warned about its store already.
			w.log.Debug("a webhook's messages wait for the store", "err", err)
		}
	}
}

func (w *watcher) poll(ctx context.Context) error {
	if w.receiver.wants(kindBackups) {
		w.watchBackup(ctx) // needs no store
	}
	if w.receiver.wants(kindNodes) {
		cluster := w.deps.Cluster(ctx)
		w.watchSelf(ctx, cluster) // first, because it needs no store
		if err := w.watchPeers(ctx, cluster); err != nil {
			return err
		}
	}
	if err := w.readChanges(ctx); err != nil {
		return err
	}
	for ; len(w.changes) > 0; w.changes = w.changes[1:] {
		c := w.changes[0] // after a reset or a restore, versions repeat, but not with the same time
		if err := w.sendOnce(ctx, fmt.Sprintf("settings/%d/%d", c.version, c.atMs), w.site().changed(c)); err != nil {
			return err
		}
	}
	return w.sendReports(ctx)
}

func (w *watcher) site() site {
	return site{title: cmp.Or(w.deps.Settings().Title, defaultTitle), url: w.deps.PageURL + "/"}
}

// claim reports whether this watcher is the one that tells its receiver about an event.
func (w *watcher) claim(ctx context.Context, event string) (bool, error) {
	if w.gone { // leave the event to a node with a working URL
		return false, nil
	}
	// Claim as late as possible, because a claimed message is lost if the node stops.
	if !worker.Sleep(ctx, time.Until(w.quietUntil)) {
		return false, ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	return w.deps.Claim(ctx, w.receiver.id+"/"+event, w.claimant)
}

// sendOnce sends a message unless another watcher has claimed its event. An error is the store's.
func (w *watcher) sendOnce(ctx context.Context, event string, m *message) error {
	mine, err := w.claim(ctx, event)
	if mine {
		w.send(ctx, m)
	}
	return err
}

// readChanges adds to w.changes. It reads every new version, so it also finds a pause that ended between two polls.
func (w *watcher) readChanges(ctx context.Context) error {
	if w.deps.Settings().Version <= w.version {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	records, err := w.deps.SettingsFrom(ctx, w.version)
	for i := 1; i < len(records); i++ {
		before, after := &records[i-1], &records[i]
		// After a restore, the board repeats the planned changes that the backup still had on its plan.
		wasPlanned := len(before.Plan) > len(after.Plan)
		repeated := wasPlanned && before.Plan[0].AtMs < w.deps.RestoredMs
		if c, ok := changeBetween(before, after); ok && !repeated && c.atMs >= w.sinceMs && w.receiver.wants(c.kind) {
			w.changes = append(w.changes, c)
		}
		w.version = records[i].Version
	}
	w.changes = w.changes[max(0, len(w.changes)-changesMax):]
	return err
}

// sendReports sends one message about all open reports that it can claim.
func (w *watcher) sendReports(ctx context.Context) (err error) {
	if !w.receiver.wants(kindReports) || time.Since(w.reportedAt) < reportsEvery {
		return nil
	}
	var claimed []board.Report
	for _, r := range slices.Backward(w.deps.Reports()) { // oldest first
		if r.State != board.ReportOpen || r.AtMs < w.sinceMs || w.seenReports[r.ID] {
			continue
		}
		var mine bool
		mine, err = w.claim(ctx, "report/"+r.ID)
		if err != nil {
			break
		}
		w.seenReports[r.ID] = true
		if mine {
			claimed = append(claimed, r)
		}
	}
	if len(claimed) > 0 {
		w.reportedAt = time.Now()
		w.send(ctx, w.site().reported(len(claimed), w.list(ctx, claimed), time.UnixMilli(claimed[0].AtMs)))
	}
	return err
}

// list returns the first reports with their painters' names.
func (w *watcher) list(ctx context.Context, reports []board.Report) (listed []report) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	for _, r := range reports[:min(len(reports), reportsListedMax)] {
		names, _ := w.deps.NamesOf(ctx, []board.UserID{r.User}) // an ID will do
		listed = append(listed, report{
			ID:        r.ID,
			X:         r.X,
			Y:         r.Y,
			Painter:   names[r.User],
			Reason:    r.Reason,
			Text:      r.Text,
			Group:     r.Group,
			GroupName: r.GroupName,
		})
	}
	return listed
}
