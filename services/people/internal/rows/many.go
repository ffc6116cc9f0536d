package rows

import (
	"context"
	"fmt"
	"math"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// readsAtOnce is how many rows or partitions GetClaims reads at once.
	readsAtOnce = 16
	// singleReadsMax is how many rows of one partition GetClaims reads one by one. For more, it scans the partition.
	// That takes one request for 256 rows, but also reads the rows of all other users.
	singleReadsMax = 16
)

// GetClaims returns the rows of many users. It takes the rows that exist from the cache, and reads all others.
// After an error, the result has only some of them.
func (t *Table) GetClaims(ctx context.Context, users []board.UserID) (map[board.UserID]*Claim, error) {
	values := make([][]byte, len(users))
	var unread [math.MaxUint8 + 1][]int // indexes of users, by partition
	for i, user := range users {
		row, _ := t.cache.Get(UserKey(user))
		values[i] = row.value
		if row.value == nil {
			n := userPartition(user)
			unread[n] = append(unread[n], i)
		}
	}
	err := worker.InParallel(readsAtOnce, len(unread), func(n int) error {
		wanted := make(map[string][]byte, len(unread[n]))
		for _, i := range unread[n] {
			wanted[UserKey(users[i]).Key] = nil
		}
		err := t.readInto(ctx, store.Claims(uint8(n)), wanted)
		for _, i := range unread[n] {
			values[i] = wanted[UserKey(users[i]).Key]
		}
		return err
	})

	claims := make(map[board.UserID]*Claim, len(users))
	for i, user := range users {
		claim, corrupt := Decode[Claim](values[i])
		if corrupt != nil {
			err = corrupt
		}
		claims[user] = claim
	}
	return claims, err
}

// readInto reads users' rows of one partition. The map has their keys, and gets their values.
func (t *Table) readInto(ctx context.Context, partition store.Partition, wanted map[string][]byte) (err error) {
	if len(wanted) <= singleReadsMax {
		for key := range wanted {
			wanted[key], err = t.Load(ctx, store.ClaimKey{Partition: partition, Key: key})
			if err != nil {
				return err
			}
		}
		return nil
	}
	for row, err := range t.store.Rows(ctx, partition, store.UserPrefix) { // users' keys sort last
		if err != nil {
			return fmt.Errorf("people: list: %w", err)
		}
		if _, isWanted := wanted[row.Key]; isWanted {
			wanted[row.Key] = row.Value
			t.remember(store.ClaimKey{Partition: partition, Key: row.Key}, row.Value)
		}
	}
	return nil
}
