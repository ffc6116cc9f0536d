package cassandra

import (
	"fmt"
	"iter"
	"strings"
)

// schemaVersion is stored in the comment of the table board. Raise it when older programs would use the tables
// incorrectly. Adding a column does not require that.
const schemaVersion = 1

// schemaCommentFormat is the comment of the table board.
const schemaCommentFormat = "placed schema %d"

// table is one table of the schema; the columns are checked at Open.
type table struct {
	name    string
	columns string // as CQL
	options string
	added   []string // columns that tables of older programs lack: CreateSchema adds them
}

// The tables shards, journals and board get only conditional writes. A plain write, a delete or a TTL there
// takes its timestamp from a clock and not from the Paxos ballot, and could undo or shadow a commit. Their partitions carry
// the head in static columns, so that one batch in one partition moves the head and writes the rows, or does nothing.
//
// The other tables are derived or idempotent and see plain writes only.
var tables = []table{
	{
		name:    boardID, // one row
		columns: "id text, format int, epoch bigint, shards int, data_centre text, created_at_ms bigint, serial_consistency text, PRIMARY KEY (id)",
		options: fmt.Sprintf("comment = '"+schemaCommentFormat+"'", schemaVersion),
		added:   []string{"serial_consistency"},
	},
	{
		name:    "shards", // a row for each user or job, replaced in place; from shard 256 on, the rows of store.Claims
		columns: "shard int, key text, head_version bigint static, head blob static, value blob, PRIMARY KEY (shard, key)",
	},
	{
		name: "journals", // a row for each commit; journal is a partition's name, bucket is (version-1)/4096
		columns: "journal text, bucket int, version bigint, head_version bigint static, head blob static, value blob, " +
			"PRIMARY KEY ((journal, bucket), version)",
		options: "CLUSTERING ORDER BY (version ASC)",
	},
	{
		name:    "blocks", // a row is added before a block's first commit; seen is set once that commit was applied
		columns: "board text, block int, seen boolean, PRIMARY KEY (board, block)",
	},
	{
		name:    "snapshots", // of a block (row*256 + column); the slots are overwritten in turn
		columns: "block int, slot int, version bigint, data blob, PRIMARY KEY (block, slot)",
	},
}

// boardID is the name of the table board and the key of its only row, and of the only partition of the table blocks.
const boardID = "board"

// columnTypes yields the columns with their types.
func (t *table) columnTypes() iter.Seq2[string, string] {
	return func(yield func(name, typ string) bool) {
		columns, _, _ := strings.Cut(t.columns, ", PRIMARY KEY")
		for c := range strings.SplitSeq(columns, ", ") {
			words := strings.Fields(c)
			if !yield(words[0], words[1]) {
				return
			}
		}
	}
}
