package cassandra

import (
	"testing"

	"github.com/gocql/gocql"
)

// The ring is empty for a moment when its only host moves. A request must then fail, and not crash the node.
func TestEmptyRingHasNoHost(t *testing.T) {
	policy := replicasFirst("east")
	policy.Init(&gocql.Session{})
	policy.SetPartitioner("Murmur3Partitioner")
	if got := pickedIDs(policy.Pick(routedQuery{})); got != "" {
		t.Errorf("picked %q", got)
	}
}

// routedQuery is a request with a partition key.
type routedQuery struct{ gocql.ExecutableQuery }

func (routedQuery) GetRoutingKey() ([]byte, error) { return []byte("key"), nil }
func (routedQuery) Keyspace() string               { return "placed" }

// A successor at the same address must get requests, and the old host must not stay in the status forever.
func TestHostListFollowsAReplacement(t *testing.T) {
	list := newHostList(gocql.RoundRobinHostPolicy(), newAddressBook())
	old, successor := newHost("a", 1), newHost("b", 1)
	list.AddHost(old)
	list.AddHost(successor)
	list.AddHost(successor) // as the driver does when it reconnects
	list.RemoveHost(old)
	list.AddHost(old) // a late attempt to connect has ended
	if got := pickedIDs(list.Pick(&gocql.Query{})); got != "b" || list.countByDataCentre()[""] != 1 {
		t.Errorf("picked %q of %v, want only b", got, list.countByDataCentre())
	}
}

// A host with two addresses must not be mistaken for the contact point, which may be dead by now.
func TestHostKeepsItsWorkingAddress(t *testing.T) {
	book, peer := newAddressBook(), newHost("b", 2)
	book.record(newHost("", 1), nil)
	book.record(peer, nil)
	described := newHost("b", 102)
	ip, _ := book.Translate(described.ConnectAddress(), portUnknown)
	book.keepWorkingAddress(described.SetConnectAddress(ip))
	if !described.Equal(peer) {
		t.Errorf("got %v, want %v", described.ConnectAddress(), peer.ConnectAddress())
	}
}
