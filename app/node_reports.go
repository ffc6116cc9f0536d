package app

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// nodeReports keeps each node's newest report on the jobs node. It is safe for concurrent use.
type nodeReports[Report any] struct {
	keptFor time.Duration // so the report of a node that has stopped disappears

	mu        sync.Mutex // guards byAddress
	byAddress map[string]receivedReport[Report]
}

type receivedReport[Report any] struct {
	report Report
	at     time.Time
}

func newNodeReports[Report any](keptFor time.Duration) *nodeReports[Report] {
	return &nodeReports[Report]{keptFor: keptFor, byAddress: map[string]receivedReport[Report]{}}
}

// add keeps the report of a node, and returns the recent reports of all nodes, sorted by address.
func (n *nodeReports[Report]) add(address string, report Report) (recent []Report) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.byAddress[address] = receivedReport[Report]{report, time.Now()}
	maps.DeleteFunc(n.byAddress, func(_ string, r receivedReport[Report]) bool { return time.Since(r.at) >= n.keptFor })
	for _, address := range slices.Sorted(maps.Keys(n.byAddress)) {
		recent = append(recent, n.byAddress[address].report)
	}
	return recent
}
