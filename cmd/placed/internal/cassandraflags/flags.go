// Package cassandraflags has the --cassandra-* flags, which placed serve, backup, restore and import share.
package cassandraflags

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/store/cassandra"
)

// PasswordVariable is the variable with the password of --cassandra-user: other processes can read flags.
const PasswordVariable = "PLACED_CASSANDRA_PASSWORD"

// Flags say where Cassandra is and how a board is kept there.
type Flags struct {
	CassandraHosts      []string `default:"127.0.0.1:9042" help:"Addresses of some Cassandra hosts. The node finds the rest of the data centre through them."`
	CassandraKeyspace   string   `default:"placed" help:"Keyspace of the board."`
	CreateSchema        bool     `help:"Create the keyspace, the tables and their columns where they are missing."`
	CassandraDataCentre string   `placeholder:"NAME" help:"Use only hosts in this data centre (default: the only data centre)."`

	CassandraReplication       string        `placeholder:"REPLICAS" help:"Replication factor for --create-schema: a number for the local data centre, or a list such as east:3,west:2 (default: 3, or the number of Cassandra nodes if fewer)."`
	CassandraConsistency       string        `default:"LOCAL_QUORUM" enum:"LOCAL_QUORUM,QUORUM,EACH_QUORUM,ALL" help:"Consistency level: ${enum}."`
	CassandraSerialConsistency string        `default:"LOCAL_SERIAL" enum:"LOCAL_SERIAL,SERIAL" help:"Consistency level of conditional writes: ${enum}."`
	CassandraTimeout           time.Duration `default:"6s" help:"Request timeout, 100ms to 1m; keep it above Cassandra's own timeouts."`
	CassandraSlots             int           `default:"32" help:"Most writes that one node sends to Cassandra at once, 1 to 256. Each further node adds a quarter, and all nodes share the total: with 32, three nodes share 48. Raise it for a large Cassandra."`

	CassandraUser         string `placeholder:"NAME" help:"User name, if Cassandra asks for one. The password comes from PLACED_CASSANDRA_PASSWORD or --cassandra-password-file."`
	CassandraPasswordFile string `type:"path" help:"File with the password of --cassandra-user."`
	CassandraTLS          bool   `name:"cassandra-tls" help:"Connect to Cassandra over TLS. Trusts the system's CAs unless --cassandra-ca is set."`
	CassandraCA           string `name:"cassandra-ca" type:"path" help:"Authority that signs the hosts' certificates, PEM; turns TLS on."`
	CassandraCert         string `type:"path" help:"Certificate of this node, PEM, if Cassandra asks for one; read at every handshake."`
	CassandraKey          string `type:"path" help:"Private key for --cassandra-cert, PEM."`
	CassandraServerName   string `placeholder:"NAME" help:"Name to expect in the hosts' certificates (default: the host's name or address)."`
}

// KeyspaceFlags returns the flags that name the keyspace, for a message that suggests a command.
func (f *Flags) KeyspaceFlags() string {
	hosts := strings.Join(f.CassandraHosts, ",")
	return "--store cassandra --cassandra-hosts " + hosts + " --cassandra-keyspace " + f.CassandraKeyspace
}

// CheckCassandra validates the flags before anything is written.
func (f *Flags) CheckCassandra(storeName string) error {
	if storeName != "cassandra" {
		return nil
	}
	_, err := f.CassandraConfig(nil, nil)
	return err
}

// CassandraConfig returns the store's settings.
func (f *Flags) CassandraConfig(log *slog.Logger, metrics prometheus.Registerer) (cassandra.Config, error) {
	c := cassandra.DefaultConfig()
	c.Hosts, c.Keyspace, c.DataCentre = f.CassandraHosts, f.CassandraKeyspace, f.CassandraDataCentre
	c.Replication, c.Timeout, c.Slots = f.CassandraReplication, f.CassandraTimeout, f.CassandraSlots
	c.Consistency, c.SerialConsistency = f.CassandraConsistency, f.CassandraSerialConsistency
	c.TLS = f.CassandraTLS || f.CassandraCA != ""
	c.TLSCAFile, c.TLSCertFile, c.TLSKeyFile, c.TLSServerName = f.CassandraCA, f.CassandraCert, f.CassandraKey, f.CassandraServerName
	c.ReadPEM, c.Log, c.Metrics = textfile.ReadSecret, log, metrics
	var err error
	if c.Username, c.Password, err = f.CassandraCredentials(); err != nil {
		return c, err
	}
	if err := c.Validate(); err != nil {
		return c, terminal.UsageError(err)
	}
	return c, nil
}

// CassandraCredentials returns Cassandra's user name and password.
// Without --cassandra-user, it ignores a password in the environment, which may be another program's.
func (f *Flags) CassandraCredentials() (user, password string, err error) {
	if f.CassandraUser == "" {
		if f.CassandraPasswordFile != "" {
			return "", "", terminal.Usagef("--cassandra-password-file needs --cassandra-user")
		}
		return "", "", nil
	}
	if f.CassandraPasswordFile == "" {
		if password = os.Getenv(PasswordVariable); password == "" {
			return "", "", terminal.Usagef("--cassandra-user %s needs a password: put it in %s or in the file of --cassandra-password-file",
				f.CassandraUser, PasswordVariable)
		}
		return f.CassandraUser, password, nil
	}
	text, err := textfile.ReadSecret(f.CassandraPasswordFile)
	if err != nil {
		return "", "", fmt.Errorf("--cassandra-password-file: %w", err)
	}
	if err := secretfile.Check(f.CassandraPasswordFile, secretfile.Group); err != nil {
		return "", "", fmt.Errorf("--cassandra-password-file %s: %w", f.CassandraPasswordFile, err)
	}
	if password = trailingLines.ReplaceAllString(string(text), ""); password == "" {
		return "", "", terminal.Usagef("--cassandra-password-file %s is empty", f.CassandraPasswordFile)
	}
	return f.CassandraUser, password, nil
}

// trailingLines matches the line end and blank lines after a password. Spaces on its own line belong to it.
var trailingLines = regexp.MustCompile(`[\r\n]\s*$`)

// OpenCassandra opens the store, after creating its tables when asked to. metrics may be nil.
func (f *Flags) OpenCassandra(ctx context.Context, log *slog.Logger, metrics prometheus.Registerer) (*cassandra.Store, error) {
	config, err := f.CassandraConfig(log, metrics)
	if err != nil {
		return nil, err
	}
	if f.CreateSchema {
		if err := cassandra.CreateSchema(ctx, config); err != nil {
			return nil, explainRefusedConnection(err)
		}
	}
	st, err := cassandra.Open(ctx, config)
	if err != nil {
		return nil, explainRefusedConnection(err)
	}
	return st, nil
}

// explainRefusedConnection adds advice to an error that says that nobody listens.
func explainRefusedConnection(err error) error {
	text := err.Error()
	if strings.Contains(text, "connection refused") || strings.Contains(text, "actively refused") { // Unix, Windows
		return fmt.Errorf("%w. Is Cassandra running? Set its address with --cassandra-hosts", err)
	}
	return err
}
