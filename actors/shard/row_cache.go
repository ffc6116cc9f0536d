package shard

import (
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// rowCache holds users' rows in memory, up to a limit. rows.go says when a shard may trust them.
type rowCache struct {
	limit int // when the cache holds this many rows, the next new row evicts half of them
	// rows holds the rows in their stored form, which takes half the memory. "" says that the user has no row.
	rows map[board.UserID]string
	scan scanState
	// scannedTo is the last key that the scan of the shard's stored rows has reached.
	scannedTo string
}

// scanState says how far a shard has come with reading all its stored rows into the cache.
type scanState uint8

const (
	scanUnfinished scanState = iota
	scanComplete             // the cache has every row, so a user who is not in the cache has no row
	scanAbandoned            // the rows do not fit into the cache
)

func newRowCache(limit int) rowCache {
	return rowCache{limit: limit, rows: map[board.UserID]string{}}
}

// get returns a user's row, which is zero if the user has none. ok is false if only the store knows.
func (c *rowCache) get(userID board.UserID) (row store.UserRow, ok bool) {
	encoded, found := c.rows[userID]
	if encoded == "" {
		return row, found || c.scan == scanComplete
	}
	row, err := store.DecodeUserRow([]byte(encoded))
	return row, err == nil // a read of the store will report the damage
}

// put adds or replaces a user's row.
func (c *rowCache) put(userID board.UserID, row *store.UserRow) {
	switch {
	case *row != store.UserRow{}:
		c.putEncoded(userID, encodeRow(row))
	case c.scan != scanComplete:
		c.putEncoded(userID, nil)
	}
}

// putEncoded is put for a row in its stored form.
func (c *rowCache) putEncoded(userID board.UserID, encoded []byte) {
	if len(c.rows) >= c.limit && !c.has(userID) {
		c.evictOlderHalf()
	}
	c.rows[userID] = string(encoded)
}

func (c *rowCache) has(userID board.UserID) bool {
	_, found := c.rows[userID]
	return found
}

// evictOlderHalf evicts the users who placed longest ago. It also ends the scan: a page that is being read could
// otherwise bring back an older version of an evicted row.
func (c *rowCache) evictOlderHalf() {
	placedAtMs := func(userID board.UserID) int64 {
		row, _ := c.get(userID)
		return row.AtMs
	}
	times := make([]int64, 0, len(c.rows))
	for userID := range c.rows {
		times = append(times, placedAtMs(userID))
	}
	slices.Sort(times)
	medianMs := times[(len(times)-1)/2]
	maps.DeleteFunc(c.rows, func(userID board.UserID, _ string) bool { return placedAtMs(userID) <= medianMs })
	c.scan = scanAbandoned
}

// addPage adds the next rows of the scan. It replaces and evicts nothing: the cached rows may be newer than the page,
// and their users are more likely to place. A page with fewer than ScanPageRows rows is the last.
func (c *rowCache) addPage(page []store.Row) {
	if c.scan != scanUnfinished {
		return
	}
	for _, row := range page {
		c.scannedTo = row.Key
		switch userID := board.UserID(row.Key); {
		case c.has(userID):
		case len(c.rows) < c.limit:
			c.rows[userID] = string(row.Value)
		default:
			c.scan = scanAbandoned
			return
		}
	}
	if len(page) < ScanPageRows {
		c.scan = scanComplete
	}
}
