package cassandratest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"testing"
)

// SharedVariable names the environment variable with the address of a running Cassandra. The Makefile starts one for all packages.
const SharedVariable = "TEST_CASSANDRA"

// ownShared is the node that this process starts if SharedVariable is not set.
var ownShared struct {
	once   sync.Once
	addr   string
	remove func() error
	err    error
}

// SharedAddr returns the address of the node for tests that neither stop nor reconfigure Cassandra. Each test must use a NewKeyspace.
// Without SharedVariable, the first call starts a node, and the package's TestMain must call RemoveShared.
func SharedAddr(t testing.TB) string {
	t.Helper()
	if addr := os.Getenv(SharedVariable); addr != "" {
		return addr
	}
	ownShared.once.Do(func() { ownShared.addr, ownShared.remove, ownShared.err = StartShared(context.Background()) })
	if ownShared.err != nil {
		t.Fatal(ownShared.err)
	}
	return ownShared.addr
}

// RemoveShared kills the node that SharedAddr started, if any, and deletes its data.
func RemoveShared() error {
	if ownShared.remove == nil {
		return nil
	}
	return ownShared.remove()
}

// StartShared starts a disposable node in a temporary folder. remove kills the node and deletes the folder.
func StartShared(ctx context.Context) (addr string, remove func() error, err error) {
	dir, err := os.MkdirTemp("", "placed-cassandra-")
	if err != nil {
		return "", nil, fmt.Errorf("cassandratest: %w", err)
	}
	n, err := Start(ctx, Options{Dir: dir, Disposable: true})
	if err != nil {
		return "", nil, errors.Join(err, os.RemoveAll(dir))
	}
	return n.Addr(), func() error { return errors.Join(n.Kill(), os.RemoveAll(dir)) }, nil
}

// NewKeyspace returns a keyspace name that no other test uses.
func NewKeyspace() string { return fmt.Sprintf("test_%016x", rand.Uint64()) }
