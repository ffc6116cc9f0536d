// Package store declares how placed keeps a board. Begin with Store and Commit.
//
// The store consists of partitions, which Class lists. Each has a version, and only numbered conditional commits change it. So if two
// nodes believe that they own a partition, only one of them can make its next version (I1, I2, I4). Snapshots are derived data, and plain
// writes may replace them. Only the partitions of claims have no owner and no version: there, a commit depends on the value of one row.
//
// Packages pebble, cassandra, remote and mem implement Store. Package storetest tests all of them in the same way.
//
// A Store sees only bytes; records.go and block_state.go define what they mean. ReplayBlock and Bans work with any Store.
// Package history has the other readers of journals.
package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"time"

	"github.com/placed-board/placed/board"
)

// Class says what a partition holds.
type Class uint8

// The classes of partitions. A new one has to be added to copyBoard in package backup.
const (
	ClassShard    Class = 1 // one row per user (the ops shard has one per clear or rollback), replaced in place
	ClassBlock    Class = 2 // a journal: one row per commit, kept forever
	ClassSettings Class = 3 // a journal of settings versions
	ClassPeople   Class = 4 // a journal of invites, names, accounts, roles and reports

	ClassCheckpoints Class = 5 // a journal of a block's past states, derived from the block's journal
	ClassBanIndex    Class = 6 // a journal of users for whom a ban was requested; their rows say whether it applies
	ClassClaims      Class = 7 // rows with the names that players have claimed (package people), and the parts of blobs
	ClassEvents      Class = 8 // a journal of all blocks' placements in one order, derived from the blocks' journals
	ClassGroups      Class = 9 // a journal of groups, their templates and their followers

	// ClassNamedUsers has journals of the users who are about to get a name. Copies of a board omit them.
	ClassNamedUsers Class = 10
)

// Partition identifies a part of the store with a version of its own, which only conditional commits change.
type Partition struct {
	Class Class
	Index uint16 // shard 0..64, board.BlockID, claims 256..511, named users 0..3, or 0
}

// Shard returns the partition of a shard.
func Shard(index int) Partition { return Partition{ClassShard, uint16(index)} }

// Block returns the partition of a block.
func Block(id board.BlockID) Partition { return Partition{ClassBlock, uint16(id)} }

// Settings returns the partition of the settings.
func Settings() Partition { return Partition{Class: ClassSettings} }

// People returns the partition of package people.
func People() Partition { return Partition{Class: ClassPeople} }

// claimsFirst is the lowest index of ClassClaims. The stores find rows by index alone, so these indexes must differ from the shards'.
const claimsFirst = 256

// Claims returns one of the 256 partitions with players' claims.
func Claims(n uint8) Partition { return Partition{ClassClaims, claimsFirst + uint16(n)} }

// Checkpoints returns the partition with the past states of a block.
func Checkpoints(id board.BlockID) Partition { return Partition{ClassCheckpoints, uint16(id)} }

// BanIndex returns the partition of the ban index.
func BanIndex() Partition { return Partition{Class: ClassBanIndex} }

// Events returns the partition of the event journal.
func Events() Partition { return Partition{Class: ClassEvents} }

// Groups returns the partition of package services/people/groups.
func Groups() Partition { return Partition{Class: ClassGroups} }

// NamedUsersJournals is how many partitions ClassNamedUsers has.
const NamedUsersJournals = 4

// NamedUsers returns one of the partitions of package services/people/internal/named.
func NamedUsers(n int) Partition { return Partition{ClassNamedUsers, uint16(n)} }

// String returns the partition's name, as "shard/17".
func (p Partition) String() string {
	switch p.Class {
	case ClassShard:
		return fmt.Sprintf("shard/%d", p.Index)
	case ClassBlock:
		return fmt.Sprintf("block/%d/%d", board.BlockID(p.Index).Col(), board.BlockID(p.Index).Row())
	case ClassSettings:
		return "settings"
	case ClassPeople:
		return "invites"
	case ClassCheckpoints:
		return "checkpoints/" + Block(board.BlockID(p.Index)).String()
	case ClassBanIndex:
		return "bans"
	case ClassEvents:
		return "events"
	case ClassGroups:
		return "groups"
	case ClassNamedUsers:
		return fmt.Sprintf("named-users/%d", p.Index)
	case ClassClaims:
		return fmt.Sprintf("claims/%d", int(p.Index)-claimsFirst)
	}
	return fmt.Sprintf("class%d/%d", p.Class, p.Index)
}

