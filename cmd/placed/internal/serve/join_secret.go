package serve

import (
	"bytes"
	"errors"
	"fmt"
	"os"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/transport"
)

// This file decides where a node's join secret and session key come from (docs/adr/0029).

// JoinSecretVariable is the variable with the join secret: other processes can read flags.
const JoinSecretVariable = "PLACED_JOIN_SECRET"

// secretGiven reports whether the operator has given this node a join secret.
func (c *clusterFlags) secretGiven() bool {
	return c.JoinSecretFile != "" || os.Getenv(JoinSecretVariable) != ""
}

// keysGiven reports whether the operator has chosen the cluster's keys, or to have none.
func (c *clusterFlags) keysGiven() bool {
	return c.GossipKeys != "" || c.ClusterCert != "" || c.Insecure
}

// loadSecrets returns the session key, and the join secret if this node uses one.
func (c *Command) loadSecrets() (sessionKey []byte, secret cluster.Secret, err error) {
	secret, err = c.readJoinSecret()
	if err != nil {
		return nil, nil, err
	}
	makesSecret := secret == nil && c.ClusterHost != "" && c.EdgeOf == "" && !c.keysGiven()
	switch {
	case c.EdgeOf != "" && secret != nil:
		// This is a placeholder: the owner hands over its key before the edge serves.
		return make([]byte, transport.SessionKeyBytes), secret, nil

	// Nodes on Cassandra start in any order and have no owner to ask, so their join secret is the session key.
	case c.Store == "cassandra" && makesSecret:
		sessionKey, err = datadir.SessionKey(c.DataDir)
		return sessionKey, sessionKey, err
	case c.Store == "cassandra" && secret != nil:
		return secret, secret, c.checkSessionKeyVariable(secret)

	case makesSecret:
		secret, err = datadir.JoinKey(c.DataDir)
		if err != nil {
			return nil, nil, err
		}
	}
	sessionKey, err = datadir.SessionKey(c.DataDir)
	return sessionKey, secret, err
}

// checkSessionKeyVariable refuses a PLACED_SESSION_KEY that differs from the join secret of a node on Cassandra.
func (c *Command) checkSessionKeyVariable(secret cluster.Secret) error {
	if os.Getenv("PLACED_SESSION_KEY") == "" {
		return nil
	}
	sessionKey, err := datadir.SessionKey(c.DataDir)
	if err != nil || bytes.Equal(sessionKey, secret) {
		return err
	}
	return errors.New("on Cassandra the join secret holds the session key, and PLACED_SESSION_KEY has another one: " +
		"leave out one of them")
}

// readJoinSecret returns the secret of the file, else that of the variable. Without both, it returns nil.
func (c *clusterFlags) readJoinSecret() (cluster.Secret, error) {
	source, text := JoinSecretVariable, os.Getenv(JoinSecretVariable)
	if c.JoinSecretFile != "" {
		source = "--join-secret-file " + c.JoinSecretFile
		content, err := textfile.ReadSecret(c.JoinSecretFile)
		if err != nil {
			return nil, fmt.Errorf("--join-secret-file: %w", err)
		}
		if err := secretfile.Check(c.JoinSecretFile, secretfile.Group); err != nil {
			return nil, fmt.Errorf("%s: %w", source, err)
		}
		text = string(content)
	} else if text == "" {
		return nil, nil
	}
	secret, err := cluster.ParseSecret(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w. Copy it again: placed ctl %s prints it on the board's first node", source, err, ctl.JoinCommand)
	}
	return secret, nil
}
