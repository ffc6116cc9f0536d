package backup

import (
	"context"
	"fmt"
	"io"
	"math"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// Digest returns a hash that changes when the board does, but not when nodes only start, stop or hand shards over.
// If a board still has the digest that it had before a copy began, that copy has every change.
//
// It reads the heads, the jobs and the claims. It skips the users' rows, because a placement or a ban also changes
// an outbox or a journal. Like a copy, it yields to placements.
func Digest(ctx context.Context, st store.Store) (uint64, error) {
	var blocks []board.BlockID
	if err := retry(ctx, func() (err error) { blocks, err = st.Blocks(ctx); return err }); err != nil {
		return 0, err
	}
	partitions := []store.Partition{store.Settings(), store.People(), store.Groups(), store.BanIndex()}
	for shard := range board.Shards {
		partitions = append(partitions, store.Shard(shard))
	}
	for _, b := range blocks {
		partitions = append(partitions, store.Block(b))
	}
	for n := range math.MaxUint8 + 1 { // every partition of claims
		partitions = append(partitions, store.Claims(uint8(n)))
	}
	var sum atomic.Uint64 // a sum does not depend on the order of the reads
	err := forEach(ctx, partitions, func(ctx context.Context, p store.Partition) error {
		defer worker.Pause(ctx, time.Now())
		hash := xxhash.New()
		if err := hashPartition(ctx, st, p, hash); err != nil {
			return err
		}
		sum.Add(hash.Sum64())
		return nil
	})
	return sum.Load(), err
}

func hashPartition(ctx context.Context, st store.Store, p store.Partition, hash io.Writer) error {
	fmt.Fprintln(hash, p)
	if p.Class == store.ClassClaims {
		return hashRows(ctx, st, p, hash)
	}
	head, err := st.Head(ctx, p)
	if err != nil {
		return err
	}
	if p.IsJournal() {
		fmt.Fprintln(hash, head.Version)
		return nil
	}
	// A shard's version also grows with upkeep, so only its outbox counts.
	state, err := store.DecodeShardState(int(p.Index), head.State)
	if err != nil {
		return err
	}
	for _, record := range state.Outbox {
		fmt.Fprintln(hash, record.Ticket)
	}
	if p.Index == board.OpsShard { // its rows are the jobs
		return hashRows(ctx, st, p, hash)
	}
	return nil
}

func hashRows(ctx context.Context, st store.Store, p store.Partition, hash io.Writer) error {
	for row, err := range st.Rows(ctx, p, "") {
		if err != nil {
			return err
		}
		isUpkeep := strings.HasPrefix(row.Key, store.HookPrefix) || strings.HasPrefix(row.Key, store.CaptchaPrefix)
		if !isUpkeep {
			fmt.Fprintf(hash, "%s %d %s", row.Key, len(row.Value), row.Value)
		}
	}
	return nil
}
