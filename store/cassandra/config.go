package cassandra

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"slices"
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
	connectionsPerHost = 2 // for each Cassandra node
	connectTries       = 2 // for one connection, connectPause apart
	connectPause       = 200 * time.Millisecond
	schemaTimeout      = 30 * time.Second // minimum timeout of a schema change
)

// TimeoutDefault exceeds Cassandra's own default timeouts: 5 s for a read, and 3.8 s for a conditional write (1.8 s for
// contention, then 2 s to write). With a shorter timeout, placed repeats requests that Cassandra still works on, and a
// busy cluster gets busier. Raise it with the server's read_request_timeout.
const TimeoutDefault = 6 * time.Second

// Config says where a board is kept and how. Get one from DefaultConfig.
type Config struct {
	Hosts    []string // contact points, as "host" or "host:port" (9042); the others are found through them
	Keyspace string   // holds one board; lower-case letters, digits and _, at most 48

	// DataCentre is the local data centre: only its hosts are used. It may be empty when the cluster has only one.
	DataCentre string
	// Replication is the replication factor, used only by CreateSchema: a number for the local data centre ("3"), or one
	// for each ("east:3,west:2"). Empty means 3 in the local one, or the number of its nodes if there are fewer.
	Replication string

	Consistency       string        // of plain statements and of the last step of conditional ones: LOCAL_QUORUM, QUORUM, EACH_QUORUM, ALL
	SerialConsistency string        // of conditional statements and of reads of the tables that they write: LOCAL_SERIAL, SERIAL
	Timeout           time.Duration // of one request; see TimeoutDefault
	Slots             int           // conditional writes in flight, 1 to 256

	Username string // empty: no authentication
	Password string

	TLS           bool   // connect with TLS
	TLSCAFile     string // PEM: trusted authorities; empty: those of the system
	TLSCertFile   string // PEM, with TLSKeyFile: our own certificate, when the server asks for one; read at every handshake
	TLSKeyFile    string
	TLSServerName string // the name expected in server certificates; empty: the host's name or address

	ReadPEM func(path string) ([]byte, error) // reads the TLS files

	Log     *slog.Logger          // nil: no logging
	Metrics prometheus.Registerer // for one Store; nil: metrics are not exported

	requestTimeoutMin time.Duration // of requests other than connecting, if longer than Timeout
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

	// Below a quorum an acknowledged commit could be lost with one host (I2).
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

func (c *Config) problem() string {
	if slices.Contains(c.Hosts, "") {
		return "a host name is empty"
	}
	switch {
	case len(c.Hosts) == 0:
		return "no hosts given"
	case slices.ContainsFunc(c.Hosts, amazonKeyspaces.MatchString):
		return "Amazon Keyspaces cannot hold a board, because it has no serial reads: use Apache Cassandra"
	case !keyspaceName.MatchString(c.Keyspace):
		return fmt.Sprintf("keyspace %q: use a lower-case letter, then letters, digits and _, at most 48 in all", c.Keyspace)
	case c.Slots < 1 || c.Slots > slotsMax:
		return fmt.Sprintf("%d slots: use 1 to %d", c.Slots, slotsMax)
	case c.Timeout < timeoutMin || c.Timeout > timeoutMax:
		return fmt.Sprintf("timeout %v: use %v to %v", c.Timeout, timeoutMin, timeoutMax)
	case c.Username == "" && c.Password != "":
		return "a password without a user name"
	case (c.TLSCertFile == "") != (c.TLSKeyFile == ""):
		return "a TLS certificate and its key must be given together"
	case !c.TLS && c.TLSCAFile+c.TLSCertFile+c.TLSServerName != "":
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

// consistency returns the level of plain statements, and of the last step of conditional ones.
// With SERIAL, Store.quorum asks a majority of all data centres. That majority need not overlap a local one, so
// LOCAL_QUORUM is raised to QUORUM.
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
