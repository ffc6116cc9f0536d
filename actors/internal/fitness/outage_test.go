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

// When this fails, operators look for an outage that does not exist, or are not told of a real one.
func TestStoreDown(t *testing.T) {
	without, quick := OtherNode{Condition: NoStore}, OtherNode{Ready: true}
	slow, edge := OtherNode{Condition: NoStore, Ready: true}, OtherNode{Condition: NoStore, Ready: true, Edge: true}
	for name, c := range map[string]struct {
		facts Facts
		want  bool
	}{
		"a single node":              {Facts{WritesFail: true}, true},
		"all nodes":                  {Facts{WritesFail: true, Peers: []OtherNode{without, without}}, true},
		"the survivors":              {Facts{WritesFail: true, Peers: []OtherNode{without}, MissingMembers: 1}, true},
		"an owner whose edges read":  {Facts{WritesFail: true, SoleOwner: true, Peers: []OtherNode{{Edge: true}}}, true},
		"the edges of a dead owner":  {Facts{WritesFail: true, Edge: true, Peers: []OtherNode{edge}}, true},
		"the only edge":              {Facts{WritesFail: true, Edge: true, MissingMembers: 1}, true},
		"only this node":             {Facts{WritesFail: true, Peers: []OtherNode{without, quick}}, false},
		"only the other nodes":       {Facts{Peers: []OtherNode{without, without}}, false},
		"a node that hears nobody":   {Facts{WritesFail: true, MissingMembers: 2}, false},
		"an outsider has the store":  {Facts{WritesFail: true, Outsiders: []OtherNode{{}}}, false},
		"slow for all":               {Facts{StoreSilentMs: 60_000, Peers: []OtherNode{slow, slow}}, false},
		"slow, and one write failed": {Facts{WritesFail: true, Peers: []OtherNode{slow, slow}}, false},
	} {
		if got := c.facts.StoreDown(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
