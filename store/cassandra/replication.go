package cassandra

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/placed-board/placed/internal/worker"
)

const (
	// replicationDefault is the replication factor if the data centre has enough nodes. With it, the board survives the
	// loss of any one disk.
	replicationDefault = 3
	// replicationMax is the most copies that Config.Replication may ask for in one data centre.
	replicationMax = 9
)

const replicationRead = "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?"

// unnamedDataCentre is the key that parseReplication gives to a number without a name. It means the local data centre.
const unnamedDataCentre = ""

// parseReplication parses "3" or "east:3,west:2". It returns the number of copies by data centre, or nil for "".
func parseReplication(text string) (map[string]int, error) {
	if text == "" {
		return nil, nil
	}
	copies := map[string]int{}
	for part := range strings.SplitSeq(text, ",") {
		name, n, valid := parseReplicationPart(strings.TrimSpace(part))
		_, duplicate := copies[name]
		if !valid || duplicate {
			return nil, fmt.Errorf("replication %q: use a number of copies, 1 to %d, "+
				"or one for each data centre, as east:3,west:2", text, replicationMax)
		}
		copies[name] = n
	}
	if _, unnamed := copies[unnamedDataCentre]; unnamed && len(copies) > 1 {
		return nil, fmt.Errorf("replication %q: name the data centre of each number", text)
	}
	return copies, nil
}

// parseReplicationPart parses "3" or "east:3".
func parseReplicationPart(part string) (dataCentre string, copies int, valid bool) {
	dataCentre, number, hasColon := strings.Cut(part, ":")
	if !hasColon {
		dataCentre, number = unnamedDataCentre, part
	} else if dataCentre == "" {
		return "", 0, false
	}
	copies, err := strconv.Atoi(number)
	return dataCentre, copies, err == nil && copies >= 1 && copies <= replicationMax
}

// replicationClause returns the replication map for CREATE KEYSPACE. It always uses NetworkTopologyStrategy, so that
// data centres can be added later.
func replicationClause(text string, dc localDataCentre) (string, error) {
	copies, err := parseReplication(text)
	if err != nil {
		return "", fmt.Errorf("cassandra: %w", err)
	}
	if copies == nil {
		copies = map[string]int{unnamedDataCentre: min(replicationDefault, dc.nodes)}
	}
	if n, unnamed := copies[unnamedDataCentre]; unnamed {
		copies = map[string]int{dc.name: n}
	}
	var clause strings.Builder
	clause.WriteString("{'class': 'NetworkTopologyStrategy'")
	for _, name := range slices.Sorted(maps.Keys(copies)) {
		if !slices.Contains(dc.allNames, name) {
			return "", fmt.Errorf("cassandra: replication: no host in data centre %s (the cluster has %s)",
				name, strings.Join(dc.allNames, ", "))
		}
		escapedName := strings.ReplaceAll(name, "'", "''")
		fmt.Fprintf(&clause, ", '%s': %d", escapedName, copies[name])
	}
	return clause.String() + "}", nil
}

// checkReplication refuses a keyspace in which requests could never succeed, or would not be ordered. It warns if the
// keyspace has too few replicas.
func checkReplication(ctx context.Context, session *driverSession, cfg *Config, dc localDataCentre) error {
	var replication map[string]string
	err := session.querySystemTable(ctx, replicationRead, cfg.Keyspace).Scan(&replication)
	if err != nil {
		return fmt.Errorf("cassandra: read the replication of keyspace %s: %w",
			cfg.Keyspace, session.withHostInOneLine(err))
	}
	copies, err := localReplicas(replication, dc)
	if err != nil {
		return fmt.Errorf("cassandra: keyspace %s %w", cfg.Keyspace, err)
	}
	if cfg.Log == nil {
		return nil
	}
	if copies > dc.nodes {
		cfg.Log.Warn("the keyspace is configured with more copies than there are nodes",
			"keyspace", cfg.Keyspace, "copies", copies, "nodes", dc.nodes)
	}
	if copies < replicationDefault {
		cfg.Log.Warn("the board has too few replicas: "+
			"one failed node can stop placements, one failed disk can lose them",
			"keyspace", cfg.Keyspace, "copies", copies, "want", replicationDefault)
	}
	return nil
}

// localReplicas returns how many copies a keyspace with that replication keeps in the local data centre.
// The text of an error continues a sentence that begins with the keyspace's name.
func localReplicas(replication map[string]string, dc localDataCentre) (int, error) {
	class := replication["class"]
	class = class[strings.LastIndexByte(class, '.')+1:] // without the Java package
	var number string
	switch class {
	case "NetworkTopologyStrategy":
		number = replication[dc.name]
	case "SimpleStrategy":
		if len(dc.allNames) > 1 {
			return 0, fmt.Errorf("has the SimpleStrategy over the data centres %s, "+
				"which orders nothing within one of them: use NetworkTopologyStrategy", strings.Join(dc.allNames, ", "))
		}
		number = replication["replication_factor"]
	default:
		return 0, fmt.Errorf("has the replication class %q: use NetworkTopologyStrategy", class)
	}
	number, _, _ = strings.Cut(number, "/") // "3/1" means 3 replicas, of which 1 is transient
	copies, err := strconv.Atoi(number)
	if number == "" || (err == nil && copies == 0) {
		return 0, fmt.Errorf("keeps no copy in data centre %s: "+
			"check --cassandra-data-centre, or change its replication", dc.name)
	}
	if err != nil {
		return 0, fmt.Errorf("has the replication %q in data centre %s: %w", number, dc.name, err)
	}
	if quorum := copies/2 + 1; quorum > dc.nodes {
		return 0, fmt.Errorf("keeps %d copies in data centre %s, which has %d nodes: "+
			"%d of them must answer, so nothing could be written", copies, dc.name, dc.nodes, quorum)
	}
	return copies, nil
}

// ReplicaCheck returns a worker that fails while the keyspace has fewer replicas than a new keyspace would get.
// Raising the number is left to the operator, because new replicas are empty until a repair.
func (s *Store) ReplicaCheck() worker.Worker {
	return worker.Worker{
		Name: "replicas", Outage: "one failed disk can lose the board",
		Every: settingsCheckEvery, Round: keepVerdictInOutage(s.checkReplicas),
	}
}

// Replicas returns the keyspace's replication factor in the local data centre. It is 0 until ReplicaCheck has read it.
func (s *Store) Replicas() int { return int(s.replicas.Load()) }

func (s *Store) checkReplicas(ctx context.Context) error {
	dc := localDataCentre{name: s.dataCentre, nodes: len(s.session.hosts.all())}
	var replication map[string]string
	if err := s.session.querySystemTable(ctx, replicationRead, s.keyspace).Scan(&replication); err != nil {
		return fmt.Errorf("read the replication of keyspace %s: %w", s.keyspace, oneLineError{err})
	}
	copies, err := localReplicas(replication, dc)
	if err != nil {
		return fmt.Errorf("the keyspace %s %w", s.keyspace, err)
	}
	s.replicas.Store(int32(copies))
	if copies < min(replicationDefault, dc.nodes) {
		return fmt.Errorf("the ring has %d nodes, but the keyspace %s has too few replicas: %d. "+
			`Stop placed before you add replicas, and follow "Raise the replication factor" `+
			"in docs/cassandra-maintenance.md", dc.nodes, s.keyspace, copies)
	}
	return nil
}
