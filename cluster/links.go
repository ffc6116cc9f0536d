package cluster

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Gossip knows who is alive, but not whether messages get through. The message port may be blocked, or A and B may both reach C but not each
// other. So every node also sends heartbeats over the message connections.
// Each heartbeat lists the members to which the sender has no link.
const (
	heartbeatEvery = 500 * time.Millisecond
	linkTimeout    = 5 * time.Second // without a heartbeat the link is down; a new connection may take over 4 s
	// isolationRounds is for how many rounds of heartbeats a node may reach too few members before it is Isolated.
	// Meanwhile, gossip removes the members that are dead or frozen, so that a remaining node is not Isolated.
	isolationRounds        = 6
	starvedIsolationRounds = 18 // the same for a starved node, which keeps dead members for longer
	// heartbeatBacklogMax is a queue length in bytes. A member with a longer queue gets no heartbeat, because it would arrive too late.
	heartbeatBacklogMax = 1 << 16
)

// fault is a problem with the link to a member, as encoded in a heartbeat.
type fault uint8

const (
	faultNone   fault = iota
	faultSilent       // no heartbeats arrive from it
	faultOneWay       // this node gets its heartbeats, but not the other way round
)

// links records which members can reach each other. It has no clock and no lock of its own.
type links struct {
	self     string
	members  []string // by address, ascending, this node included
	byMember map[string]*link
}

// link describes the link to a member.
type link struct {
	lastHeartbeat time.Time        // when the member joined, or its last heartbeat arrived
	faults        map[string]fault // from its newest heartbeat
}

func newLinks(self string) *links { return &links{self: self, byMember: map[string]*link{}} }

// setMembers adopts the members of a new view. A new member gets linkTimeout for its first heartbeat.
func (l *links) setMembers(now time.Time, v *View) {
	l.members = l.members[:0]
	old := l.byMember
	l.byMember = map[string]*link{}
	for i := range v.Members {
		m := &v.Members[i]
		l.members = append(l.members, m.Address)
		if m.Address == l.self {
			continue
		}
		if l.byMember[m.Address] = old[m.Address]; l.byMember[m.Address] == nil {
			l.byMember[m.Address] = &link{lastHeartbeat: now}
		}
	}
}

// heartbeatReceived handles a member's heartbeat.
func (l *links) heartbeatReceived(now time.Time, from string, faults map[string]fault) {
	if to := l.byMember[from]; to != nil {
		to.lastHeartbeat, to.faults = now, faults
	}
}

// fault returns the problem with this node's link to a member.
func (l *links) fault(now time.Time, member string) fault {
	switch to := l.byMember[member]; {
	case to == nil || now.Sub(to.lastHeartbeat) > linkTimeout:
		return faultSilent
	case to.faults[l.self] == faultSilent:
		return faultOneWay
	}
	return faultNone
}

// faults returns the faulty links of this node, for its heartbeats.
func (l *links) faults(now time.Time) map[string]fault {
	faults := map[string]fault{}
	for _, m := range l.members {
		if m == l.self {
			continue
		}
		if f := l.fault(now, m); f != faultNone {
			faults[m] = f
		}
	}
	return faults
}

// route returns the next hop towards a member: the member itself, or a relay with links to both nodes. It returns "" if there is none.
func (l *links) route(now time.Time, member string) string {
	if l.fault(now, member) == faultNone {
		return member
	}
	for _, via := range l.members {
		if via == l.self || via == member || l.fault(now, via) != faultNone {
			continue
		}
		if l.byMember[via].faults[member] == faultNone {
			return via
		}
	}
	return ""
}

// isolated reports whether this node should own nothing, because it reaches fewer than half of the Serving and Isolated members.
// With exactly half, the side with the lowest address continues. If all nodes are isolated, the one with the lowest address serves,
// so that the board has an owner.
// This is no quorum: only members that gossip still sees count, so after a full split both sides serve.
func (l *links) isolated(now time.Time, v *View) bool {
	count, reached, reachesLowest, othersServe := 0, 0, false, false
	lowest := ""
	for i := range v.Members {
		m := &v.Members[i]
		if m.State != Serving && m.State != Isolated && m.Address != l.self {
			continue
		}
		count++
		lowest = cmp.Or(lowest, m.Address) // they are sorted
		reaches := m.Address == l.self || l.route(now, m.Address) != ""
		if reaches {
			reached++
			reachesLowest = reachesLowest || m.Address == lowest
		}
		othersServe = othersServe || m.State == Serving && m.Address != l.self
	}
	if 2*reached > count || 2*reached == count && reachesLowest {
		return false
	}
	return othersServe || lowest != l.self
}

// appendFaults appends the body of a heartbeat: a fault and an address for each faulty link.
func appendFaults(dst []byte, faults map[string]fault) []byte {
	for _, address := range slices.Sorted(maps.Keys(faults)) {
		dst = appendBytes(append(dst, byte(faults[address])), address)
	}
	return dst
}

// decodeFaults decodes the body of a heartbeat.
func decodeFaults(b []byte) (map[string]fault, error) {
	faults := map[string]fault{}
	for len(b) > 0 {
		f := fault(b[0])
		address, rest, ok := cutBytes(b[1:], addressBytesMax)
		if !ok || f == faultNone || f > faultOneWay {
			return nil, errMalformedPacket
		}
		faults[string(address)] = f
		b = rest
	}
	return faults, nil
}
