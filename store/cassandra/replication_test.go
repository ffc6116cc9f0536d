package cassandra

import (
	"strings"
	"testing"
)

// TestDataCentres checks the choice of the local data centre and its replication factor.
func TestDataCentres(t *testing.T) {
	two := map[string]int{"east": 3, "west": 2}
	for _, c := range []struct {
		nodes      map[string]int
		flag, want string
		wantText   string
	}{
		{map[string]int{"east": 3}, "", "east", ""},
		{two, "west", "west", ""},
		{two, "", "", "east, west: name the local one with --cassandra-data-centre"},
		{two, "north", "", "no host in data centre north (the cluster has east, west)"},
	} {
		dc, err := chooseDataCentre(c.nodes, c.flag)
		if dc.name != c.want || (err == nil) != (c.wantText == "") || err != nil && !strings.Contains(err.Error(), c.wantText) {
			t.Errorf("%v, local %q: got %+v, %v, want %q, error %q", c.nodes, c.flag, dc, err, c.want, c.wantText)
		}
	}
	east := localDataCentre{name: "east", nodes: 3, allNames: []string{"east", "west"}}
	const nts, simple = "org.apache.cassandra.locator.NetworkTopologyStrategy", "org.apache.cassandra.locator.SimpleStrategy"
	for _, c := range []struct {
		replication map[string]string
		copies      int
		wantText    string
	}{
		{map[string]string{"class": nts, "east": "3", "west": "2"}, 3, ""},
		{map[string]string{"class": nts, "east": "3/1"}, 3, ""},
		{map[string]string{"class": nts, "west": "2"}, 0, "no copy in data centre east"},
		{map[string]string{"class": nts, "east": "7"}, 0, "4 of them must answer"},
		{map[string]string{"class": nts, "east": "all"}, 0, `"all"`},
		{map[string]string{"class": simple, "replication_factor": "3"}, 0, "east, west"},
		{map[string]string{"class": "EverywhereStrategy"}, 0, "EverywhereStrategy"},
	} {
		copies, err := localReplicas(c.replication, east)
		if copies != c.copies || (err == nil) != (c.wantText == "") || err != nil && !strings.Contains(err.Error(), c.wantText) {
			t.Errorf("%v: got %d, %v, want %d, error %q", c.replication, copies, err, c.copies, c.wantText)
		}
	}
	for text, want := range map[string]string{
		"":              "{'class': 'NetworkTopologyStrategy', 'east': 3}",
		"2":             "{'class': 'NetworkTopologyStrategy', 'east': 2}",
		"east:3,west:2": "{'class': 'NetworkTopologyStrategy', 'east': 3, 'west': 2}",
	} {
		if got, err := replicationClause(text, east); err != nil || got != want {
			t.Errorf("replication %q: got %s, %v, want %s", text, got, err, want)
		}
	}
}
