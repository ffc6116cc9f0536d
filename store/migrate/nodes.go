package migrate

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/placed-board/placed/store"
)

// Node is a process that uses the board.
type Node struct {
	Address string
	Version string // of its program; "" if it is not known
	Format  int    // the newest that it knows
}

// String returns the node's address, with its version if that is known.
func (n Node) String() string {
	if n.Version == "" {
		return n.Address
	}
	return fmt.Sprintf("%s (%s)", n.Address, n.Version)
}

func describe(nodes []Node) string {
	texts := make([]string, len(nodes))
	for i, n := range nodes {
		texts[i] = n.String()
	}
	return strings.Join(texts, ", ")
}

// rosterEntry is the part of a roster entry that says whether its node runs, and which format it knows.
// Package membership writes the entries.
type rosterEntry struct {
	Beat      string `json:"beat"`   // changes every second while the node runs
	Format    int    `json:"format"` // absent up to 0.7.0
	Condition uint64 `json:"condition"`
}

// conditionSince070 is a bit that 0.7.0 sets in each Condition, and 0.6.0 in none. Earlier releases have no roster.
const conditionSince070 = 1 << 21

func (e rosterEntry) format() int {
	switch {
	case e.Format != 0:
		return e.Format
	case e.Condition&conditionSince070 != 0:
		return 5
	}
	return 4
}

// nodeFinder finds the running nodes, through gossip and in the roster. It is not safe for concurrent use.
type nodeFinder struct {
	gossiped func() []Node     // may be nil
	roster   store.Roster      // may be nil
	beats    map[string]string // by address, from the last read of the roster
}

// olderThan returns the running nodes that do not know a format, sorted by address.
// A roster entry outlives its node, so it counts only if it has changed since the last call.
func (f *nodeFinder) olderThan(ctx context.Context, format int) ([]Node, error) {
	running, err := f.readRoster(ctx)
	if err != nil {
		return nil, fmt.Errorf("look for nodes of older releases: %w", err)
	}
	if f.gossiped != nil {
		for _, n := range f.gossiped() {
			running[n.Address] = n
		}
	}
	maps.DeleteFunc(running, func(_ string, n Node) bool { return n.Format >= format })
	byAddress := func(a, b Node) int { return cmp.Compare(a.Address, b.Address) }
	return slices.SortedFunc(maps.Values(running), byAddress), nil
}

// readRoster returns the nodes whose entries have changed or appeared since the last call, by address.
func (f *nodeFinder) readRoster(ctx context.Context) (map[string]Node, error) {
	running := map[string]Node{}
	if f.roster == nil {
		return running, nil
	}
	values, _, err := f.roster.RosterEntries(ctx)
	if err != nil {
		return nil, err
	}
	beats := map[string]string{}
	for address, value := range values {
		var entry rosterEntry
		if err := json.Unmarshal(value, &entry); err != nil {
			continue // no node has written this
		}
		beats[address] = entry.Beat
		if f.beats != nil && f.beats[address] != entry.Beat {
			running[address] = Node{Address: address, Format: entry.format()}
		}
	}
	f.beats = beats
	return running, nil
}
