package join

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/remote"
)

// An edge is a cluster node that owns nothing and uses the store of its owner. This file finds the owner and keeps the connection to it.

const (
	// ownerPollEvery is how often an edge asks for the ownerInfo.
	ownerPollEvery = 500 * time.Millisecond
	// ownerLogEvery is how often a starting edge logs that the owner does not answer.
	ownerLogEvery = 30 * time.Second
	// rejectionsMax is how many handshakes or joins may fail in a row before a starting edge gives up.
	rejectionsMax = 6
)

// ErrOwnerUnreachable says that the owner does not answer. If that interrupts the start of an edge, the edge starts again.
var ErrOwnerUnreachable = errors.New("the owner does not answer")

// EdgeStore is the store of an edge. It sends every call to the owner's embedded store.
type EdgeStore struct {
	*history.Witness
	SessionKey []byte // the owner's

	client *cluster.Client
	info   ownerInfo // as of the edge's start
}

// Close implements store.Store.
func (o *EdgeStore) Close() error { return errors.Join(o.client.Close(), o.Store.Close()) }

// call implements remote.Call.
func (o *EdgeStore) call(ctx context.Context, request []byte) ([]byte, error) {
	reply, err := o.client.Call(ctx, callStore, request)
	switch {
	case errors.Is(err, cluster.ErrNoConnection):
		return nil, fmt.Errorf("%w: %w", ErrOwnerUnreachable, store.ErrClosed)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrOwnerUnreachable, err)
	}
	return reply, nil
}

// OpenEdgeStore connects to the owner, and fails if its protocol or session key differs from this edge's.
func OpenEdgeStore(ctx context.Context, c Config, log *slog.Logger) (*EdgeStore, error) {
	tls, _, err := c.loadTLS(log)
	if err != nil {
		return nil, err
	}
	o := &EdgeStore{SessionKey: c.SessionKey}
	if o.client, err = cluster.NewClient(c.EdgeOf, tls); err != nil {
		return nil, err
	}
	o.info, err = awaitOwner(ctx, o.client, log.With("owner", c.EdgeOf))
	switch {
	case err != nil:
	case o.info.Protocol != edgeProtocol():
		err = fmt.Errorf("the owner runs placed %s (protocol %s), and this edge %s (protocol %s): install the same version on both",
			o.info.Version, o.info.Protocol, c.Version, edgeProtocol())
	case c.Secret != nil:
		err = o.fetchSessionKey(ctx)
	case o.info.SessionKey != fingerprint(c.SessionKey):
		err = fmt.Errorf("that board has another session key: if the address is right, copy the file %s from the owner's data directory to %s, "+
			"or give both the same PLACED_SESSION_KEY", datadir.SessionKeyFile, c.DataDir)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("--edge-of %s: %w", c.EdgeOf, err), o.client.Close())
	}
	st := remote.New(o.info.boardID(), o.call)
	o.Witness = history.NewWitness(st)
	st.CheckRestart = o.Check
	return o, nil
}

// fetchSessionKey sets SessionKey. If the owner's key has changed since o.info, FollowOwner restarts the edge.
func (o *EdgeStore) fetchSessionKey(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()
	if o.SessionKey, err = o.client.Call(ctx, callSessionKey, nil); err != nil {
		return fmt.Errorf("%w: %w", ErrOwnerUnreachable, err)
	}
	return nil
}

// awaitOwner waits until the owner answers, so nodes can start in any order. It fails if the address does not belong to an owner.
func awaitOwner(ctx context.Context, client *cluster.Client, log *slog.Logger) (ownerInfo, error) {
	var loggedAt time.Time
	for rejections := 0; ; {
		info, err := fetchOwnerInfo(ctx, client)
		switch {
		case err == nil:
			return info, nil
		case errors.Is(err, cluster.ErrNoHandler):
			return info, errors.New("that node takes no edges: it is an edge itself, or uses Cassandra. Name the node with the embedded store")
		case errors.Is(err, cluster.ErrOtherSecret):
			return info, fmt.Errorf("%w. %s", cluster.ErrOtherSecret, OtherSecretAdvice)
		case !errors.Is(err, cluster.ErrHandshake):
			rejections = 0
		default:
			if rejections++; rejections == rejectionsMax {
				return info, fmt.Errorf("check that this is the owner's --remote-listen, and that both have the same join secret, or certificates of the same --cluster-ca (%w)", err)
			}
		}
		if rejections == 0 && time.Since(loggedAt) >= ownerLogEvery {
			loggedAt = time.Now()
			log.Warn("waiting for the owner, which must run with --cluster-host or --gossip-listen", "error", err)
		}
		if !AwaitNextPoll(ctx) {
			return info, ErrOwnerUnreachable
		}
	}
}

