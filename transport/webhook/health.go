package webhook

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// A node that is not ready sends that alarm itself. This needs no claim, so it works while the store is down.
// A dead node cannot, so the other nodes send the alarm once it has left the cluster.

const (
	// notReadyGrace is how long a node may be not ready or missing before an alarm is sent.
	notReadyGrace = time.Minute
	// startGrace replaces notReadyGrace until a node is first ready, because a large board takes a while to load.
	startGrace = 5 * time.Minute
	// missingKept is how long a missing node is remembered. A later return is not announced.
	missingKept = 24 * time.Hour

	reasonMissing = "it has left the cluster without shutting down: check its process and its network"
	reasonSlow    = "sending the changes takes too long"
)

// health is what a watcher remembers about the nodes.
type health struct {
	notReady, backupFailing alarm            // about this node
	peers                   map[string]*peer // by address
}

// alarm is a problem that the receiver hears of once, and again when it ends.
type alarm struct {
	dueAt time.Time // it is not sent before this
	sent  bool
	file  string // exists while sent is true. So a restart neither repeats the alarm nor loses the recovery
}

func openAlarm(file string, dueAt time.Time) alarm {
	_, err := os.Stat(file)
	return alarm{dueAt: dueAt, sent: err == nil, file: file}
}

func (a *alarm) setSent(sent bool) {
	a.sent = sent
	if sent {
		os.WriteFile(a.file, nil, 0o600) // fails on a full disk. Then only this process remembers
	} else {
		os.Remove(a.file) // may not exist
	}
}

type peer struct {
	incarnation string // of the process that was seen last, or that went missing
	seenAt      time.Time
	missing     bool // it was gone for longer than notReadyGrace, and has not been ready since
}

func newHealth(deps *Deps, r *Receiver) health {
	sum := sha256.Sum256([]byte(r.id + deps.Node)) // nodes may share a directory
	file := filepath.Join(deps.Dir, fmt.Sprintf("webhook-alarm-%x", sum[:8]))
	return health{
		notReady: openAlarm(file, time.Now().Add(startGrace)), backupFailing: openAlarm(file+"-backup", time.Now()),
		peers: map[string]*peer{},
	}
}

// memberAt returns the member with this address, or the zero value.
func memberAt(cluster board.ClusterReport, address string) board.NodeReport {
	if i := slices.IndexFunc(cluster.Members, func(m board.NodeReport) bool { return m.Address == address }); i >= 0 {
		return cluster.Members[i]
	}
	return board.NodeReport{}
}

// watchSelf announces that this node is not ready, or ready again.
func (w *watcher) watchSelf(ctx context.Context, cluster board.ClusterReport) {
	switch {
	case memberAt(cluster, cluster.Node).Ready:
		if w.notReady.sent {
			w.send(ctx, w.site().ready(w.deps.Node))
			w.notReady.setSent(false)
		}
	case w.notReady.sent || time.Now().Before(w.notReady.dueAt):
		return
	default:
		readiness := w.deps.Status(ctx).Readiness
		if readiness.Ready || slices.Contains(readiness.Reasons, "draining") {
			break
		}
		// If the network is down too, the alarm is sent again after the next grace period.
		w.notReady.setSent(w.send(ctx, w.site().notReady(w.deps.Node, readiness.Reasons)))
	}
	w.notReady.dueAt = time.Now().Add(notReadyGrace)
}

// watchBackup announces that this node's continuous backup fails, or is current again.
func (w *watcher) watchBackup(ctx context.Context) {
	backup, alarm := w.deps.Backup(), &w.backupFailing
	switch {
	case backup == nil:
	case backup.Failing && !alarm.sent && !time.Now().Before(alarm.dueAt):
		alarm.setSent(w.send(ctx, w.site().backupFailing(w.deps.Node, cmp.Or(backup.Error, reasonSlow))))
		alarm.dueAt = time.Now().Add(notReadyGrace) // for an alarm that did not arrive
	case !backup.Failing && alarm.sent && backup.Copied: // a node that has just restarted does not know yet
		w.send(ctx, w.site().backupRecovered(w.deps.Node))
		alarm.setSent(false)
	}
}

// watchPeers announces the other nodes that went missing, and their return.
func (w *watcher) watchPeers(ctx context.Context, cluster board.ClusterReport) error {
	if memberAt(cluster, cluster.Node).Edge { // without its owner, an edge can claim nothing, and is not ready itself
		return nil
	}
	for _, m := range cluster.Members {
		if p := w.peers[m.Address]; m.Address != cluster.Node && (p == nil || !p.missing) {
			w.peers[m.Address] = &peer{incarnation: m.Incarnation, seenAt: time.Now()}
		}
	}
	for address, p := range w.peers {
		m := memberAt(cluster, address)
		switch {
		case p.missing && m.Ready:
			if err := w.sendOnce(ctx, returnOf(p.incarnation), w.site().ready(address)); err != nil {
				return err
			}
			delete(w.peers, address)
		case time.Since(p.seenAt) > missingKept:
			delete(w.peers, address)
		case !p.missing && m.Address == "" && time.Since(p.seenAt) >= notReadyGrace:
			lost := w.site().notReady(address, []string{reasonMissing})
			if err := w.sendOnce(ctx, lossOf(p.incarnation), lost); err != nil {
				return err
			}
			p.missing = true
		}
	}
	return nil
}

func lossOf(incarnation string) string   { return "lost/" + incarnation }
func returnOf(incarnation string) string { return "back/" + incarnation }

// signOff claims the "lost" and "back" events of this node before it shuts down, so that no other node sends them.
func signOff(ctx context.Context, deps *Deps, r *Receiver) {
	cluster := deps.Cluster(ctx)
	if !r.wants(kindNodes) || len(cluster.Members) < 2 {
		return
	}
	incarnation := memberAt(cluster, cluster.Node).Incarnation
	for _, event := range []string{lossOf(incarnation), returnOf(incarnation)} {
		deps.Claim(ctx, r.id+"/"+event, incarnation) // if this fails, the receiver gets a needless alarm
	}
}
