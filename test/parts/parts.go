package main

import (
	"slices"
	"strings"
)

// part is a group of integration tests. `make test-NAME` runs it.
type part struct {
	name string
	// patterns select the tests. Each is the name of a test, or the beginning of the path of a file.
	patterns []string
}

// parts divides the integration tests. A test belongs to the first part that selects it, and otherwise to defaultPart.
var parts = []part{
	// `make test` runs these three, so keep them quick.
	{"page", []string{"TestUnitTypeScript"}},
	{"cassandra", []string{
		"store/cassandra/bucket_test.go",
		"store/cassandra/conformance_test.go",
		"store/cassandra/load_test.go",
		"store/cassandra/read_test.go",
		"store/cassandra/released_test.go",
		"store/cassandra/roster_test.go",
		"store/cassandra/unknown_outcome_test.go",
		"TestClusterInAStorm",
		"TestNamesInACluster",
		"TestRepeatedRequestsInACluster",
		"TestOpenChecksReplication", // its keyspace without a quorum would stop the restores of defaultPart
	}},
	{"journeys", []string{
		"TestPageBasics",
		"TestPlainStart",
		"TestDemoInChromium",
		"TestInvitesInChromium",
		"TestPrivateBoardInChromium",
		"TestPollingInChromium",
		"TestEventSetup",
		"TestDeskParty",
		"TestNextEvent",
	}},

	{"browser", []string{"test/browser/"}},
	{"proxies", []string{"test/system/cache_", "test/system/cdn_", "test/system/proxy_", "transport/domain/"}},
	{"packaging", []string{"deploy/packaging/"}},
	{"sim", []string{"TestSimMutants"}}, // .ci/sim finds these tests by their names
}

// defaultPart has all other integration tests, so a new test runs without an entry in parts.
const defaultPart = "processes"

// matches reports whether a pattern of a part selects the test.
func (t test) matches(pattern string) bool {
	return t.name == pattern || strings.HasPrefix(t.file, pattern)
}

// part returns the name of the part that runs the test.
func (t test) part() string {
	for _, p := range parts {
		if slices.ContainsFunc(p.patterns, t.matches) {
			return p.name
		}
	}
	return defaultPart
}
