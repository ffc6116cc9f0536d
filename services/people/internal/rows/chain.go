package rows

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/store"
)

// ChainRowsMax is how many rows one skeleton can have. Further names with that skeleton count as taken.
const ChainRowsMax = 8

// Chain is the rows of one skeleton, as one name sees them. Nearly all chains have a single row.
//
// A name passes the rows with other traits, and takes the first free one, as in a hash table with linear probing.
// So of two names with one skeleton, the later one always meets the row of the earlier one.
type Chain struct {
	skeleton string
	traits   names.Traits
}

// Chains returns the chains in which a name has to reserve a row, at least one.
// They are in the same order for everybody, so one of two simultaneous reservations succeeds.
func Chains(name board.Name) []Chain {
	var chains []Chain
	traits := names.TraitsOf(name)
	for _, skeleton := range names.Skeletons(name) {
		chains = append(chains, Chain{skeleton: skeleton, traits: traits})
	}
	return chains
}

// LookupChain returns the chain in which to look a name up. A reservation writes to all Chains, so one is enough.
func LookupChain(name board.Name) Chain { return Chains(name)[0] }

// Key returns the key of the row at a position, which counts from 0.
func (c Chain) Key(position int) store.ClaimKey {
	if position == 0 {
		return hashedKey(store.NamePrefix, c.skeleton)
	}
	return hashedKey(store.NamePrefix, fmt.Sprintf("%s\n%d", c.skeleton, position)) // no skeleton has a line break
}

// EndsAt reports whether the name cannot have a row after this one. No name passes a row without traits.
func (c Chain) EndsAt(h *Holder) bool { return h.Traits == "" || h.Traits == c.traits }

// IsDistinct reports whether people can tell the name from that of a row.
func (c Chain) IsDistinct(h *Holder) bool { return c.traits.Distinct(h.Traits) }

// HolderReader is Table.GetHolder or Table.LoadHolder.
type HolderReader func(context.Context, store.ClaimKey) (*Holder, error)

// NameRow is a row of a chain.
type NameRow struct {
	Holder
	Key      store.ClaimKey
	Distinct bool // see Chain.IsDistinct
}

// ReadChains returns the rows of the chains, up to those at which they end.
func ReadChains(ctx context.Context, read HolderReader, chains ...Chain) ([]NameRow, error) {
	var found []NameRow
	for _, chain := range chains {
		for position := range ChainRowsMax {
			key := chain.Key(position)
			holder, err := read(ctx, key)
			if err != nil {
				return nil, err
			}
			if holder == nil {
				break
			}
			found = append(found, NameRow{Holder: *holder, Key: key, Distinct: chain.IsDistinct(holder)})
			if chain.EndsAt(holder) {
				break
			}
		}
	}
	return found, nil
}