// AwaitNextPoll waits for ownerPollEvery. It returns false if ctx ends first.
func AwaitNextPoll(ctx context.Context) bool { return worker.Sleep(ctx, ownerPollEvery) }

// startEdge starts the cluster of an edge and joins the owner. By default it listens on free ports of the interface that reaches the owner.
func (o *EdgeStore) startEdge(ctx context.Context, n *Node, config cluster.Config) (err error) {
	config.EdgeOf = o.info.Address
	freePort := net.JoinHostPort(o.client.LocalHost(), "0")
	if config.GossipListen == "" {
		config.GossipListen = freePort
	}
	if config.RemoteListen == DefaultRemoteListen {
		config.RemoteListen = freePort
	}
	if n.Cluster, err = cluster.Start(ctx, config); err != nil {
		return err
	}
	for range rejectionsMax {
		if err = n.Join(o.info.Gossip); err == nil {
			return nil
		}
		AwaitNextPoll(ctx)
	}
	n.Leave()
	if errors.Is(err, cluster.ErrOlderRelease) {
		return err
	}
	if info, err := fetchOwnerInfo(ctx, o.client); err != nil || info.Incarnation != o.info.Incarnation {
		return ErrOwnerUnreachable
	}
	return fmt.Errorf("cannot gossip with the owner at %s: check that both have the same --gossip-keys, and that the port is open (%w)", o.info.Gossip, err)
}

// FollowOwner returns the work of polling the owner. It joins again when either has lost the other, and restarts the edge when the
// board was replaced or set back. While the owner is away, the edge keeps its sessions.
func (o *EdgeStore) FollowOwner(n *Node, metrics prometheus.Registerer, restart func()) worker.Worker {
	connected := prometheus.NewGauge(prometheus.GaugeOpts{Name: "placed_edge_connected", Help: "1 while this edge reaches its owner, else 0."})
	connected.Set(1)
	metrics.MustRegister(connected)
	poll := func(ctx context.Context) error {
		info, err := fetchOwnerInfo(ctx, o.client)
		if err == nil && info.ownerIdentity != o.info.ownerIdentity || errors.Is(err, cluster.ErrOtherSecret) {
			n.log.Warn("the owner has another board, version, session key or join secret now: this edge restarts", "owner", o.info.Address)
			restart()
			<-ctx.Done()
			return nil
		}
		answers := err == nil
		if answers { // first, because placements need it, and the check below may take a while
			err = n.stayJoined(&info)
		}
		if answers && o.wasSetBack(ctx) {
			n.log.Warn("the owner's data was set back: this edge restarts", "owner", o.info.Address)
			restart()
			<-ctx.Done()
			return nil
		}
		if err != nil {
			connected.Set(0)
			return fmt.Errorf("%s: %w", o.info.Address, err)
		}
		connected.Set(1)
		return nil
	}
	return worker.Worker{
		Name: "owner", Outage: "cannot reach the owner, so people can watch but not place",
		Delay: ownerPollEvery, Every: ownerPollEvery, Round: poll, AlwaysWarns: true,
	}
}

// wasSetBack reports whether the owner has restarted without something that this edge has seen.
// Placements and settings reach an edge as messages, so it shows the Witness their newest entries.
// Other errors do not matter, because the next poll tries again.
func (o *EdgeStore) wasSetBack(ctx context.Context) bool {
	err := o.SeeNewest(ctx, store.Events())
	if err == nil {
		err = o.SeeNewest(ctx, store.Settings())
	}
	return errors.Is(err, history.ErrOtherHistory)
}

// stayJoined joins the owner again, unless both have each other in their views. It fails if messages cannot get through.
func (n *Node) stayJoined(info *ownerInfo) error {
	owner := n.View().Member(info.Address)
	if owner != nil && owner.Incarnation == info.Incarnation && slices.Contains(info.Members, n.Address()) {
		if !n.Reaches(info.Address) {
			return fmt.Errorf("messages do not get through: check that the owner can connect to %s", n.Address())
		}
		return nil
	}
	err := n.Join(info.Gossip)
	if err == nil && owner != nil { // the owner has forgotten this edge's sessions, even if our view is unchanged
		n.system.Load().Member.Rejoined()
	}
	return err
}
