package cassandra

import (
	"context"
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
