package shard

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// How a shard keeps its users' rows in memory.
//
// Only commits of the shard change its rows, and the shard copies its own commits into the cache. So a cached row is
// outdated only if another owner has committed. The shard's next commit then conflicts, and the shard unloads and
// drops the cache. That makes it safe to accept a placement from a cached row, because accepting takes a commit.
// A refusal takes no commit, so the user actor first asks for a fresh row (see needsFreshRow).
//
// If nodes share the store, reads are expensive. The shard then scans all its rows in the background, and keeps as many
// as fit. A single server has cheap reads, so it keeps only the rows of users who have an actor or a session.

const (
	// ScanPageRows is how many rows one ScanRows reads. Cassandra returns that many in one request.
	ScanPageRows = 256
	// scanDelayMs is how long a shard waits before it scans, after its load and after a failed page. So a takeover or a
	// start loads all shards and blocks first.
	scanDelayMs = 2000
)

// CachedRow returns a user's row for their sessions' status. ok is false if the caller must read the store.
func (s *Shard) CachedRow(userID board.UserID) (row store.UserRow, ok bool) {
	if s.ownedElsewhere { // the other owner has probably committed
		return row, false
	}
	return s.rows.get(userID)
}

// SessionRowRead offers the shard a row that was read for a session. The user must have had no actor since that read
// began.
//
// The shard ignores the row if nodes share the store. The read may then have missed a commit from before the shard's
// load, and such a commit causes no conflict.
func (s *Shard) SessionRowRead(m RowRead) {
	// While the row's placement is in the outbox, its Sequence is 0. The removal from the outbox rewrites the row.
	inOutbox := m.Row.Turn > 0 && m.Row.Sequence == 0
	if !s.node.Shared && !inOutbox && !s.rows.has(m.User) {
		s.rows.put(m.User, &m.Row)
	}
}

// UserLeft tells the shard that a user has neither an actor nor a session any more.
func (s *Shard) UserLeft(userID board.UserID) {
	if !s.node.Shared {
		delete(s.rows.rows, userID)
	}
}

// cacheCommitted copies the rows of a successful commit into the cache.
func (s *Shard) cacheCommitted(rows []store.Row) {
	if s.index == board.OpsShard { // its rows are jobs
		return
	}
	for _, row := range rows {
		s.rows.putEncoded(board.UserID(row.Key), row.Value)
	}
}

// continueScan asks for the next page of the shard's rows, if one is due.
func (s *Shard) continueScan(wallMs int64) {
	wantsRows := s.node.Shared && s.index != board.OpsShard && !s.ownedElsewhere && s.rows.scan == scanUnfinished
	due := !s.scanning && s.refuseAllWith == board.CodeOK && !partition.StillWaiting(wallMs, s.scanAtMs, scanDelayMs)
	if wantsRows && due {
		s.scanning = true
		s.emit(ScanRows{Generation: s.generation, After: s.rows.scannedTo})
	}
}

// rowsScanned takes a page of the scan. A later Tick asks for the next page.
func (s *Shard) rowsScanned(wallMs int64, m RowsScanned) {
	s.scanning = false
	switch {
	case m.Generation != s.generation: // the page may lack commits from before the last load
	case m.Failed:
		s.scanAtMs = wallMs + scanDelayMs
	default:
		s.rows.addPage(m.Rows)
	}
}
