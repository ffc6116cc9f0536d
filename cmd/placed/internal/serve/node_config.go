package serve

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/transport/auth"
)

// This file turns the flags into the config of a node.

// NodeConfig checks the flags before anything is written. Then it reads or creates the secrets.
func (c *Command) NodeConfig(log *slog.Logger) (config node.Config, err error) {
	config = c.plainConfig()
	config.NewBoard, err = c.initialSettings()
	if err != nil {
		return config, err
	}
	if err := c.checkFlags(); err != nil {
		return config, err
	}
	config.Continuous.Bucket, err = c.openBackupBucket()
	if err != nil {
		return config, err
	}
	if c.Domain != "" {
		certificates, err := c.domainConfig()
		if err != nil {
			return config, err
		}
		config.Domain = &certificates
	}
	config.Server, err = c.transportConfig(config.Auth)
	if err != nil {
		return config, err
	}
	err = c.addSecrets(&config, log)
	return config, err
}

// plainConfig returns the part of the config that cannot fail.
func (c *Command) plainConfig() node.Config {
	return node.Config{
		Version: c.Build.Version,
		Commit:  c.Build.Commit,
		DataDir: c.DataDir,
		Memory:  c.MemoryLimit,

		Store:      c.Store,
		SpareFiles: spareStoreFiles(c.SessionsMax, openFileLimit()),
		Cassandra: node.Cassandra{
			Open: c.openCassandra, CertFile: c.CassandraCert, KeyFile: c.CassandraKey, CAFile: c.CassandraCA,
			Flags: c.KeyspaceFlags(), AcceptLoss: c.CassandraAcceptLoss,
		},

		Auth:             c.askedAuth(),
		ConfigureAuth:    c.applyAuth,
		Private:          c.Private,
		ForgetSessionKey: c.ForgetSessionKey,
		HostsOwnMachine:  c.IsParty,

		HTTPListen:  c.HTTPListen,
		ClusterHost: c.ClusterHost,
		Webhooks:    c.webhookSource(),
		Continuous:  node.ContinuousBackup{Every: c.BackupToEvery, Declined: c.BackupTo == NoBackup},
		Scheduled:   node.ScheduledBackups{Every: c.BackupEvery, Dir: c.BackupDir, Keep: c.BackupKeep},
	}
}

func (c *Command) openCassandra(
	ctx context.Context, log *slog.Logger, metrics prometheus.Registerer,
) (store.Store, error) {
	if c.CassandraStandIn != nil {
		return c.CassandraStandIn(), nil
	}
	return c.OpenCassandra(ctx, log, metrics)
}

// askedAuth returns the sign-in mode that the flags ask for, or "" if the board's settings decide.
func (c *Command) askedAuth() string {
	if c.Auth != "" || c.EdgeOf != "" || c.Store == "cassandra" {
		return c.Auth
	}
	_, err := os.Stat(c.DataDir)
	if errors.Is(err, fs.ErrNotExist) {
		return string(auth.Open) // a new board has no settings yet
	}
	return ""
}

// addSecrets reads the secrets from the environment or the data directory. It creates those that are missing.
func (c *Command) addSecrets(config *node.Config, log *slog.Logger) (err error) {
	server := &config.Server
	hadKey := datadir.HasSessionKeyFile(c.DataDir)
	if err := safefile.MkdirAll(c.DataDir, 0o700); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	server.AdminToken, err = datadir.AdminToken(c.DataDir)
	if err != nil {
		return err
	}
	server.MetricsToken, err = datadir.MetricsToken(c.DataDir)
	if err != nil {
		return err
	}
	if server.MetricsToken == "" {
		log.Warn("cannot write a metrics token into the data directory, so /metrics needs the admin token: "+
			"set PLACED_METRICS_TOKEN", "dir", c.DataDir)
	}
	sessionKey, joinSecret, err := c.loadSecrets()
	if err != nil {
		return err
	}
	server.SessionKey = sessionKey
	config.Cluster = c.joinConfig(joinSecret)
	if !hadKey && datadir.HasSessionKeyFile(c.DataDir) {
		config.SessionKeyMadeMs = time.Now().UnixMilli()
	}
	if err := server.Validate(); err != nil {
		return fmt.Errorf("%w. Secrets are in variables "+
			"(PLACED_ADMIN_TOKEN, PLACED_METRICS_TOKEN, PLACED_SESSION_KEY), else in %s", err, c.DataDir)
	}
	return nil
}
