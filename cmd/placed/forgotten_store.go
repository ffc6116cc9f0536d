package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/cmdline"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// checkStoreGiven refuses Cassandra's flags without --store. The command would use an embedded board instead, and
// create one if there is none.
func checkStoreGiven(parsed *kong.Context) error {
	given := cmdline.GivenFlags(parsed)
	name := firstCassandraFlag(given)
	opensNoStore := given["edge-of"] || given["admin"] || given["list"]
	choosesItsStore := parsed.Selected().Name == "demo"
	if name == "" || given["store"] || opensNoStore || choosesItsStore {
		return nil
	}
	return terminal.Usagef("--%s is set, but --store is not. For the board in Cassandra, add --store cassandra "+
		"(PLACED_STORE). For a board in the data directory, add --store pebble", name)
}

// firstCassandraFlag returns the name of a given flag that only Cassandra needs, or "".
func firstCassandraFlag(given map[string]bool) string {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if given[name] && (strings.HasPrefix(name, "cassandra-") || name == "create-schema") {
			return name
		}
	}
	return ""
}
