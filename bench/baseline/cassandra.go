package baseline

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/bench/measure"
)

// Settings of the Cassandra baseline.
const (
	cassandraConnectTimeout = 12 * time.Second
	// cassandraTimeout limits one statement. The server ends a slow insert much earlier, but not a slow change of the schema.
	cassandraTimeout = 2 * time.Minute

	cassandraPayloadBytes = 24
	replicasMax           = 3
	cassandraKeyspace     = "placed_bench_baseline"
)

// CassandraConfig describes a sweep of plain conditional inserts.
type CassandraConfig struct {
	Hosts         []string      // host or host:port
	Concurrencies []int         // statements in flight, one sweep step each
	Warmup        time.Duration // of each step, not measured
	Duration      time.Duration // of each step, measured
	Seed          uint64
}

// CassandraStep is the result at one concurrency.
type CassandraStep struct {
	Concurrency int
	PerSecond   float64 // applied inserts
	Latency     measure.Summary
	Replication int   // copies of each row
	Unknown     int64 // inserts that timed out; not in PerSecond
}

// Cassandra runs `INSERT ... IF NOT EXISTS` at each concurrency, with one small row per partition. It uses a temporary keyspace with
// the same replication as placed: one replica per node, up to three.
func Cassandra(ctx context.Context, config CassandraConfig) (steps []CassandraStep, err error) {
	session, replication, err := openCassandra(ctx, config.Hosts)
	if err != nil {
		return nil, fmt.Errorf("cassandra baseline: %w", err)
	}
	defer func() { err = errors.Join(err, dropCassandra(ctx, session)) }()
	for i, concurrency := range config.Concurrencies {
		step, err := conditionalInserts(ctx, session, config, uint64(i), concurrency)
		if err != nil {
			return steps, fmt.Errorf("cassandra baseline at concurrency %d: %w", concurrency, err)
		}
		step.Replication = replication
		steps = append(steps, step)
	}
	return steps, nil
}

// BestStep returns the step with the highest rate, or false if no insert was applied.
func BestStep(steps []CassandraStep) (CassandraStep, bool) {
	var best CassandraStep
	for _, step := range steps {
		if step.PerSecond > best.PerSecond {
			best = step
		}
	}
	return best, best.PerSecond > 0
}

func openCassandra(ctx context.Context, hosts []string) (session *gocql.Session, replication int, err error) {
	cluster := gocql.NewCluster(hosts...)
	cluster.ProtoVersion = 4
	cluster.Timeout, cluster.ConnectTimeout = cassandraTimeout, cassandraConnectTimeout
	cluster.Consistency, cluster.SerialConsistency = gocql.LocalQuorum, gocql.LocalSerial
	session, err = cluster.CreateSession()
	if err != nil {
		return nil, 0, fmt.Errorf("connect to %v: %w", hosts, err)
	}
	peers := session.Query("SELECT peer FROM system.peers").WithContext(ctx).Consistency(gocql.One).Iter()
	replication = min(replicasMax, 1+peers.NumRows())
	if err := peers.Close(); err != nil {
		session.Close()
		return nil, 0, fmt.Errorf("count the nodes: %w", err)
	}
	for _, statement := range []string{
		"DROP KEYSPACE IF EXISTS " + cassandraKeyspace,
		fmt.Sprintf("CREATE KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}", cassandraKeyspace, replication),
		"CREATE TABLE " + cassandraKeyspace + ".rows (id bigint PRIMARY KEY, payload blob)",
	} {
		if err := session.Query(statement).WithContext(ctx).Exec(); err != nil {
			session.Close()
			return nil, 0, fmt.Errorf("%s: %w", statement, err)
		}
	}
	return session, replication, nil
}

