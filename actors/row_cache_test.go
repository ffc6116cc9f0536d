package actors

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

// storeReturningPlayers gives one shard the rows of players who have placed five tiles, long ago.
func storeReturningPlayers(data *mem.Data, shard, count int) (players []board.UserID) {
	row := store.UserRow{Turn: 5, AtMs: 1, SettingsVersion: 1, Sequence: 1}
	for i := 0; len(players) < count; i++ {
		id := board.UserID(fmt.Sprint("player-", i))
		if id.Shard() != shard {
			continue
		}
		players = append(players, id)
		data.Commit(&store.Commit{
			Partition: store.Shard(shard), Head: store.Head{Version: uint64(len(players)), Attempt: 1},
			Rows: []store.Row{{Key: string(id), Value: row.AppendTo(nil)}},
		})
	}
	return players
}

// Each read is a request to Cassandra. Neither a new session nor a placement needs one, also after a takeover.
func TestClusterPlacesWithoutReadingRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		const index = 3
		returning := storeReturningPlayers(net.store, index, 2*shard.ScanPageRows+10) // three pages
		var reads atomic.Int64
		var members []*member
		for _, address := range []string{"a:1", "b:1", "c:1"} {
			m := net.start(t, address, nil)
			m.node.scriptStore(func(call mem.Call) mem.Outcome {
				if call.Op == mem.OpRow {
					reads.Add(1)
				}
				return mem.Normal()
			})
			members = append(members, m)
		}
		placeThrough := func(via *testNode, id board.UserID, turn uint64) {
			var conn recordingConn
			session := via.Connect(&conn, player.Session{User: id})
			eventually(t, "the session hears its turn", func() bool {
				return conn.has(func(m wire.ServerMessage) bool { me, ok := m.(*wire.Me); return ok && me.Turn == turn })
			})
			via.wantAccepted(via.place(string(id), turn, turn, 3, 4))
			via.Disconnect(session)
		}
		for round := range uint64(2) {
			<-time.After(2 * time.Minute) // the scans and the cooldowns end
			reads.Store(0)
			for i := 0; i < len(returning); i += 20 {
				via := members[i%len(members)].node
				placeThrough(via, returning[i], 6+round)
				placeThrough(via, board.UserID(fmt.Sprint("newcomer-", round, i)), 1)
			}
			if got := reads.Load(); got != 0 {
				t.Errorf("round %d: %d reads of rows, want 0", round, got)
			}
			for i, m := range members {
				if m.node.router.OwnsShard(index) {
					m.kill()
					members = append(members[:i], members[i+1:]...)
					break
				}
			}
		}
	})
}

// If all shards scanned at once, they would slow the store just after a takeover (I10).
func TestScansLeaveTheStoreMostlyIdle(t *testing.T) {
	const pageTakes, watched = 100 * time.Millisecond, 10 * time.Second
	withNode(t, mem.NewShared(mem.NewData()), func(c *Config) { c.Node.Shared = true }, func(n *testNode) {
		var pages atomic.Int64
		n.scriptStore(func(call mem.Call) mem.Outcome {
			if call.Op != mem.OpRows || call.Partition == store.Shard(board.OpsShard) {
				return mem.Normal()
			}
			pages.Add(1)
			return mem.Normal().After(pageTakes)
		})
		<-time.After(watched)
		if got, atMost := pages.Load(), int64(watched/pageTakes/4); got > atMost {
			t.Errorf("%d pages in %v, want at most %d", got, watched, atMost)
		}
		eventually(t, "all shards have scanned", func() bool { return pages.Load() == board.UserShards })
	})
}
