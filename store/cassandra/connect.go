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

// shortTimeout is how long a new session waits for one host, if other hosts may answer instead.
const shortTimeout = time.Second

// driverSession is a session of the driver, with what it has learnt about the hosts.
type driverSession struct {
	*gocql.Session

	cfg       *Config
	addresses *addressBook
	hosts     *hostList
	policy    *avoidPolicy

	askedForLogin atomic.Bool // some host has asked for a password or a certificate
}

// querySystemTable builds a read of one of Cassandra's own tables. Each host has its own copy of those tables.
func (c *driverSession) querySystemTable(ctx context.Context, stmt string, args ...any) *gocql.Query {
	return c.Query(stmt, args...).WithContext(ctx).Consistency(gocql.One)
}

// localDataCentre is the data centre in use.
type localDataCentre struct {
	name     string
	nodes    int      // the number of its hosts
	allNames []string // the names of all data centres, including this one
}

// bootstrapSession opens a session that has no keyspace and uses all data centres. It also chooses the local one.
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

// chooseDataCentre returns the data centre with the given name, or the only data centre if name is empty.
// hostCounts has the number of hosts in each data centre.
func chooseDataCentre(hostCounts map[string]int, name string) (localDataCentre, error) {
	allNames := slices.Sorted(maps.Keys(hostCounts))
	switch {
	case name == "" && len(allNames) == 1:
		name = allNames[0]
	case name == "":
		return localDataCentre{}, fmt.Errorf("cassandra: the cluster has the data centres %s: "+
			"name the local one with --cassandra-data-centre", strings.Join(allNames, ", "))
	case hostCounts[name] == 0:
		return localDataCentre{}, fmt.Errorf("cassandra: no host in data centre %s (the cluster has %s): "+
			"check --cassandra-data-centre", name, strings.Join(allNames, ", "))
	}
	return localDataCentre{name: name, nodes: hostCounts[name], allNames: allNames}, nil
}

// connect calls openSession, but returns early if ctx ends. The driver cannot stop opening a session, so connect then
// closes the session in the background, once it has opened.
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

// openSession opens a session in up to two attempts. The driver tries the contact points one after the other, so a
// frozen one would delay the start. The first attempt therefore gives each contact point only shortTimeout. If that
// was too short, the second attempt gives each the whole Config.Timeout.
func openSession(ctx context.Context, cfg *Config, keyspace, dataCentre string) (*driverSession, error) {
	c := &driverSession{cfg: cfg, addresses: newAddressBook()}
	d, err := newDialer(cfg, c.addresses)
	if err != nil {
		return nil, err
	}
	d.useShortTimeout.Store(cfg.Timeout > shortTimeout)
	err = c.open(d, keyspace, dataCentre)
	d.useShortTimeout.Store(false)
	needsMoreTime := err != nil && d.shortTimeoutExpired.Load()
	if needsMoreTime && ctx.Err() == nil {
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
	cluster := c.cfg.driverConfig(keyspace)
	cluster.PoolConfig.HostSelectionPolicy = c.hosts
	cluster.Authenticator = loginWatcher{cluster.Authenticator, &c.askedForLogin}
	cluster.HostDialer = d
	cluster.ConnectObserver = d
	cluster.AddressTranslator = c.addresses
	cluster.Port = portUnknown
	cluster.HostFilter = gocql.HostFilterFunc(func(host *gocql.HostInfo) bool {
		// The filter is the driver's hook that sees a whole host before it is used, so it also corrects the address.
		c.addresses.keepWorkingAddress(host)
		return dataCentre == "" || host.DataCenter() == dataCentre
	})
	c.Session, err = cluster.CreateSession()
	return err
}
