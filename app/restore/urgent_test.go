package restore

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A long job commits all the time. If each commit counted, it would cause an upload every second.
func TestOnlyTheStartOfAJobProtects(t *testing.T) {
	const started, running = `{"charged":256,"placed":0}`, `{"charged":512,"placed":256}`
	for name, c := range map[string]struct {
		shard int
		rows  []string
		want  bool
	}{
		"the start":                 {board.OpsShard, []string{started}, true},
		"a start beside a long job": {board.OpsShard, []string{running, started}, true},
		"progress":                  {board.OpsShard, []string{running}, false},
		"upkeep":                    {board.OpsShard, nil, false},
		"the row of a user":         {0, []string{started}, false},
	} {
		commit := &store.Commit{Partition: store.Shard(c.shard)}
		for _, row := range c.rows {
			commit.Rows = append(commit.Rows, store.Row{Value: []byte(row)})
		}
		if got := Protects(commit); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
