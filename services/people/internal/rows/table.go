package rows

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/services/people/internal/named"
	"github.com/placed-board/placed/store"
)

const (
	// CachedDefault is how many rows a Table keeps in memory by default. It evicts the least recently used.
	CachedDefault = 1 << 17
	// missingFor is how long a node remembers that a row does not exist.
	// So a newly chosen name can take that long to show on other nodes.
	missingFor = named.TrustedFor
)

// Table reads and writes the rows of one board. It is safe for concurrent use.
//
// The methods named Get try the cache and the set of named users first. Those named Load always read the store.
// Both return nil for a row that does not exist.
type Table struct {
	store store.Store
	cache *lru.Cache[store.ClaimKey, cachedRow]
	named *named.Set // may be nil
}

// cachedRow is a row's value, or a note that the row does not exist.
type cachedRow struct {
	value        []byte
	missingUntil time.Time // when the note expires; zero if the row exists
}

func missingRow() cachedRow { return cachedRow{missingUntil: time.Now().Add(missingFor)} }

func (r cachedRow) exists() bool { return r.missingUntil.IsZero() }

func (r cachedRow) expired() bool { return !r.exists() && !time.Now().Before(r.missingUntil) }

// NewTable returns a table that keeps a number of rows in memory; 0 means CachedDefault.
// namedUsers may be nil, unless a node that runs on the same store has such a set.
func NewTable(st store.Store, cached int, namedUsers *named.Set) *Table {
	cache, err := lru.New[store.ClaimKey, cachedRow](cmp.Or(cached, CachedDefault))
	if err != nil {
		panic(err) // only a size below 1 fails
	}
	return &Table{store: st, cache: cache, named: namedUsers}
}

// GetClaim returns a user's row.
func (t *Table) GetClaim(ctx context.Context, user board.UserID) (*Claim, error) {
	return decodeResult[Claim](t.Get(ctx, UserKey(user)))
}

// LoadClaim returns a user's row.
func (t *Table) LoadClaim(ctx context.Context, user board.UserID) (*Claim, error) {
	return decodeResult[Claim](t.Load(ctx, UserKey(user)))
}

// GetHolder returns the row of a name, a link or an account.
func (t *Table) GetHolder(ctx context.Context, key store.ClaimKey) (*Holder, error) {
	return decodeResult[Holder](t.Get(ctx, key))
}

// LoadHolder returns the row of a name, a link or an account.
func (t *Table) LoadHolder(ctx context.Context, key store.ClaimKey) (*Holder, error) {
	return decodeResult[Holder](t.Load(ctx, key))
}

// InsertHolder writes a row unless it exists. It returns what the row holds afterwards.
func (t *Table) InsertHolder(ctx context.Context, key store.ClaimKey, holder Holder) (*Holder, error) {
	return decodeResult[Holder](t.update(ctx, key, store.Insert(Encode(holder))))
}

// InsertClaim writes a user's row and the row of its link, unless the user has a row.
// It returns what the user's row holds afterwards.
func (t *Table) InsertClaim(ctx context.Context, user board.UserID, claim Claim) (*Claim, error) {
	link, _ := LinkKey(claim.Link)
	linkRow := store.Row{Key: link.Key, Value: Encode(Holder{User: user})}
	return decodeResult[Claim](t.update(ctx, UserKey(user), store.Insert(Encode(claim)), linkRow))
}

// InsertName writes a user's row with only a name, unless the user has a row. It returns what the row holds afterwards.
func (t *Table) InsertName(ctx context.Context, user board.UserID, name board.Name) (*Claim, error) {
	return decodeResult[Claim](t.update(ctx, UserKey(user), store.Insert(Encode(Claim{Name: name}))))
}

// ChangeClaim changes a user's row. If the user has none, it changes an empty row and inserts that.
// A later claim cannot replace that row, because claims only insert.
func (t *Table) ChangeClaim(ctx context.Context, user board.UserID, change func(*Claim)) error {
	_, err := t.update(ctx, UserKey(user), func(current []byte) []byte {
		before, _ := Decode[Claim](current) // a corrupt row is replaced
		var after Claim
		if before != nil {
			after = *before
		}
		change(&after)
		if before != nil && *before == after {
			return nil
		}
		return Encode(after)
	})
	return err
}

