package cassandra

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gocql/gocql"
)

// shortTimeout is how long a new session waits for one host while others may work.
const shortTimeout = time.Second

// driverSession is a session of the driver, with what it has learnt about the hosts.
type driverSession struct {
	*gocql.Session

	cfg       *Config
	addresses *addressBook
	hosts     *hostList
	policy    *avoidPolicy

	askedForLogin atomic.Bool // by any host
}

// localDataCentre is the data centre in use.
type localDataCentre struct {
	name     string
	nodes    int      // number of nodes in it
	allNames []string // all data centres, including this one
}

// bootstrapSession connects without a keyspace, using only the contact points, and chooses the local data centre.
func bootstrapSession(ctx context.Context, cfg *Config) (*driverSession, localDataCentre, error) {
	session, err := connect(ctx, cfg, "", "")
	if err != nil {
		return nil, localDataCentre{}, err
	}
	dc, err := chooseDataCentre(session.hosts.countByDataCentre(), cfg.DataCentre)
	if err != nil {
		session.Close()
		return nil, localDataCentre{}, err
	}
	return session, dc, nil
}

// chooseDataCentre returns the data centre named want, or the only one if want is empty. nodes has the size of each.
func chooseDataCentre(nodes map[string]int, want string) (localDataCentre, error) {
	names := slices.Sorted(maps.Keys(nodes))
	dc := localDataCentre{name: want, nodes: nodes[want], allNames: names}
	switch {
	case want != "" && nodes[want] == 0:
		return localDataCentre{}, fmt.Errorf("cassandra: no host in data centre %s (the cluster has %s): check --cassandra-data-centre", want, strings.Join(names, ", "))
	case want != "":
		return dc, nil
	case len(names) != 1:
		return localDataCentre{}, fmt.Errorf("cassandra: the cluster has the data centres %s: name the local one with --cassandra-data-centre", strings.Join(names, ", "))
	}
	dc.name, dc.nodes = names[0], nodes[names[0]]
	return dc, nil
}

// connect opens a session. The driver's own call cannot be cancelled. If ctx ends first, the session is closed in the
// background once it opens.
func connect(ctx context.Context, cfg *Config, keyspace, dataCentre string) (*driverSession, error) {
	type opened struct {
		session *driverSession
		err     error
	}
	done := make(chan opened, 1)
	go func() {
		session, err := openSession(ctx, cfg, keyspace, dataCentre)
		done <- opened{session, err}
	}()
	select {
	case o := <-done:
		return o.session, o.err
	case <-ctx.Done():
		go func() {
			if o := <-done; o.session != nil {
				o.session.Close()
			}
		}()
		return nil, fmt.Errorf("cassandra: connect to %s: %w", strings.Join(cfg.Hosts, ", "), ctx.Err())
	}
}

// errNoSession begins the error of a session that did not open. The hosts follow.
var errNoSession = errors.New("cassandra: cannot use any of")

// openSession first gives each contact point only shortTimeout, because the driver tries them one after the other. If
// that was too short, it tries again with the whole timeout.
func openSession(ctx context.Context, cfg *Config, keyspace, dataCentre string) (*driverSession, error) {
	c := &driverSession{cfg: cfg, addresses: newAddressBook()}
	d, err := newDialer(cfg, c.addresses)
	if err != nil {
		return nil, err
	}
	d.useShortTimeout.Store(cfg.Timeout > shortTimeout)
	err = c.open(d, keyspace, dataCentre)
	d.useShortTimeout.Store(false)
	if err != nil && d.timedOut.Load() && ctx.Err() == nil {
		err = c.open(d, keyspace, dataCentre)
	}
	if err != nil {
		return nil, fmt.Errorf("%w %s: %s", errNoSession, strings.Join(cfg.Hosts, ", "), c.explainOpenError(err))
	}
	return c, nil
}

