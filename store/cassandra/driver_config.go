package cassandra

import (
	"fmt"
	"log/slog"

	"github.com/gocql/gocql"
)

// driverConfig makes the driver's settings. There is no retry policy and no speculative execution: the driver would send a
// conditional write twice and report only the second result.
func (c *Config) driverConfig(keyspace string) *gocql.ClusterConfig {
	cl := gocql.NewCluster(c.contactPoints()...)
	cl.ProtoVersion = protoVersion
	cl.Keyspace = keyspace
	cl.Consistency = c.consistency()
	cl.SerialConsistency = serialConsistencies[c.SerialConsistency]
	cl.Timeout = max(c.Timeout, c.requestTimeoutMin)
	cl.ConnectTimeout = c.Timeout
	cl.WriteTimeout = c.Timeout
	cl.NumConns = connectionsPerHost
	cl.DefaultTimestamp = false
	// A host that is cut off reports the healthy hosts as down, and the driver would close its connections to them.
	cl.Events.DisableNodeStatusEvents = true
	cl.ConvictionPolicy = neverDown{}
	cl.ReconnectInterval = 0
	cl.ReconnectionPolicy = &gocql.ConstantReconnectionPolicy{MaxRetries: connectTries, Interval: connectPause}
	cl.MaxWaitSchemaAgreement = 0 // see schemaAgreement
	cl.Logger = driverLog{c.Log}
	cl.Authenticator = c.authenticator()
	return cl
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

// neverDown is a gocql.ConvictionPolicy that keeps every host's pool of connections. The driver skips an empty pool,
// and refills it in the background whenever a probe or a request finds it empty. Hosts marked as down would be
// dialled one after the other, and perhaps at addresses that they have left.
type neverDown struct{}

func (neverDown) AddFailure(error, *gocql.HostInfo) bool { return false }

func (neverDown) Reset(*gocql.HostInfo) {}
