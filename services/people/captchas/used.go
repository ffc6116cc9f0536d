// Package captchas records in the store which captcha tokens are used up, so that a token passes on one node only.
// The captcha's provider rejects a used token too, but its servers need a moment to agree on that.
//
// The hash of a token selects one of a fixed number of rows. A row lists the newest uses of its tokens, and a
// conditional write adds one. Nothing depends on a clock. Begin reading at UsedTokens.MarkUsed.
package captchas

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/store"
)

const (
	// The store has 256 partitions for claims, which are rows with conditional writes.
	// rowsPerPartition thus gives 4,096 rows. Together they hold at most 2 MiB.
	rowsPerPartition = 16
	// usesPerRow is how many uses a row holds. One more evicts the oldest.
	// From then on, only the provider rejects the evicted token.
	// On average that takes 131,072 later newcomers, while a token is valid for only five minutes.
	// Keep a row below 682 bytes: a restore writes 48 rows in one commit.
	usesPerRow = 32
	// attemptsMax is how often MarkUsed tries a write whose outcome is unknown. Then it returns the error.
	attemptsMax = 3
)

// A use is stored as a short hash of the token, followed by a random ID of the call of MarkUsed.
const (
	hashBytes   = 8
	callIDBytes = 8
	useBytes    = hashBytes + callIDBytes
)

// UsedTokens is the record of used tokens that all nodes share. It is safe for concurrent use.
type UsedTokens struct {
	store store.Store
}

// NewUsedTokens returns the record in a store.
func NewUsedTokens(st store.Store) *UsedTokens {
	return &UsedTokens{store: st}
}

// MarkUsed records a token as used. Among all calls with this token on all nodes, at most one returns true.
// After an error, the token may or may not be recorded.
func (u *UsedTokens) MarkUsed(ctx context.Context, token string) (first bool, err error) {
	row, hash := locate(token)
	callID := make([]byte, callIDBytes)
	rand.Read(callID)
	ownUse := slices.Concat(hash, callID)

	for range attemptsMax {
		first, err = u.add(ctx, row, ownUse)
		if !errors.Is(err, store.ErrUnknown) {
			break
		}
	}
	if err != nil {
		return false, fmt.Errorf("record a used captcha: %w", err)
	}
	return first, nil
}

// add writes a use, unless the row has one of the same token. It reports whether the row then has ownUse.
// So it is safe to repeat: the call's ID tells its own earlier write from that of another call.
func (u *UsedTokens) add(ctx context.Context, row store.ClaimKey, ownUse []byte) (bool, error) {
	hash := ownUse[:hashBytes]
	addIfUnused := func(uses []byte) []byte {
		if findUse(uses, hash) != nil {
			return nil // leaves the row as it is
		}
		newestFirst := slices.Concat(ownUse, uses)
		return newestFirst[:min(len(newestFirst), usesPerRow*useBytes)]
	}
	uses, err := row.ReadConfirmed(ctx, u.store)
	if err != nil {
		return false, err
	}
	uses, err = row.Update(upkeep.Mark(ctx), u.store, uses, addIfUnused)
	if err != nil {
		return false, err
	}
	return bytes.Equal(findUse(uses, hash), ownUse), nil
}

// locate returns the row of a token, and the short hash that stands for the token there.
func locate(token string) (row store.ClaimKey, hash []byte) {
	sum := sha256.Sum256([]byte(token))
	row = store.ClaimKey{
		Partition: store.Claims(sum[0]),
		Key:       fmt.Sprintf("%s%d", store.CaptchaPrefix, sum[1]%rowsPerPartition),
	}
	return row, sum[len(sum)-hashBytes:]
}

// findUse returns the use of the token with this hash, or nil if the row's value has none.
func findUse(uses, hash []byte) []byte {
	for use := range slices.Chunk(uses, useBytes) {
		if bytes.HasPrefix(use, hash) {
			return use
		}
	}
	return nil
}
