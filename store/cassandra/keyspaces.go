package cassandra

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

const (
	// boardKeyspaceList finds the keyspaces of placed by a column that is typical of its table board.
	boardKeyspaceList = "SELECT keyspace_name FROM system_schema.columns " +
		"WHERE table_name = 'board' AND column_name = 'created_at_ms' ALLOW FILTERING"
	boardIdentityRead = "SELECT epoch, created_at_ms FROM KEYSPACE.board WHERE id = ?"
)

// OtherBoard describes the board in another keyspace of the same Cassandra.
type OtherBoard struct {
	Keyspace    string
	Epoch       uint64 // see store.Meta
	CreatedAtMs int64  // see store.Meta
	Err         error  // why Epoch and CreatedAtMs could not be read
}

// OtherBoards returns the boards in the other keyspaces, sorted by keyspace. It reads one row of each.
func (s *Store) OtherBoards(ctx context.Context) ([]OtherBoard, error) {
	var keyspaces []string
	err := s.request(ctx, requestKind{op: opMeta}, "list the keyspaces", func() error {
		rows := s.query(ctx, boardKeyspaceList).Consistency(gocql.One).Iter()
		var name string
		for rows.Scan(&name) {
			if name != s.keyspace && keyspaceName.MatchString(name) {
				keyspaces = append(keyspaces, name)
			}
		}
		return rows.Close()
	})
	if err != nil {
		return nil, err
	}
	slices.Sort(keyspaces)
	var boards []OtherBoard
	for _, keyspace := range keyspaces {
		b := s.readOtherBoard(ctx, keyspace)
		if !errors.Is(b.Err, store.ErrNotFound) { // a keyspace can have the tables, but no board yet
			boards = append(boards, b)
		}
	}
	return boards, ctx.Err()
}

func (s *Store) readOtherBoard(ctx context.Context, keyspace string) OtherBoard {
	b := OtherBoard{Keyspace: keyspace}
	var epoch int64
	stmt := strings.Replace(boardIdentityRead, "KEYSPACE", keyspace, 1)
	b.Err = s.request(ctx, requestKind{op: opMeta}, "read the board's description", func() error {
		return s.query(ctx, stmt, boardID).Consistency(s.quorumLevel()).Scan(&epoch, &b.CreatedAtMs)
	})
	b.Epoch = uint64(epoch)
	return b
}