// Owner identifies the process that made a commit.
type Owner struct {
	Address         string // where the owner's node is reached; at most 128 bytes
	Incarnation     uint64 // random ID of the owner's process
	SettingsVersion uint64 // the settings under which the commit was made
}

// Head is the newest state of a partition, which every commit replaces. A partition without commits has the zero Head.
type Head struct {
	Version uint64 // number of the newest commit, from 1
	Attempt uint64 // random ID of the commit, the same in each retry; never 0
	Owner   Owner
	State   []byte // for a shard, its encoded ShardState; empty for a journal
}

// Row is one row of a commit.
type Row struct {
	Key   string // in a shard, the user's ID or the job's ID; empty in a journal
	Value []byte
}

// Limits and version of the storage format. A store refuses a write that exceeds a limit.
const (
	CommitRowBytesMax = 32 << 10 // the values of all rows of a commit together
	CommitRowsMax     = 256      // the rows of a commit
	RowKeyBytesMax    = 128
	HeadStateBytesMax = 512 * 112 // a full outbox: 512 entries of about 112 bytes
	BucketCommits     = 4096      // the Cassandra store splits a journal into buckets of this many commits
	OwnerAddressMax   = 128
	SnapshotBytesMax  = 1 << 20
)

// The layout number describes a store's keys and tables. It is not the board's format, which package migrate keeps.
const (
	// FormatVersion is the layout number. A store with another one is refused.
	FormatVersion = 2
	// FormatUpgraded takes the place of FormatVersion on the disk, once the board is migrated. It stands for the same
	// layout, so Meta never reports it. It only locks out the releases that do not check the board's format.
	FormatUpgraded = 100 + FormatVersion
)

// Commit is a conditional write. It makes version Head.Version of a partition if the current one is Head.Version-1. Its bytes and its attempt
// ID never change, so it can be retried.
type Commit struct {
	Partition Partition
	Head      Head
	Rows      []Row // exactly one for a journal
	// Expected takes the place of Head in a partition of claims, so that commits of different rows never conflict.
	// The commit applies if its first row has this value now. nil means that the row must not exist.
	Expected []byte
	// Upkeep marks a commit that holds no new decision of a person, such as one that only clears an outbox.
	// Package upkeep says why. The mark is not stored.
	Upkeep bool
}

// Result is the known outcome of a commit.
type Result struct {
	Applied bool // this call wrote the commit; if false, an earlier send may have
	Head    Head // if not Applied, the current head, unless the partition has none. Its Attempt identifies the commit that wrote it
}

// NewerFormat returns the error for data that a newer release has written. label names what is versioned.
func NewerFormat(label string, found, known int) error {
	return fmt.Errorf("store: %w: %s %d, this placed knows up to %d: start the newer placed", ErrFormat, label, found, known)
}

// Errors that callers tell apart.
var (
	// ErrUnknown wraps every failure after which a commit may or may not have been applied, now or later.
	ErrUnknown = errors.New("outcome unknown")
	// ErrNotFound means that there is no such row, snapshot or board.
	ErrNotFound = errors.New("not found")
	// ErrCorrupt means that stored bytes fail their checksum or do not decode.
	ErrCorrupt = errors.New("corrupt data")
	// ErrFormat means that another version of placed wrote the data, in a format that this one does not know.
	ErrFormat = errors.New("unsupported data format")
	// ErrLocked means that another process uses the data.
	ErrLocked = errors.New("data is in use by another process")
	// ErrExists means that the board exists already.
	ErrExists = errors.New("board exists")
	// ErrRestoring means that the store has only a part of a board, because a restore is running or was interrupted.
	ErrRestoring = errors.New("a restore has not finished")
	// ErrInvalid means that the caller broke the rules of Commit or Snapshot. Nothing was sent.
	ErrInvalid = errors.New("invalid call")
	// ErrFull means that there is no space left for data. Nothing was sent: try again later.
	ErrFull = errors.New("no space left for data")
	// ErrBusy means that the same operation is already running.
	ErrBusy = errors.New("busy")
	// ErrClosed means that the store was closed before the call. Nothing was sent.
	ErrClosed = errors.New("store is closed")
)

