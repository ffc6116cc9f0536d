package people

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/store"
)

// The rows are JSON under these keys. A hash picks the partition of each. Rows are never deleted.
//
//	user/<user's ID>           claimRecord
//	name/<hash of a skeleton>  holder: who has reserved the names that look like this
//	link/<entry's ID>          holder: whose link it is. The ID begins with the number of the user's partition
//	account/<hash of its ID>   holder: whose account it is

// claimRecord is the row of a user who has claimed a name. After an erasure it has neither a name nor any of the proofs.
type claimRecord struct {
	Name   board.Name `json:"name,omitempty"`
	Link   string     `json:"link,omitempty"` // the entry's ID
	SignIn string     `json:"sign_in,omitempty"`
	AtMs   int64      `json:"at_ms,omitempty"`   // when the user arrived
	UsedMs int64      `json:"used_ms,omitempty"` // when they claimed the name
	WaitMs int64      `json:"wait_ms,omitempty"`

	// The proofs by which the user gets the name again without a token. All are hashes.
	Account  string `json:"account,omitempty"`
	Password string `json:"password,omitempty"`
	Address  string `json:"address,omitempty"`
	// Reissued is set once the address has served as a proof. Strangers at that address may then have a token.
	Reissued bool `json:"reissued,omitempty"`
}

// entry returns the entry that the claim has made.
func (c *claimRecord) entry(user board.UserID) *board.NameEntry {
	return &board.NameEntry{ID: c.Link, User: user, SignIn: c.SignIn, AtMs: c.AtMs, UsedMs: c.UsedMs, WaitMs: c.WaitMs}
}

// holder is the row that leads from a name, a link or an account to a user.
// Names that the journal gives out have the zero holder. That keeps claims away from them, and the journal decides among its own events.
type holder struct {
	User    board.UserID `json:"user,omitempty"`
	Address string       `json:"address,omitempty"` // see board.Claim
	Erased  bool         `json:"erased,omitempty"`  // the name's user was erased, and nobody gets it again
}

func userKey(user board.UserID) store.ClaimKey {
	return store.ClaimKey{Partition: store.Claims(userPartition(user)), Key: store.UserPrefix + string(user)}
}

func userPartition(user board.UserID) uint8 { return sha256.Sum256([]byte(user))[0] }

// nameKeys returns the keys that a name has to reserve. They are in the same order for everybody, so one of two rivals wins.
func nameKeys(name board.Name) (keys []store.ClaimKey) {
	for _, skeleton := range names.Skeletons(name) {
		keys = append(keys, hashedKey(store.NamePrefix, skeleton))
	}
	return keys
}

func accountKey(account string) store.ClaimKey { return hashedKey(store.AccountPrefix, account) }

func hashedKey(prefix, text string) store.ClaimKey {
	sum := sha256.Sum256([]byte(text))
	return store.ClaimKey{Partition: store.Claims(sum[0]), Key: prefix + base64.RawURLEncoding.EncodeToString(sum[1:17])}
}

// linkID returns the ID of the entry that a user gets for a board.Claim with the ID claimID.
func linkID(user board.UserID, claimID string) string {
	return hex.EncodeToString([]byte{userPartition(user)}) + claimID[2:]
}

// linkKey returns false if id is no ID of an entry.
func linkKey(id string) (store.ClaimKey, bool) {
	raw, err := hex.DecodeString(id)
	if err != nil || len(raw) != idBytes {
		return store.ClaimKey{}, false
	}
	return store.ClaimKey{Partition: store.Claims(raw[0]), Key: store.LinkPrefix + id}, true
}

func encodeRecord[R claimRecord | holder | feature.Hold](record R) []byte {
	value, err := json.Marshal(record)
	if err != nil {
		panic(err) // records hold only strings and numbers
	}
	return value
}

// decodeRecord takes the results of a read. It returns nil for a row that does not exist.
func decodeRecord[R claimRecord | holder | feature.Hold](value []byte, err error) (*R, error) {
	if value == nil || err != nil {
		return nil, err
	}
	record := new(R)
	if err := json.Unmarshal(value, record); err != nil {
		return nil, fmt.Errorf("people: decode a row: %w: %w", store.ErrCorrupt, err)
	}
	return record, nil
}
