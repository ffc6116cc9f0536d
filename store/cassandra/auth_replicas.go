package cassandra

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/internal/worker"
)

const (
	// authKeyspace holds Cassandra's users and their permissions. It has one replica by default. Cassandra reads it
	// with a quorum for logins and requests, so two replicas do not survive a failure either.
	authKeyspace = "system_auth"
	// authReplicationRead needs no grant in Apache Cassandra. A hosted service may refuse it, or hide the row.
	authReplicationRead = "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = '" + authKeyspace + "'"
	// authCheckEvery is how often a node checks the replication of authKeyspace.
	authCheckEvery = 10 * time.Second
)

// loginWatcher records that Cassandra has asked for a login. Config.Username does not show that, because Cassandra
// never asks for the user if its authentication is off.
type loginWatcher struct {
	gocql.Authenticator

	asked *atomic.Bool
}

// Challenge implements gocql.Authenticator.
func (w loginWatcher) Challenge(challenge []byte) ([]byte, gocql.Authenticator, error) {
	w.asked.Store(true)
	return w.Authenticator.Challenge(challenge)
}

// AuthReplicaCheck returns a worker that fails while system_auth has too few replicas, or cannot be checked.
func (s *Store) AuthReplicaCheck() worker.Worker {
	return worker.Worker{
		Name: "auth-replicas", Outage: "one failed Cassandra node may stop all placements",
		Every: authCheckEvery, Round: keepVerdictInOutage(s.checkAuthReplicas),
	}
}

// checkAuthReplicas returns an error if system_auth has too few replicas. It skips the check if Cassandra asks for no
// login, or has too few hosts to survive a failure anyway.
func (s *Store) checkAuthReplicas(ctx context.Context) error {
	dc := localDataCentre{name: s.dataCentre, nodes: len(s.session.hosts.all())}
	if !s.session.askedForLogin.Load() || dc.nodes < replicationDefault {
		return nil
	}
	var replication map[string]string
	err := s.request(ctx, requestKind{op: opMeta}, "read system_schema.keyspaces", func() error {
		return s.query(ctx, authReplicationRead).Consistency(gocql.One).Scan(&replication)
	})
	if err != nil {
		return fmt.Errorf("placed may not look at the keyspace %s, so check yourself that it has %d replicas: %w",
			authKeyspace, replicationDefault, oneLineError{err})
	}
	copies, err := localReplicas(replication, dc)
	if err != nil {
		return fmt.Errorf("the keyspace %s %w", authKeyspace, err)
	}
	if copies < replicationDefault {
		return fmt.Errorf("the keyspace %s holds Cassandra's passwords, and its replication factor is only %d. "+
			"Raise that to %d, and repair the keyspace, as docs/cluster.md shows",
			authKeyspace, copies, replicationDefault)
	}
	return nil
}