// Meta identifies a board and its storage format.
type Meta struct {
	Format      int    `json:"format"`
	Epoch       uint64 `json:"epoch"` // random, new at creation, restore and import
	Shards      int    `json:"shards"`
	DataCentre  string `json:"data_centre,omitempty"`
	CreatedAtMs int64  `json:"created_at_ms"` // a restore keeps it, and a reset renews it
}

// Snapshot is a block's derived state at a version.
type Snapshot struct {
	Version uint64
	Data    []byte // an encoded BlockState; the store adds and checks a CRC
}

// Health describes whether a store accepts writes.
type Health struct {
	FreeBytes uint64 // left for the store's data; 0 when not known
	LowSpace  bool   // space is low: new placements are refused, but those in an outbox are still written
	Err       error  // why writes cannot succeed at the moment, or nil

	// Avoided lists the store's hosts that get no requests while others work better, sorted by address.
	Avoided []AvoidedHost
}

// AvoidedHost is a machine of the store that does not work well.
type AvoidedHost struct {
	Address string // host:port
	Cause   string // completes a sentence whose subject is the host, such as "does not answer"
}

// Store keeps one board. All methods may be called from many goroutines.
type Store interface {
	// Meta returns the board's description, or ErrNotFound before Create.
	Meta(ctx context.Context) (Meta, error)
	// Create writes the description of a new board. It returns ErrExists if there already is one.
	Create(ctx context.Context, m Meta) error

	// Commit makes one conditional write. With a nil error, the result is final. An error that wraps ErrUnknown means that
	// the commit may have been applied, or may yet be: send the same commit again. With any other error this call has sent
	// nothing and never will. Examples are ErrInvalid (a bug in the caller), ErrFull, ErrClosed, and a ctx that was done before the start.
	// Earlier sends of the same commit may still be applied. The store keeps no reference to c after it returns.
	Commit(ctx context.Context, c *Commit) (Result, error)
	// Head returns the newest head of a partition, linearizable with commits; the zero Head when there is none.
	Head(ctx context.Context, p Partition) (Head, error)
	// Row returns a row of a partition that is no journal, linearizable with commits, or ErrNotFound.
	Row(ctx context.Context, p Partition, key string) ([]byte, error)
	// Rows yields the rows whose keys are greater than after, by ascending key. The scan may see commits that are made while it runs.
	Rows(ctx context.Context, p Partition, after string) iter.Seq2[Row, error]
	// Journal yields a journal's commits with versions >= from, ascending and without gap, up to the newest at the call.
	Journal(ctx context.Context, p Partition, from uint64) iter.Seq2[JournalEntry, error]

	// Blocks returns the blocks that have ever had a commit, in ascending order.
	Blocks(ctx context.Context) ([]board.BlockID, error)
	// PutSnapshot stores a block's snapshot; at least the two newest are kept.
	PutSnapshot(ctx context.Context, b board.BlockID, s Snapshot) error
	// Snapshot returns the block's newest valid snapshot with a version <= maxVersion, or ErrNotFound. Corrupt ones are skipped.
	Snapshot(ctx context.Context, b board.BlockID, maxVersion uint64) (Snapshot, error)

	// Health reports whether writes can succeed. It must be cheap, since it is called every second.
	Health(ctx context.Context) Health
	// Capabilities reports what this store can and cannot do.
	Capabilities() Capabilities
	// Close waits for running calls and releases everything.
	Close() error
}

// BackupSource is a Store that can make a consistent copy of itself, for backups.
type BackupSource interface {
	// FilesForBackup returns the files of a copy of the whole store. Call release after reading them.
	// Only one copy can exist at a time.
	FilesForBackup(ctx context.Context) (files []BackupFile, release func() error, err error)
}

// BackupFile is a file of an embedded store.
type BackupFile struct {
	Name    string
	Size    int64     // bytes
	Written time.Time // a file with the same name, size and time in another copy has the same content
	Open    func() (io.ReadCloser, error)
}

// JournalEntry is one commit of a journal.
type JournalEntry struct {
	Version uint64
	Value   []byte
}

// Capabilities describes what a store can do.
type Capabilities struct {
	Name  string // "pebble", "cassandra", "mem" or "remote"
	Slots int    // how many commits a single node should run at once; each node of a cluster runs fewer
	// Shared is true when several nodes may use the store at once.
	Shared bool
}
