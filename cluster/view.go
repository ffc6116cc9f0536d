package cluster

import (
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// Member is a node that this node considers alive.
type Member struct {
	Address     string // where it gets messages; the member's name
	Gossip      string // host:port
	Incarnation uint64
	State       State
	Version     string // of its program; "" if it announces none
	Format      int    // see Config.Format

	gone bool   // it refuses connections, and is left out of views
	hash uint64 // of Address
}

// View is the list of members that a node considers alive, itself included, in the order of their addresses. A View never changes.
type View struct {
	Number  uint64 // grows by one with every change that this node sees
	Members []Member
}

// NewView returns a view of the members, which it sorts and keeps.
func NewView(number uint64, members []Member) *View {
	slices.SortFunc(members, func(a, b Member) int { return strings.Compare(a.Address, b.Address) })
	for i := range members {
		members[i].hash = xxhash.Sum64String(members[i].Address)
	}
	return &View{Number: number, Members: members}
}

// Member returns the member at an address, nil when there is none.
func (v *View) Member(address string) *Member {
	i, ok := slices.BinarySearchFunc(v.Members, address, func(m Member, a string) int { return strings.Compare(m.Address, a) })
	if !ok {
		return nil
	}
	return &v.Members[i]
}

// Owner returns the address of the member that owns a key, or "" if no member serves. It uses rendezvous hashing, so a member that joins or
// leaves moves only its own share.
func (v *View) Owner(key string) string {
	hash := xxhash.Sum64String(key)
	owner, highest := "", uint64(0)
	for i := range v.Members {
		m := &v.Members[i]
		if m.State != Serving {
			continue
		}
		if score := mix(hash ^ m.hash); owner == "" || score > highest {
			owner, highest = m.Address, score
		}
	}
	return owner
}

// mix is the finaliser of splitmix64. Without it, ranking by XOR would give members uneven shares.
func mix(x uint64) uint64 {
	x ^= x >> 30
	x *= 0xbf58476d1ce4e5b9
	x ^= x >> 27
	x *= 0x94d049bb133111eb
	return x ^ x>>31
}