// EraseHolder marks a name's row as erased, if it is the user's. The row then no longer says whose it was.
// Load the row first, because the cache may remember it as missing.
func (t *Table) EraseHolder(ctx context.Context, key store.ClaimKey, user board.UserID, wasGuest bool) error {
	_, err := t.update(ctx, key, func(current []byte) []byte {
		holder, _ := Decode[Holder](current)
		if holder == nil || holder.User != user {
			return nil
		}
		return Encode(Holder{Erased: true, Traits: holder.Traits, Invited: wasGuest})
	})
	return err
}

// Evict removes a row from the cache.
func (t *Table) Evict(key store.ClaimKey) { t.cache.Remove(key) }

// NoteMissing tells the cache that a row does not exist, unless the cache knows the row.
func (t *Table) NoteMissing(key store.ClaimKey) {
	t.cache.ContainsOrAdd(key, missingRow())
}

// Get returns the value of any row.
func (t *Table) Get(ctx context.Context, key store.ClaimKey) ([]byte, error) {
	if row, cached := t.cache.Get(key); cached && !row.expired() {
		return row.value, nil
	}
	if user, covered := t.coveredUser(key); covered && !t.named.MayHaveRow(user) {
		return nil, nil
	}
	// This cheaper read may miss a write that is under way. The cache may miss such a write too, so callers expect that.
	value, err := key.ReadConfirmed(ctx, t.store)
	if err != nil {
		return nil, fmt.Errorf("people: read: %w", err)
	}
	t.remember(key, value)
	return value, nil
}

// Load returns the value of any row.
func (t *Table) Load(ctx context.Context, key store.ClaimKey) ([]byte, error) {
	value, err := key.Read(ctx, t.store)
	if err != nil {
		return nil, fmt.Errorf("people: read: %w", err)
	}
	t.remember(key, value)
	return value, nil
}

// coveredUser returns the user whose Claim has this key. It returns false for other keys, or if the table has no set.
func (t *Table) coveredUser(key store.ClaimKey) (board.UserID, bool) {
	user, isClaim := strings.CutPrefix(key.Key, store.UserPrefix)
	return board.UserID(user), isClaim && t.named != nil
}

// remember caches the result of a read.
func (t *Table) remember(key store.ClaimKey, value []byte) {
	if value != nil {
		t.cache.Add(key, cachedRow{value: value})
		return
	}
	row, cached := t.cache.Peek(key)
	insertedMeanwhile := cached && row.exists()
	if !insertedMeanwhile {
		t.cache.Add(key, missingRow())
	}
}

// update changes a row, writes the other rows in the same commit, and returns the row's value afterwards.
//
// After an unknown outcome, it reads the row again and starts over. So change must return nil for its own result.
// An error wraps board.ErrUnknown if the row may have changed.
func (t *Table) update(
	ctx context.Context, key store.ClaimKey, change store.RowChange, others ...store.Row,
) ([]byte, error) {
	maybeApplied := false
	fail := func(err error) ([]byte, error) {
		if maybeApplied {
			return nil, fmt.Errorf("people: %w: %w", board.ErrUnknown, err)
		}
		return nil, fmt.Errorf("people: write: %w", err)
	}
	current, err := t.Get(ctx, key) // if the cache is outdated, the first commit fails
	if err != nil {
		return fail(err)
	}
	if user, covered := t.coveredUser(key); covered && current == nil {
		if err := t.named.Announce(ctx, user); err != nil {
			return fail(err)
		}
	}
	var backoff journal.Backoff
	for {
		value, err := key.Update(ctx, t.store, current, change, others...)
		if err == nil {
			if !bytes.Equal(value, current) {
				t.cache.Add(key, cachedRow{value: value})
			}
			return value, nil
		}
		if !errors.Is(err, store.ErrUnknown) {
			return fail(err)
		}
		maybeApplied = true
		if err := backoff.Sleep(ctx); err != nil {
			return fail(err)
		}
		current, err = t.Load(ctx, key)
		if err != nil {
			return fail(err)
		}
	}
}

// decodeResult takes both results of a read or a write, and decodes the value unless that has failed.
func decodeResult[R Record](value []byte, err error) (*R, error) {
	if err != nil {
		return nil, err
	}
	return Decode[R](value)
}