// open makes one attempt to create the session. Without a data centre, the session uses all hosts in turn.
func (c *driverSession) open(d *dialer, keyspace, dataCentre string) (err error) {
	order := gocql.RoundRobinHostPolicy()
	if dataCentre != "" {
		order = replicasFirst(dataCentre)
	}
	c.policy = newAvoidPolicy(order)
	c.hosts = newHostList(c.policy, c.addresses)
	cl := c.cfg.driverConfig(keyspace)
	cl.PoolConfig.HostSelectionPolicy = c.hosts
	cl.Authenticator = loginWatcher{cl.Authenticator, &c.askedForLogin}
	cl.HostDialer, cl.ConnectObserver = d, d
	cl.AddressTranslator, cl.Port = c.addresses, portUnknown
	cl.HostFilter = gocql.HostFilterFunc(func(host *gocql.HostInfo) bool {
		c.addresses.keepWorkingAddress(host)
		return dataCentre == "" || host.DataCenter() == dataCentre
	})
	c.Session, err = cl.CreateSession()
	return err
}

// explainOpenError says why a session did not open. The driver's error has at most the last host's cause, and no address.
func (c *driverSession) explainOpenError(err error) string {
	causes := c.connectFailures()
	last := c.cfg.explainConnectError(err)
	if !slices.ContainsFunc(causes, func(cause string) bool { return strings.HasSuffix(cause, last) }) {
		causes = slices.Insert(causes, 0, last)
	}
	return strings.Join(causes, "; ")
}

// connectFailures lists the addresses that cannot be reached, each with its cause.
func (c *driverSession) connectFailures() []string {
	var causes []string
	for address, err := range c.addresses.allFailures() {
		cause := c.cfg.explainConnectError(err)
		if !strings.Contains(cause, address) {
			cause = address + ": " + cause
		}
		causes = append(causes, cause)
	}
	slices.Sort(causes)
	return causes
}

// withHost adds the host to the error of a request. If no host had a connection, it adds why.
func (c *driverSession) withHost(err error) error {
	if errors.Is(err, gocql.ErrNoConnections) {
		causes := strings.Join(c.connectFailures(), "; ")
		return fmt.Errorf("%w: %s", err, cmp.Or(causes, "connecting to "+addressesOf(c.hosts.all())))
	}
	if address, found := c.policy.hostThatFailedWith(err); found {
		return fmt.Errorf("host %s: %w", address, err)
	}
	return err
}

// withHostInOneLine returns the error of a request in one line, with its host.
func (c *driverSession) withHostInOneLine(err error) error { return oneLineError{c.withHost(err)} }

// oneLineError wraps an error, and prints it in one line.
type oneLineError struct{ cause error }

func (e oneLineError) Error() string { return oneLine(e.cause.Error()) }
func (e oneLineError) Unwrap() error { return e.cause }

// connectHints maps parts of the driver's error messages to advice. The driver has no typed errors for these.
var connectHints = []struct{ match, hint string }{
	{"authentication required", "give --cassandra-user and its password"},
	{"password are incorrect", "check --cassandra-user and its password"},
	{authReadFailedText, "too few replicas of system_auth answer: start the other Cassandra nodes"},
	{"does not look like a TLS handshake", "the host does not use TLS: omit --cassandra-tls and --cassandra-ca, or enable TLS there"},
	{"unknown authority", "the host's certificate is not signed by the authority in --cassandra-ca"},
	{"x509: certificate is valid for", "set --cassandra-server-name to the name in the host's certificate"},
	{"cannot validate certificate for", "set --cassandra-server-name to the name in the host's certificate"},
	{"certificate required", "the host asks for a certificate: give --cassandra-cert and --cassandra-key"},
	{"remote error: tls", "the host aborted the handshake: check --cassandra-cert and the host's log"},
}

// resetHint is the advice when a host closes a plaintext connection immediately.
const resetHint = "if the host requires TLS, give --cassandra-tls or --cassandra-ca"

// explainConnectError strips the driver's prefixes from an error, and adds advice if it has any.
func (c *Config) explainConnectError(err error) string {
	text := oneLine(err.Error())
	for _, prefix := range []string{"gocql: ", "unable to create session: ", "unable to connect to initial hosts: ", "gocql: "} {
		text = strings.TrimPrefix(text, prefix)
	}
	for _, h := range connectHints {
		if strings.Contains(text, h.match) {
			return text + ": " + h.hint
		}
	}
	if !c.TLS && (strings.HasSuffix(text, "EOF") || strings.Contains(text, "reset by peer") || strings.Contains(text, "forcibly closed")) {
		return text + ": " + resetHint
	}
	return text
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
