package cassandra

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/gocql/gocql"
)

const (
	// schemaAskTimeout is how long a host may take to tell its schema version. A slower host is left out.
	schemaAskTimeout = 2 * time.Second
	// schemaAskEvery is the pause before the hosts are asked again, while they disagree.
	schemaAskEvery = 200 * time.Millisecond
	// schemaWaitForAll is how long a change waits for all hosts that answer. After that, a majority is enough.
	schemaWaitForAll = 5 * time.Second
	// schemaWaitForMajority is how long a change waits for that majority. After that, the change fails.
	schemaWaitForMajority = 30 * time.Second
)

// schemaAgreement waits until a change of the schema has spread through the ring. It compares the schema versions of
// the hosts that answer. This version is Cassandra's hash of the whole schema, and unrelated to schemaVersion.
//
// The driver's own check would also wait for hosts that are down, which learn of a change only when they return.
type schemaAgreement struct {
	hosts   []*gocql.HostInfo // the hosts to ask; await drops those that lag
	version func(context.Context, *gocql.HostInfo) (string, error)

	coordinator *gocql.HostInfo // the host for all reads and changes of the schema; nil means any host
}

// newSchemaAgreement asks the session's hosts for their versions, and chooses a coordinator.
func newSchemaAgreement(ctx context.Context, session *driverSession) *schemaAgreement {
	const versionRead = "SELECT schema_version FROM system.local WHERE key = 'local'"
	a := &schemaAgreement{hosts: session.hosts.all()}
	a.version = func(ctx context.Context, host *gocql.HostInfo) (version string, err error) {
		err = session.querySystemTable(onHost(ctx, host), versionRead).Scan(&version)
		return version, err
	}
	a.chooseCoordinator(ctx)
	return a
}

// onCoordinator returns a context whose requests go to the coordinator. So each request sees the changes before it.
func (a *schemaAgreement) onCoordinator(ctx context.Context) context.Context {
	if a.coordinator == nil {
		return ctx
	}
	return onHost(ctx, a.coordinator)
}

// chooseCoordinator takes the quickest host among those with the most common version. A host with another version may
// have been cut off, and have missed changes. There is no coordinator if the ring has one host, or no host answers.
func (a *schemaAgreement) chooseCoordinator(ctx context.Context) {
	if len(a.hosts) == 1 {
		return
	}
	if agreeing, _ := a.ask(ctx); len(agreeing) > 0 {
		a.coordinator = agreeing[0]
	}
}

// ask asks all hosts for their versions. agreeing is the largest group of hosts with the same version, the quickest
// host first. others has the remaining hosts that answered.
func (a *schemaAgreement) ask(ctx context.Context) (agreeing, others []*gocql.HostInfo) {
	ctx, cancel := context.WithTimeout(ctx, schemaAskTimeout)
	defer cancel()
	var mu sync.Mutex
	var asking sync.WaitGroup
	byVersion := map[string][]*gocql.HostInfo{}
	for _, host := range a.hosts {
		asking.Go(func() {
			if version, err := a.version(ctx, host); err == nil {
				mu.Lock()
				defer mu.Unlock()
				byVersion[version] = append(byVersion[version], host)
			}
		})
	}
	asking.Wait()
	for _, group := range byVersion {
		if len(group) > len(agreeing) {
			others = append(others, agreeing...)
			agreeing = group
		} else {
			others = append(others, group...)
		}
	}
	return agreeing, others
}

// await waits until the hosts have learnt of the coordinator's last change.
func (a *schemaAgreement) await(ctx context.Context) error {
	if len(a.hosts) == 1 {
		return nil
	}
	start := time.Now()
	for {
		agreeing, others := a.ask(ctx)
		includesCoordinator := a.coordinator == nil || slices.Contains(agreeing, a.coordinator)
		majorityHasChange := includesCoordinator && len(agreeing) > len(others)
		waited := time.Since(start)
		switch {
		case majorityHasChange && len(others) == 0:
			return nil
		case majorityHasChange && waited >= schemaWaitForAll:
			a.hosts = agreeing // the next change does not wait for the others again
			return nil
		case waited >= schemaWaitForMajority:
			return fmt.Errorf("the nodes do not agree: [%s] have one schema, [%s] another, and the rest do not answer",
				addressesOf(agreeing), addressesOf(others))
		}
		select {
		case <-time.After(schemaAskEvery):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
