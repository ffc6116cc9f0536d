package cassandra

import (
	"fmt"
	"iter"
	"strings"
)

// schemaVersion is stored in the comment of the table board. Raise it when older releases would use the tables
// incorrectly. Adding a column does not require that.
const schemaVersion = 1

// schemaCommentFormat is the comment of the table board, with a place for schemaVersion.
const schemaCommentFormat = "placed schema %d"

// table describes one table. CreateSchema creates it, and Open checks its columns.
type table struct {
	name    string
	columns string   // in CQL: the columns, and last the primary key
	options string   // in CQL: what follows WITH
	added   []string // the columns that older releases did not create; CreateSchema adds them
}

// tables is the schema.
//
// The tables board, shards and journals get only conditional writes, whose timestamps come from Paxos. A plain write,
// a delete or a TTL would take its timestamp from a clock, and could undo or hide a commit.
// Only rewrite.go deletes from them, conditionally.
//
// In shards and journals, the head is in static columns, which belong to the partition and not to a row. So one batch
// in one partition can write both the head and the rows.
//
// The tables blocks and snapshots get only plain writes. They hold data that never decides a commit.
var tables = []table{
	{
		// One row, with the board's description. See meta.go.
		name: boardTable,
		columns: "id text, format int, epoch bigint, shards int, data_centre text, created_at_ms bigint, " +
			"serial_consistency text, PRIMARY KEY (id)",
		options: fmt.Sprintf("comment = '"+schemaCommentFormat+"'", schemaVersion),
		added:   []string{"serial_consistency"},
	},
	{
		// The shards and the partitions of claims. The column shard is store.Partition.Index.
		// A partition of claims has an index that no shard uses; see store.Claims.
		name: "shards",
		columns: "shard int, key text, head_version bigint static, head blob static, value blob, " +
			"PRIMARY KEY (shard, key)",
	},
	{
		// A row for each entry of a journal. The column journal is the partition's name. See bucket.go.
		name: "journals",
		columns: "journal text, bucket int, version bigint, head_version bigint static, head blob static, " +
			"value blob, PRIMARY KEY ((journal, bucket), version)",
		options: "CLUSTERING ORDER BY (version ASC)",
	},
	{
		// The list of the blocks that have commits. See blocks.go.
		name:    "blocks",
		columns: "board text, block int, seen boolean, PRIMARY KEY (board, block)",
	},
	{
		// A few snapshots of each block. The column block is a board.BlockID. See snapshots.go.
		// One more partition, rosterBlock, holds the list of the running placed nodes. See roster.go.
		name:    "snapshots",
		columns: "block int, slot int, version bigint, data blob, PRIMARY KEY (block, slot)",
	},
}

const (
	// boardTable is the name of the table with the board's description.
	boardTable = "board"
	// boardID is the partition key in the tables board and blocks. Each of them has only this one partition.
	boardID = "board"
)

// columnTypes yields the columns with their types.
func (t *table) columnTypes() iter.Seq2[string, string] {
	return func(yield func(name, typ string) bool) {
		columns, _, _ := strings.Cut(t.columns, ", PRIMARY KEY")
		for column := range strings.SplitSeq(columns, ", ") {
			words := strings.Fields(column) // the name, the type, and perhaps "static"
			if !yield(words[0], words[1]) {
				return
			}
		}
	}
}
