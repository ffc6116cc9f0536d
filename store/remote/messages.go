// Package remote lets a process use the store of another one. Store sends each call as a request, and Server answers it from a real store.
// The caller provides the connection between them. Edges use it to reach the embedded store of their owner (docs/edges.md).
//
// Begin with Store.call and Server.Handle.
package remote

import (
	"errors"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Version is the version of requests and replies. Both ends must have the same.
const Version = 1

// method names a method of store.Store.
type method uint8

const (
	methodMeta method = iota + 1
	methodCreate
	methodCommit
	methodHead
	methodRow
	methodRows
	methodJournal
	methodBlocks
	methodPutSnapshot
	methodSnapshot
	methodHealth
)

// request holds the arguments of one call. Each method uses only some fields.
type request struct {
	Board     string // see NewServer
	Server    uint64 // the ID of the Server that the Store has accepted; 0 accepts any
	Method    method
	Partition store.Partition
	Block     board.BlockID
	Key       string // Row: the key. Rows: the page begins after it
	Version   uint64 // Journal: the first version. Snapshot: the highest
	Entries   int    // Journal: the size of the page
	Meta      store.Meta
	Commit    store.Commit
	Snapshot  store.Snapshot
}

// reply holds the results of one call. A page may hold both items and the error that came after them.
type reply struct {
	Server    uint64 // the Server's ID
	Restarted bool   // the request names another Server, so it was refused
	Err       *storeError
	Meta      store.Meta
	Applied   bool
	Head      store.Head
	Value     []byte
	Rows      []store.Row
	Entries   []store.JournalEntry
	More      bool // another page follows; for a journal, Head says where it ends now
	Blocks    []board.BlockID
	Snapshot  store.Snapshot
	FreeBytes uint64
	Tight     bool // Health.LowSpace; gob sends the field name, so it cannot change
}

// sentinels are the errors that errors.Is still finds at the other end. Replies contain their indexes, so add new ones at the end.
var sentinels = []error{
	store.ErrUnknown, store.ErrNotFound, store.ErrCorrupt, store.ErrFormat, store.ErrLocked,
	store.ErrExists, store.ErrInvalid, store.ErrFull, store.ErrBusy, store.ErrClosed,
}

// storeError is an error of the real store.
type storeError struct {
	Text  string
	Wraps uint64 // bit i is set if the error wraps sentinels[i]
}

func newStoreError(err error) *storeError {
	e := &storeError{Text: err.Error()}
	for i, sentinel := range sentinels {
		if errors.Is(err, sentinel) {
			e.Wraps |= 1 << i
		}
	}
	return e
}

func (e *storeError) Error() string { return e.Text }

func (e *storeError) Unwrap() (wrapped []error) {
	for i, sentinel := range sentinels {
		if e.Wraps&(1<<i) != 0 {
			wrapped = append(wrapped, sentinel)
		}
	}
	return wrapped
}