func conditionalInserts(ctx context.Context, session *gocql.Session, config CassandraConfig, step uint64, concurrency int) (CassandraStep, error) {
	start := time.Now()
	measureFrom, end := start.Add(config.Warmup), start.Add(config.Warmup+config.Duration)
	latency := measure.NewRecorder()
	var unknown atomic.Int64
	errs := make([]error, concurrency)
	var writers sync.WaitGroup
	for writer := range concurrency {
		writers.Go(func() {
			rng := rand.New(rand.NewPCG(config.Seed, step<<32+uint64(writer)))
			payload := make([]byte, cassandraPayloadBytes)
			for sent := time.Now(); sent.Before(end) && ctx.Err() == nil; {
				applied, err := conditionalInsert(ctx, session, rng.Int64(), payload)
				answered := time.Now()
				switch {
				case isTimeout(err):
					unknown.Add(1)
				case err != nil:
					errs[writer] = err
					return
				case applied && !sent.Before(measureFrom) && answered.Before(end):
					latency.Record(writer, answered.Sub(sent))
				}
				sent = answered
			}
		})
	}
	writers.Wait()
	if err := errors.Join(append(errs, ctx.Err())...); err != nil {
		return CassandraStep{}, err
	}
	summary := latency.Summary()
	return CassandraStep{
		Concurrency: concurrency, PerSecond: float64(summary.Count) / config.Duration.Seconds(), Latency: summary, Unknown: unknown.Load(),
	}, nil
}

func conditionalInsert(ctx context.Context, session *gocql.Session, id int64, payload []byte) (applied bool, err error) {
	return session.Query("INSERT INTO "+cassandraKeyspace+".rows (id, payload) VALUES (?, ?) IF NOT EXISTS", id, payload).
		WithContext(ctx).MapScanCAS(map[string]any{})
}

// CassandraPairConfig describes pairs of conditional inserts in sequence, at a rate.
type CassandraPairConfig struct {
	Hosts    []string // host or host:port
	Rate     float64  // pairs started per second, in an open loop
	Warmup   time.Duration
	Duration time.Duration // measured
	Seed     uint64
}

// CassandraPairs runs two consecutive conditional inserts at a fixed rate, and returns their latency from the scheduled time.
// Any failed insert, including a timeout, fails the run.
func CassandraPairs(ctx context.Context, config CassandraPairConfig) (latency measure.Summary, err error) {
	session, _, err := openCassandra(ctx, config.Hosts)
	if err != nil {
		return latency, fmt.Errorf("cassandra pairs: %w", err)
	}
	defer func() { err = errors.Join(err, dropCassandra(ctx, session)) }()
	recorder := measure.NewRecorder()
	total := int((config.Warmup + config.Duration).Seconds() * config.Rate)
	errs := make([]error, total)
	rng := rand.New(rand.NewPCG(config.Seed, 0))
	payload := make([]byte, cassandraPayloadBytes)
	start := time.Now()
	var pairs sync.WaitGroup
	for i := range total {
		due := start.Add(time.Duration(float64(i) / config.Rate * float64(time.Second)))
		if err := measure.PreciseWait(ctx, due); err != nil {
			errs[i] = err
			break
		}
		first, second := rng.Int64(), rng.Int64()
		pairs.Go(func() {
			for _, id := range []int64{first, second} {
				if _, err := conditionalInsert(ctx, session, id, payload); err != nil {
					errs[i] = err
					return
				}
			}
			if due.Sub(start) >= config.Warmup {
				recorder.Record(i, time.Since(due))
			}
		})
	}
	pairs.Wait()
	if err := errors.Join(errs...); err != nil {
		return latency, fmt.Errorf("cassandra pairs: %w", err)
	}
	return recorder.Summary(), nil
}

// dropCassandra drops the baseline's keyspace.
func dropCassandra(ctx context.Context, session *gocql.Session) error {
	err := session.Query("DROP KEYSPACE IF EXISTS " + cassandraKeyspace).WithContext(context.WithoutCancel(ctx)).Exec()
	session.Close()
	if err != nil {
		return fmt.Errorf("drop the baseline's keyspace: %w", err)
	}
	return nil
}

func isTimeout(err error) bool {
	var writeTimeout *gocql.RequestErrWriteTimeout
	return errors.Is(err, gocql.ErrTimeoutNoResponse) || errors.As(err, &writeTimeout)
}
