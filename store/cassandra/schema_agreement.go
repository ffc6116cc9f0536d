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
	schemaAskTimeout      = 2 * time.Second        // for a host to tell its version; it then counts as silent
	schemaAskEvery        = 200 * time.Millisecond // while hosts disagree
	schemaWaitForAll      = 5 * time.Second        // for all hosts to learn of a change; then a majority is enough
	schemaWaitForMajority = 30 * time.Second       // for a majority to learn of it; then the change fails
)

// schemaAgreement compares the schema versions of the hosts that answer. The driver's own check also counts hosts that
// are down, which learn of a change only when they return.
type schemaAgreement struct {
	hosts   []*gocql.HostInfo // those that are worth waiting for
	version func(context.Context, *gocql.HostInfo) (string, error)

	coordinator *gocql.HostInfo // reads and changes the schema
}

// newSchemaAgreement chooses a coordinator. Requests with the returned context go there, so each sees the changes
// before it.
func newSchemaAgreement(ctx context.Context, session *driverSession) (context.Context, *schemaAgreement) {
	a := &schemaAgreement{hosts: session.hosts.all()}
	a.version = func(ctx context.Context, host *gocql.HostInfo) (version string, err error) {
		q := session.Query("SELECT schema_version FROM system.local WHERE key = 'local'")
		err = q.WithContext(onHost(ctx, host)).Consistency(gocql.One).Scan(&version)
		return version, err
	}
	a.chooseCoordinator(ctx)
	if a.coordinator == nil {
		return ctx, a
	}
	return onHost(ctx, a.coordinator), a
}

// chooseCoordinator takes the quickest host with the most common version, because a host that is cut off may have
// missed changes. It takes none if there is no choice, or no host answers.
func (a *schemaAgreement) chooseCoordinator(ctx context.Context) {
	if len(a.hosts) == 1 {
		return
	}
	if agreeing, _ := a.ask(ctx); len(agreeing) > 0 {
		a.coordinator = agreeing[0]
	}
}

// ask returns the largest group of hosts with the same version, the quickest first, and the others that answered.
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
			agreeing, group = group, agreeing
		}
		others = append(others, group...)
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
		spread := len(agreeing) > len(others) && (a.coordinator == nil || slices.Contains(agreeing, a.coordinator))
		switch waited := time.Since(start); {
		case spread && len(others) == 0:
			return nil
		case spread && waited >= schemaWaitForAll:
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
