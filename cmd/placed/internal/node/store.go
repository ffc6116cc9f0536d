package node

import (
	"context"
	"errors"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/migrate"
)

// openTimeout bounds how long the store may take to open. Then the start fails. Edges wait without a limit.
const openTimeout = 60 * time.Second

// openStore opens the store, and checks that this release can read it.
func (n *Node) openStore(ctx context.Context) (err error) {
	if n.config.isEdge() {
		n.store, err = n.connectToOwner(ctx)
	} else {
		n.store, err = n.openOwnStore(ctx)
	}
	if err != nil {
		return err
	}
	n.closers = append(n.closers, n.store.Close)
	if err := n.watchRestoredKeyspace(ctx); err != nil {
		return err
	}
	n.wrappedStore = wrap(n.store, n.deps.WrapStore)
	_, err = migrate.Read(ctx, n.store)
	return err
}

// wrap applies a wrapper, which may be nil.
func wrap(st store.Store, wrapper func(store.Store) store.Store) store.Store {
	if wrapper == nil {
		return st
	}
	return wrapper(st)
}

// connectToOwner opens the store of an edge. An edge with a join secret also gets the session key from its owner.
func (n *Node) connectToOwner(ctx context.Context) (store.Store, error) {
	st, err := join.OpenEdgeStore(ctx, n.joinConfig(), n.log)
	if err != nil {
		return nil, err
	}
	n.serverConfig.SessionKey = st.SessionKey
	return st, nil
}

// openOwnStore opens the store that the config chooses.
func (n *Node) openOwnStore(ctx context.Context) (store.Store, error) {
	shared := n.config.Cluster.Role == actors.RoleOwnerWithEdges // its edges also write invites to this store
	switch n.config.Store {
	case storeMem:
		if shared {
			return mem.NewShared(mem.NewData()), nil
		}
		return mem.New(), nil
	case storeCassandra:
		ctx, cancel := context.WithTimeout(ctx, openTimeout)
		defer cancel()
		return n.config.Cassandra.Open(ctx, n.log, n.metrics)
	default:
		// checkNewBoard would be too late here: a restore would find an empty store, and ask before it replaces that.
		if !(backup.DataDir{Dir: n.config.DataDir}).HasStore() {
			if err := n.checkBackupsAreEmpty(ctx); err != nil {
				return nil, err
			}
		}
		st, err := datadir.Open(n.config.DataDir, n.config.Memory, n.config.SpareFiles, n.log)
		if err != nil {
			return nil, err
		}
		if err := datadir.CheckServable(n.config.DataDir); err != nil {
			return nil, errors.Join(terminal.UsageError(err), st.Close()) // systemd does not retry wrong usage
		}
		st.Shared = shared
		return st, nil
	}
}

// explainDamage adds the way to restore if a start has failed because the embedded store is damaged.
// The result counts as wrong usage, so that systemd does not repeat the start and its message every second.
func (n *Node) explainDamage(err error) error {
	if n.config.Store != storePebble || n.config.isEdge() || !errors.Is(err, store.ErrCorrupt) {
		return err
	}
	if _, hasOpened := n.store.(*datadir.Store); hasOpened { // otherwise datadir.Open has explained the damage
		err = datadir.ExplainDamage(n.config.DataDir, err)
	}
	return terminal.UsageError(err)
}

// damageWarnings warns if the embedded store has found a damaged file since the start.
func (n *Node) damageWarnings() []string {
	st, isEmbedded := n.store.(*datadir.Store)
	if !isEmbedded || st.Damage() == nil {
		return nil
	}
	return []string{datadir.ExplainDamage(n.config.DataDir, st.Damage()).Error()}
}
