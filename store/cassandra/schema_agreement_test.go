package cassandra

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gocql/gocql"
)

// agreementOf has a host for each version. A host with the version "" is down.
func agreementOf(versions ...string) *schemaAgreement {
	a := &schemaAgreement{version: func(_ context.Context, host *gocql.HostInfo) (string, error) {
		if host.HostID() == "" {
			return "", gocql.ErrNoConnections
		}
		return host.HostID(), nil
	}}
	for i, version := range versions {
		a.hosts = append(a.hosts, newHost(version, i+1))
	}
	return a
}

// One faulty host must not stop --create-schema, but a change that stays on one host must.
func TestSchemaAgreement(t *testing.T) {
	for _, c := range []struct {
		versions []string // the coordinator's first
		agreed   bool
		after    time.Duration
	}{
		{[]string{"new", "new", ""}, true, 0},
		{[]string{"new", "new", "old"}, true, schemaWaitForAll},
		{[]string{"new", "old", "old"}, false, schemaWaitForMajority},
	} {
		synctest.Test(t, func(t *testing.T) {
			a, start := agreementOf(c.versions...), time.Now()
			a.coordinator = a.hosts[0]
			if err := a.await(t.Context()); (err == nil) != c.agreed || time.Since(start) != c.after {
				t.Errorf("%q: got %v after %v, want %t after %v", c.versions, err, time.Since(start), c.agreed, c.after)
			}
		})
	}
}

func TestSchemaIsReadFromTheMajority(t *testing.T) {
	a := agreementOf("old", "new", "new")
	a.chooseCoordinator(t.Context())
	if got := a.coordinator.HostID(); got != "new" {
		t.Errorf("the coordinator has the %s schema", got)
	}
}
