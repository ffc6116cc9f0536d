// Package webhook tells Discord, Slack or any URL about reports, openings, closings, nodes that are not ready, and
// failing backups. Begin reading at watcher.poll.
//
// Nothing calls this package when something happens, and it has no queue. Each receiver has a goroutine, its watcher,
// which polls the node for news. So a slow receiver delays only its own messages, and what piles up is combined.
//
// Every node sees the same events. A watcher claims an event in the store before it sends it, so only one does.
package webhook

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/internal/worker"
)

// flushTimeout is how long watchers may take for their last messages. Then their requests are cancelled.
const flushTimeout = 3 * time.Second

// Deps is what the watchers use of a node.
type Deps struct {
	PageURL string // without a slash at the end
	Node    string // this node's name in messages
	Dir     string // for files that survive a restart
	// RestoredMs is when the board was last restored, or 0.
	// What was due before then is not sent, because the backup may lack its claim.
	RestoredMs int64

	Settings func() board.SettingsRecord
	// SettingsFrom returns a version of the settings and all later ones, oldest first.
	SettingsFrom func(ctx context.Context, version uint64) ([]board.SettingsRecord, error)
	// Reports returns the reports. The open ones are sorted newest first.
	Reports func() []board.Report
	// NamesOf returns the names of users. IDs stand in for names that it cannot read.
	NamesOf func(context.Context, []board.UserID) (map[board.UserID]board.Name, error)
	Cluster func(context.Context) board.ClusterReport
	Status  func(context.Context) board.Status
	Backup  func() *board.BackupStatus // nil unless this node sends a continuous backup
	// Claim reports whether claimant is the first, on any node, to claim a key.
	// A claim never expires. After an error, it is safe to retry.
	Claim func(ctx context.Context, key, claimant string) (bool, error)

	Transport http.RoundTripper
	Log       *slog.Logger
}

// Notifier runs a watcher for each receiver of a Source, and follows changes of its file.
type Notifier struct {
	source   Source
	metrics  *metrics
	watchers atomic.Pointer[[]*watcher]
}

// New returns a Notifier that has not started yet.
func New(source Source, registry prometheus.Registerer) *Notifier {
	n := &Notifier{source: source, metrics: newMetrics(registry)}
	n.watchers.Store(new([]*watcher))
	return n
}

// Worker returns the work of sending messages. Stop it while the store is still open; that takes at most flushTimeout.
func (n *Notifier) Worker(deps Deps) (worker.Worker, error) {
	var files []string
	if n.source.File != "" {
		files = append(files, n.source.File)
	}
	list, err := reload.Open(n.source.Load, func(err error) {
		if err != nil {
			deps.Log.Warn("cannot use the changed webhooks file, so the old list stays", "err", err)
		} else {
			deps.Log.Info("the webhooks file was read again")
		}
	}, files...)
	if err != nil {
		return worker.Worker{}, fmt.Errorf("webhooks: %w", err)
	}
	round := func(ctx context.Context) error { return n.serve(ctx, &deps, list) }
	return worker.Worker{Name: "webhooks", Round: round}, nil
}

// serve runs watchers until ctx ends, the list changes, or a watcher panics.
func (n *Notifier) serve(ctx context.Context, deps *Deps, list *reload.Value[[]*Receiver]) error {
	receivers, stop := list.Get(), make(chan struct{})
	sending, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	running, healthy := errgroup.WithContext(ctx)
	var watchers []*watcher
	n.metrics.failing.Reset() // a webhook that was removed no longer fails
	for _, r := range receivers {
		w := newWatcher(deps, n.metrics, r)
		watchers = append(watchers, w)
		running.Go(func() error {
			return worker.Catch(func() error { w.run(sending, stop); return nil })
		})
	}
	n.watchers.Store(&watchers)

	for worker.Sleep(healthy, pollEvery) && slices.Equal(list.Get(), receivers) {
	}

	close(stop)
	defer time.AfterFunc(flushTimeout, abort).Stop()
	if ctx.Err() != nil {
		for _, r := range receivers {
			running.Go(func() error { signOff(sending, deps, r); return nil })
		}
	}
	return running.Wait()
}

// Warnings returns a sentence for each webhook whose last request failed.
func (n *Notifier) Warnings() (warnings []string) {
	for _, w := range *n.watchers.Load() {
		if err := w.failure.Load(); err != nil {
			warning := fmt.Sprintf("the last message to the webhook %s failed: %v", w.receiver.Name, *err)
			warnings = append(warnings, warning)
		}
	}
	return warnings
}
