package cassandra

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/gocql/gocql"
	"github.com/prometheus/client_golang/prometheus"
)

// Limits of a Config, and fixed settings of the driver.
const (
	slotsMax   = 256
	timeoutMin = 100 * time.Millisecond
	timeoutMax = time.Minute

	protoVersion       = 4 // the newest that the driver speaks
	connectionsPerHost = 2
	connectTries       = 2 // attempts to open one connection, with connectPause in between
	connectPause       = 200 * time.Millisecond
	schemaTimeout      = 30 * time.Second // minimum timeout of a schema change
)

// TimeoutDefault is the default of Config.Timeout. It exceeds Cassandra's own default timeouts: 5 s for a read, and
// 3.8 s for a conditional write (1.8 s for contention, then 2 s to write). With a shorter timeout, placed repeats
// requests that Cassandra still works on, and a busy cluster gets busier. If you raise Cassandra's
// read_request_timeout, raise Config.Timeout too.
const TimeoutDefault = 6 * time.Second

// Config says where a board is kept and how. Get one from DefaultConfig.
type Config struct {
	Hosts    []string // contact points, as "host" or "host:port" (9042); the others are found through them
	Keyspace string   // holds one board; lower-case letters, digits and _, at most 48

	// DataCentre is the local data centre: only its hosts are used. It may be empty when the cluster has only one.
	DataCentre string
	// Replication is the replication factor, and only CreateSchema uses it. It is a number for the local data centre
	// ("3"), or a number for each data centre ("east:3,west:2"). Empty means 3 in the local data centre, or the number
	// of its hosts if there are fewer.
	Replication string

	// Consistency is LOCAL_QUORUM, QUORUM, EACH_QUORUM or ALL. It applies to plain statements, and to the last step of
	// a conditional write, in which the replicas store what Paxos has decided.
	Consistency string
	// SerialConsistency is LOCAL_SERIAL or SERIAL. It applies to Paxos: to conditional writes and to serial reads.
	SerialConsistency string

	Timeout time.Duration // of one request; see TimeoutDefault
	Slots   int           // the most conditional writes in flight, 1 to 256

	Username string // empty: no authentication
	Password string

	TLS           bool   // connect with TLS
	TLSCAFile     string // PEM: trusted authorities; empty: those of the system
	TLSCertFile   string // PEM: our own certificate, for hosts that ask for one; read at every handshake
	TLSKeyFile    string // PEM: the key of that certificate
	TLSServerName string // the name expected in server certificates; empty: the host's name or address

	ReadPEM func(path string) ([]byte, error) // reads the TLS files

	Log     *slog.Logger          // nil: no logging
	Metrics prometheus.Registerer // for one Store; nil: metrics are not exported

	// requestTimeoutMin raises Timeout for requests, but not for connecting. Changes of the schema set it.
	requestTimeoutMin time.Duration
}

// DefaultConfig returns the settings for a cluster on this machine.
func DefaultConfig() Config {
	return Config{
		Hosts:             []string{"127.0.0.1:9042"},
		Keyspace:          "placed",
		Consistency:       "LOCAL_QUORUM",
		SerialConsistency: "LOCAL_SERIAL",
		Timeout:           TimeoutDefault,
		Slots:             32,
		ReadPEM:           os.ReadFile,
	}
}

var (
	keyspaceName = regexp.MustCompile(`^[a-z][a-z0-9_]{0,47}$`)
	// amazonKeyspaces matches the endpoints of Amazon Keyspaces.
	amazonKeyspaces = regexp.MustCompile(`(^|\.)cassandra(-fips)?\.[a-z0-9-]+\.(vpce\.)?(amazonaws\.com|api\.aws)\b`)

	// consistencies has no level below a quorum. With such a level, losing one host could lose an acknowledged commit.
	consistencies = map[string]gocql.Consistency{
		"LOCAL_QUORUM": gocql.LocalQuorum, "QUORUM": gocql.Quorum, "EACH_QUORUM": gocql.EachQuorum, "ALL": gocql.All,
	}
	serialConsistencies = map[string]gocql.SerialConsistency{"LOCAL_SERIAL": gocql.LocalSerial, "SERIAL": gocql.Serial}
)

// Validate returns one line that names the first invalid setting. It does no I/O.
func (c *Config) Validate() error {
	if problem := c.problem(); problem != "" {
		return errors.New("cassandra: " + problem)
	}
	return nil
}

// problem describes the first invalid setting, or returns "".
func (c *Config) problem() string {
	hasTLSSettings := c.TLSCAFile != "" || c.TLSCertFile != "" || c.TLSServerName != ""
	switch {
	case slices.Contains(c.Hosts, ""):
		return "a host name is empty"
	case strings.ContainsAny(strings.Join(c.Hosts, ""), " ;"): // the driver would skip that host
		return "separate the hosts with commas, and no spaces"
	case len(c.Hosts) == 0:
		return "no hosts given"
	case slices.ContainsFunc(c.Hosts, amazonKeyspaces.MatchString):
		return "Amazon Keyspaces cannot hold a board, because it has no serial reads: use Apache Cassandra"
	case !keyspaceName.MatchString(c.Keyspace):
		return fmt.Sprintf("keyspace %q: use a lower-case letter, then letters, digits and _, at most 48 in all",
			c.Keyspace)
	case c.Slots < 1 || c.Slots > slotsMax:
		return fmt.Sprintf("%d slots: use 1 to %d", c.Slots, slotsMax)
	case c.Timeout < timeoutMin || c.Timeout > timeoutMax:
		return fmt.Sprintf("timeout %v: use %v to %v", c.Timeout, timeoutMin, timeoutMax)
	case c.Username == "" && c.Password != "":
		return "a password without a user name"
	case (c.TLSCertFile == "") != (c.TLSKeyFile == ""):
		return "a TLS certificate and its key must be given together"
	case hasTLSSettings && !c.TLS:
		return "TLS settings are given, but TLS is off"
	}
	if _, err := parseReplication(c.Replication); err != nil {
		return err.Error()
	}
	if _, ok := consistencies[c.Consistency]; !ok {
		return fmt.Sprintf("consistency %q: use LOCAL_QUORUM, QUORUM, EACH_QUORUM or ALL", c.Consistency)
	}
	if _, ok := serialConsistencies[c.SerialConsistency]; !ok {
		return fmt.Sprintf("serial consistency %q: use LOCAL_SERIAL or SERIAL", c.SerialConsistency)
	}
	return ""
}

// consistency returns the level that Config.Consistency names, with one exception: under SERIAL, it raises LOCAL_QUORUM
// to QUORUM. The reason is that under SERIAL, Store.quorumLevel reads from a majority of the replicas in all data
// centres. That majority could miss a write at LOCAL_QUORUM.
func (c *Config) consistency() gocql.Consistency {
	level := consistencies[c.Consistency]
	if level == gocql.LocalQuorum && serialConsistencies[c.SerialConsistency] == gocql.Serial {
		return gocql.Quorum
	}
	return level
}

// contactPoints returns Hosts, each with a port.
func (c *Config) contactPoints() []string {
	contacts := make([]string, len(c.Hosts))
	for i, host := range c.Hosts {
		contacts[i] = gocql.JoinHostPort(host, portDefault)
	}
	return contacts
}
