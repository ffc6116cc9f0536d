// Package rows stores the names of players and guests, as rows in the partitions of store.Claims.
// A node reads them on demand, and keeps a cache.
//
// The rows are JSON under these keys. A hash picks the partition of each. Rows are never deleted.
//
//	user/<user's ID>           Claim
//	name/<hash of a skeleton>  Holder: who has reserved the names that look like this
//	link/<entry's ID>          Holder: whose link it is. The ID begins with the number of the user's partition
//	account/<hash of its ID>   Holder: whose account it is
//
// A skeleton is a form of a name that names which look alike have in common (package names).
// Real names such as Ian and Lan share one too. Each gets a row of its own in the skeleton's Chain.
//
// Begin with Claim and Holder, then read Table.
package rows

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/store"
)

// Claim is the row of a user who has claimed a name. After an erasure it has neither a name nor any of the proofs.
// If the name came with an entry in the journal, such as an invite, the row has only the name.
type Claim struct {
	Name   board.Name `json:"name,omitempty"`
	Link   string     `json:"link,omitempty"` // the entry's ID
	SignIn string     `json:"sign_in,omitempty"`
	AtMs   int64      `json:"at_ms,omitempty"`   // when the user arrived
	UsedMs int64      `json:"used_ms,omitempty"` // when they claimed the name
	WaitMs int64      `json:"wait_ms,omitempty"` // how long after AtMs they may place a first tile

	// The proofs by which the user gets the name again without a token. All are hashes.
	Account  string `json:"account,omitempty"`
	Password string `json:"password,omitempty"`
	Address  string `json:"address,omitempty"`
	// Reissued is set once the address has served as a proof. Strangers at that address may then have a token.
	Reissued bool `json:"reissued,omitempty"`
}

// Entry returns the entry that the claim has made.
func (c *Claim) Entry(user board.UserID) *board.NameEntry {
	return &board.NameEntry{ID: c.Link, User: user, SignIn: c.SignIn, AtMs: c.AtMs, UsedMs: c.UsedMs, WaitMs: c.WaitMs}
}

// Blanked returns what an erasure leaves of the claim.
func (c *Claim) Blanked() Claim {
	return Claim{Link: c.Link, SignIn: c.SignIn, AtMs: c.AtMs, UsedMs: c.UsedMs}
}

// Holder is the row that leads from a name, a link or an account to a user.
//
// Names that stand in the journal have a Holder without a user. That keeps claims away from them,
// and the journal decides among its own events.
type Holder struct {
	User    board.UserID `json:"user,omitempty"`
	Address string       `json:"address,omitempty"` // a hash of the network address of a bot
	Erased  bool         `json:"erased,omitempty"`  // the name's user was erased, and nobody gets it again
	Traits  names.Traits `json:"traits,omitempty"`  // of the name. Releases up to 0.5.0 store none

	// Invited is set if the user's ID was generated for an entry in the journal.
	// After an erasure, it says instead that the user was an invited guest.
	Invited bool `json:"invited,omitempty"`
}

// UserKey returns the key of a user's Claim.
func UserKey(user board.UserID) store.ClaimKey {
	return store.ClaimKey{Partition: store.Claims(userPartition(user)), Key: store.UserPrefix + string(user)}
}

func userPartition(user board.UserID) uint8 { return sha256.Sum256([]byte(user))[0] }

// AccountKey returns the key of an account's Holder.
func AccountKey(account string) store.ClaimKey { return hashedKey(store.AccountPrefix, account) }

// hashedKey takes the partition from the first byte of the text's hash, and the key from the next 16.
func hashedKey(prefix, text string) store.ClaimKey {
	sum := sha256.Sum256([]byte(text))
	return store.ClaimKey{
		Partition: store.Claims(sum[0]),
		Key:       prefix + base64.RawURLEncoding.EncodeToString(sum[1:17]),
	}
}

// LinkID returns the ID of the entry that a board.Claim makes: the claim's own ID, with the user's partition as its
// first byte. So one commit can write both the user's row and the link's.
func LinkID(c *board.Claim) string {
	firstByte := hex.EncodeToString([]byte{userPartition(c.User)})
	return firstByte + c.ID[len(firstByte):]
}

// LinkKey returns the key of a link's Holder, or false if id cannot be the ID of an entry.
func LinkKey(id string) (store.ClaimKey, bool) {
	raw, err := hex.DecodeString(id)
	if err != nil || len(raw) != event.IDBytes {
		return store.ClaimKey{}, false
	}
	return store.ClaimKey{Partition: store.Claims(raw[0]), Key: store.LinkPrefix + id}, true
}

// Record is what a row can hold.
type Record interface{ Claim | Holder }

// Encode returns the value of a row.
func Encode[R Record](record R) []byte {
	value, err := json.Marshal(record)
	if err != nil {
		panic(err) // records hold only strings and numbers
	}
	return value
}

// Decode reads the value of a row. It returns nil for nil, which is the value of a row that does not exist.
func Decode[R Record](value []byte) (*R, error) {
	if value == nil {
		return nil, nil
	}
	record := new(R)
	if err := json.Unmarshal(value, record); err != nil {
		return nil, fmt.Errorf("people: decode a row: %w: %w", store.ErrCorrupt, err)
	}
	return record, nil
}
