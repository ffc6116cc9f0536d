package fitness

import "testing"

// Players must hear of an outage, but of no trouble that the cluster handles by itself.
func TestPaintingInterrupted(t *testing.T) {
	const silentMs = paintingSilentMs + 1
	healthy, storeless := OtherNode{}, OtherNode{Condition: NoStore}
	allFail := []OtherNode{storeless, storeless}
	tests := map[string]struct {
		facts Facts
		want  bool
	}{
		"a single node's store fails":     {Facts{WritesFail: true}, true},
		"an owner's store fails":          {Facts{WritesFail: true, SoleOwner: true, Peers: []OtherNode{healthy}}, true},
		"the store refuses all nodes":     {Facts{WritesFail: true, Peers: allFail}, true},
		"the store hangs for all nodes":   {Facts{StoreSilentMs: silentMs, Peers: allFail}, true},
		"the owner of an edge is dead":    {Facts{StoreSilentMs: silentMs, Edge: true, MissingMembers: 1}, true},
		"all is well":                     {Facts{Peers: []OtherNode{healthy}}, false},
		"the store stalls for all nodes":  {Facts{StoreSilentMs: HiccupMs + 1000, Peers: allFail}, false},
		"the store is slow":               {Facts{StoreLatency: Delays{MinMs: 2900}, Peers: allFail}, false},
		"one peer has the store":          {Facts{WritesFail: true, Peers: []OtherNode{storeless, healthy}}, false},
		"an outsider has the store":       {Facts{WritesFail: true, Outsiders: []OtherNode{healthy}}, false},
		"another node has died":           {Facts{Peers: []OtherNode{healthy}, MissingMembers: 1}, false},
		"another node drains":             {Facts{Peers: []OtherNode{{Condition: Draining}}}, false},
		"this node has lost its network":  {Facts{WritesFail: true, StoreSilentMs: silentMs, MissingMembers: 2}, false},
		"an edge's owner stalls a moment": {Facts{StoreSilentMs: HiccupMs + 1000, Edge: true, MissingMembers: 1}, false},
	}
	for name, test := range tests {
		if got := test.facts.PaintingInterrupted(); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
