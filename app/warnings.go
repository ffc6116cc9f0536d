package app

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// shareWarningsEvery is how often a node sends its warnings to the jobs node, and gets those of all nodes back.
	shareWarningsEvery = time.Second
	// warningsKeptFor is how long the jobs node keeps a report.
	warningsKeptFor = 10 * time.Second
)

// Warnings lets every node show the warnings and local faults of all nodes, because people usually look at only one.
// For the same reason, it tells the edges how current their owner's backup is.
type Warnings struct {
	address string // of this node
	share   call[warningsReport, []warningsReport]
	all     atomic.Pointer[[]warningsReport] // the last reply of the jobs node
	reports *nodeReports[warningsReport]
}

// warningsReport holds the warnings of one node.
type warningsReport struct {
	Address  string              `json:"address"`
	Warnings []string            `json:"warnings"`
	Faults   []board.Fault       `json:"faults,omitempty"`
	Backup   *board.BackupStatus `json:"backup,omitempty"`
	Setup    *BackupSetup        `json:"backup_setup,omitempty"`
}

// BackupSetup says which backups a node on Cassandra is set up for, so that nodes notice if they disagree.
type BackupSetup struct {
	Copies   bool  `json:"copies,omitempty"`    // it has a bucket or a folder for full copies
	NewestMs int64 `json:"newest_ms,omitempty"` // the time of the newest copy that it has found there, or 0
	Archives bool  `json:"archives,omitempty"`  // it writes scheduled archives
}

func newWarnings(cfg *Config) *Warnings {
	w := &Warnings{reports: newNodeReports[warningsReport](warningsKeptFor)}
	if cfg.Cluster != nil {
		w.address = cfg.Cluster.Address()
	}
	w.share = onJobsNode(cfg, "warnings", w.collect)
	w.all.Store(new([]warningsReport))
	return w
}

// collect runs on the jobs node. It keeps a report, and returns the recent ones that say something, sorted by address.
func (w *Warnings) collect(_ context.Context, report warningsReport) ([]warningsReport, error) {
	saysNothing := func(r warningsReport) bool {
		return len(r.Warnings)+len(r.Faults) == 0 && r.Backup == nil && r.Setup == nil
	}
	return slices.DeleteFunc(w.reports.add(report.Address, report), saysNothing), nil
}

// Worker returns the work of exchanging warnings with the other nodes. The functions describe this node.
func (w *Warnings) Worker(
	own func() []string, faults func() []board.Fault, backup func() *board.BackupStatus, setup func() *BackupSetup,
) worker.Worker {
	return worker.Worker{Name: "shared-warnings", Every: shareWarningsEvery, Round: func(ctx context.Context) error {
		// The jobs node may be down. The status reports that, and then has only this node's warnings.
		all, _ := w.share(ctx, warningsReport{
			Address: w.address, Warnings: own(), Faults: faults(), Backup: backup(), Setup: setup(),
		})
		w.all.Store(&all)
		return nil
	}}
}

// OfOthers returns the warnings of the other nodes, apart from those in own. Each appears once, with one node that has it.
func (w *Warnings) OfOthers(own []string) (others []string) {
	seen := slices.Clone(own)
	for _, report := range *w.all.Load() {
		for _, warning := range report.Warnings {
			if report.Address != w.address && !slices.Contains(seen, warning) {
				seen = append(seen, warning)
				others = append(others, fmt.Sprintf("on the node %s: %s", report.Address, warning))
			}
		}
	}
	return others
}

// FaultsOfOthers returns the local faults that the other nodes have reported.
func (w *Warnings) FaultsOfOthers() (faults []board.Fault) {
	for _, report := range *w.all.Load() {
		if report.Address != w.address {
			faults = append(faults, report.Faults...)
		}
	}
	return faults
}

// BackupSetups returns what the other nodes have reported about their backups, by address.
func (w *Warnings) BackupSetups() map[string]BackupSetup {
	setups := map[string]BackupSetup{}
	for _, report := range *w.all.Load() {
		if report.Address != w.address && report.Setup != nil {
			setups[report.Address] = *report.Setup
		}
	}
	return setups
}

// Backup returns the state of the continuous backup that some node has reported, or nil.
func (w *Warnings) Backup() *board.BackupStatus {
	for _, report := range *w.all.Load() {
		if report.Backup != nil {
			return report.Backup
		}
	}
	return nil
}
