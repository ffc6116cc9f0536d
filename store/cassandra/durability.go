package cassandra

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/internal/worker"
)

// settingsCheckEvery is how often a running node checks Cassandra's settings and the keyspace's replication.
const settingsCheckEvery = 15 * time.Second

const (
	// syncModeRead needs a permission of its own. Each host answers with its own setting.
	syncModeRead      = "SELECT value FROM system_views.settings WHERE name = 'commitlog_sync'"
	durableWritesRead = "SELECT durable_writes FROM system_schema.keyspaces WHERE keyspace_name = ?"
)

// ErrNotDurable means that Cassandra may acknowledge a write that is not on its disk, or does not let us check that.
var ErrNotDurable = errors.New("a crash can lose accepted tiles")

// CheckDurability asks every host of the data centre whether it writes to its disk before it answers. If one does not,
// or will not tell, the error wraps ErrNotDurable and says what to change. It skips the hosts that do not answer, and
// returns another error if none answers.
//
// More replicas are no substitute. A replica that forgets its Paxos vote lets a second commit win the same version.
func (s *Store) CheckDurability(ctx context.Context) error {
	hosts := s.session.hosts.all()
	risks := make([]string, len(hosts))
	errs := make([]error, len(hosts))
	var asking sync.WaitGroup
	for i, host := range hosts {
		asking.Go(func() { risks[i], errs[i] = s.riskOn(onHost(ctx, host)) })
	}
	asking.Wait()

	hostsByRisk := map[string][]*gocql.HostInfo{}
	for i, risk := range risks {
		if risk != "" {
			hostsByRisk[risk] = append(hostsByRisk[risk], hosts[i])
		}
	}
	var sentences []string
	for risk, affected := range hostsByRisk {
		sentences = append(sentences, fmt.Sprintf("On %s, %s", addressesOf(affected), risk))
	}
	slices.Sort(sentences)
	switch {
	case len(sentences) > 0:
		return fmt.Errorf("cassandra: %w. %s", ErrNotDurable, strings.Join(sentences, ". "))
	case slices.Contains(errs, nil):
		return nil
	}
	cause := errors.Join(append(errs, gocql.ErrNoConnections)...)
	return fmt.Errorf("cassandra: no host has said whether it syncs its commit log: %w", oneLineError{cause})
}

// riskOn says why the host of ctx may lose a write, and what to change. It returns "" for a safe host, and an error
// for a host that does not answer.
func (s *Store) riskOn(ctx context.Context) (risk string, _ error) {
	var syncMode string
	var durableWrites bool
	err := s.session.querySystemTable(ctx, syncModeRead).Scan(&syncMode)
	if err == nil {
		err = s.session.querySystemTable(ctx, durableWritesRead, s.keyspace).Scan(&durableWrites)
	}
	switch {
	case IsTemporary(err) || ctx.Err() != nil:
		return "", errors.Join(err, ctx.Err())
	case err != nil:
		return fmt.Sprintf("placed cannot read the setting commitlog_sync (%v). Run in cqlsh: "+
			"GRANT SELECT ON system_views.settings TO %s", oneLineError{err}, s.roleName()), nil
	case syncMode != "batch" && syncMode != "group": // only these two wait for the disk
		return fmt.Sprintf(`commitlog_sync is %s. In cassandra.yaml, set "commitlog_sync: batch" and remove `+
			"commitlog_sync_period. Then restart Cassandra, one host at a time", syncMode), nil
	case !durableWrites:
		return fmt.Sprintf("the keyspace skips the commit log. Run in cqlsh: "+
			"ALTER KEYSPACE %s WITH durable_writes = true", s.keyspace), nil
	}
	return "", nil
}

// roleName returns Cassandra's name for this client, or a placeholder if the client logs in by certificate.
func (s *Store) roleName() string {
	if s.session.cfg.Username == "" {
		return "ROLE"
	}
	return s.session.cfg.Username
}

// DurabilityCheck returns a worker that repeats CheckDurability, because hosts join the ring and restart with other
// settings. The worker fails while there is a risk.
func (s *Store) DurabilityCheck() worker.Worker {
	return worker.Worker{
		Name: "durability", Outage: "Cassandra's settings are unsafe",
		Every: settingsCheckEvery, Round: keepVerdictInOutage(s.CheckDurability),
	}
}

// keepVerdictInOutage returns a worker's round that runs a check. While Cassandra does not answer, the round repeats
// the last result, because the outage has its own warnings.
func keepVerdictInOutage(check func(context.Context) error) func(context.Context) error {
	var verdict error
	return func(ctx context.Context) error {
		if err := check(ctx); !IsTemporary(err) {
			verdict = err
		}
		return verdict
	}
}
