package cassandra

import (
	"fmt"
	"log/slog"

	"github.com/gocql/gocql"
)

// driverConfig builds the driver's settings. It sets no retry policy and no speculative execution. With either, the
// driver could send a conditional write twice, and report only the second result.
func (c *Config) driverConfig(keyspace string) *gocql.ClusterConfig {
	cluster := gocql.NewCluster(c.contactPoints()...)
	cluster.ProtoVersion = protoVersion
	cluster.Keyspace = keyspace
	cluster.Consistency = c.consistency()
	cluster.SerialConsistency = serialConsistencies[c.SerialConsistency]
	cluster.Timeout = max(c.Timeout, c.requestTimeoutMin)
	cluster.ConnectTimeout = c.Timeout
	cluster.WriteTimeout = c.Timeout
	cluster.NumConns = connectionsPerHost
	cluster.DefaultTimestamp = false // Cassandra chooses the timestamps, and not this machine's clock
	// A host that is cut off reports the healthy hosts as down, and the driver would close its connections to them.
	cluster.Events.DisableNodeStatusEvents = true
	cluster.ConvictionPolicy = neverDown{}
	cluster.ReconnectInterval = 0 // only hosts that are marked as down would need it
	cluster.ReconnectionPolicy = &gocql.ConstantReconnectionPolicy{MaxRetries: connectTries, Interval: connectPause}
	cluster.MaxWaitSchemaAgreement = 0 // schemaAgreement waits instead
	cluster.Logger = driverLog{c.Log}
	cluster.Authenticator = c.authenticator()
	return cluster
}

// driverLog logs the driver's messages at debug level. They concern connections, and serious problems also appear as
// errors and in Health.
type driverLog struct{ to *slog.Logger }

func (l driverLog) Print(v ...any)                 { l.log(fmt.Sprint(v...)) }
func (l driverLog) Printf(format string, v ...any) { l.log(fmt.Sprintf(format, v...)) }
func (l driverLog) Println(v ...any)               { l.log(fmt.Sprintln(v...)) }

func (l driverLog) log(text string) {
	if l.to != nil {
		l.to.Debug("cassandra driver", "says", oneLine(text))
	}
}

// neverDown is a gocql.ConvictionPolicy that keeps the driver from marking any host as down.
//
// The driver dials hosts that are marked as down one after the other, and perhaps at outdated addresses. A host that
// counts as up keeps its pool of connections instead. While that pool is empty, requests skip the host. Each probe or
// request that finds the pool empty makes the driver refill it in the background.
type neverDown struct{}

func (neverDown) AddFailure(error, *gocql.HostInfo) bool { return false }

func (neverDown) Reset(*gocql.HostInfo) {}
