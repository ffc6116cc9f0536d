package shard

import (
	"fmt"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// sharedNode is a node of a cluster.
var sharedNode = partition.Node{ID: 1, Address: "a:1", Incarnation: 11, Shared: true}

func newSharedFixture(t *testing.T) *fixture {
	f := newFixture(t)
	f.restart(sharedNode)
	return f
}

// nextScan waits until the shard asks for a page.
func (f *fixture) nextScan() ScanRows {
	f.t.Helper()
	f.nowMs += scanDelayMs
	return coretest.One[ScanRows](f.t, f.send(Tick{}))
}

// scan answers the shard's next request for a page.
func (f *fixture) scan(page ...store.Row) {
	f.t.Helper()
	f.send(RowsScanned{Generation: f.nextScan().Generation, Rows: page})
}

// placeAndRemove takes a user's next placement through the outbox.
func (f *fixture) placeAndRemove(userID board.UserID) {
	f.t.Helper()
	f.request(userID, inBlock(0))
	f.commit()
	f.confirm(f.outbox()...)
	f.commitRemovals()
}

func (f *fixture) requestRow(userID board.UserID) []Effect {
	return f.fromUser(user.RequestRow{User: userID, Generation: f.shard.Generation()})
}

func (f *fixture) wantCached(userID board.UserID, want store.UserRow) {
	f.t.Helper()
	got := coretest.One[user.RowLoaded](f.t, sentTo(userID, f.requestRow(userID)))
	if !got.Cached || got.Row != want {
		f.t.Errorf("%s got %+v, want %+v from the cache", userID, got, want)
	}
}

func (f *fixture) wantRead(userID board.UserID) {
	f.t.Helper()
	coretest.One[ReadRow](f.t, f.requestRow(userID))
}

func (f *fixture) wantNoScan() {
	f.t.Helper()
	f.nowMs += scanDelayMs
	coretest.None[ScanRows](f.t, f.send(Tick{}))
}

var oldRow = store.UserRow{Turn: 1, AtMs: 5, Sequence: 1}

func storedRow(userID board.UserID) store.Row {
	return store.Row{Key: string(userID), Value: encodeRow(&oldRow)}
}

// fullPage returns a page that is not the last.
func fullPage() (page []store.Row) {
	for i := range ScanPageRows {
		page = append(page, storedRow(board.UserID(fmt.Sprintf("a%03d", i))))
	}
	return page
}

// Only a complete scan proves that a user has no row. Any earlier guess would let that user skip a cooldown or a ban.
func TestScanTellsWhoHasNoRow(t *testing.T) {
	f := newSharedFixture(t)
	coretest.None[ScanRows](t, f.send(Tick{})) // the node's other shards and blocks load first
	f.scan(fullPage()...)
	f.wantCached("a000", oldRow)
	f.wantRead(alice)

	failing := f.nextScan()
	f.wantNoScan() // a page is under way
	f.send(RowsScanned{Generation: failing.Generation, Failed: true})
	coretest.None[ScanRows](t, f.send(Tick{}))
	f.wantRead(bob)

	last := f.nextScan()
	if last.After != "a255" {
		t.Errorf("the scan continues after %q, want a255", last.After)
	}
	f.send(RowsScanned{Generation: last.Generation})
	f.wantCached("newcomer", store.UserRow{})
	f.wantNoScan()
}

// A page that was read before a placement must not take that placement back (I1).
func TestScanNeverBringsBackAnOlderRow(t *testing.T) {
	t.Run("while the newer row is cached", func(t *testing.T) {
		f := newSharedFixture(t)
		scan := f.nextScan()
		f.placeAndRemove(alice)
		f.send(RowsScanned{Generation: scan.Generation, Rows: []store.Row{storedRow(alice)}})
		f.wantCached(alice, f.row(alice))
	})
	t.Run("after its eviction", func(t *testing.T) {
		f := newSharedFixture(t)
		f.shard.rows.limit = 4
		scan := f.nextScan()
		f.placeAndRemove(alice)
		for i := range 4 {
			f.placeAndRemove(nthUser(i))
		}
		f.send(RowsScanned{Generation: scan.Generation, Rows: []store.Row{storedRow(alice)}})
		f.wantRead(alice)
		f.wantCached(nthUser(2), f.row(nthUser(2))) // recent players stay
	})
	t.Run("after a reload", func(t *testing.T) {
		f := newSharedFixture(t)
		scan := f.nextScan()
		f.placeAndRemove(alice)
		f.load(f.shard.ProcessResumed(f.nowMs))
		f.send(RowsScanned{Generation: scan.Generation, Rows: []store.Row{storedRow(alice)}})
		f.wantRead(alice)
		f.nextScan()
	})
}

func TestScanEndsWhenTheCacheIsFull(t *testing.T) {
	f := newSharedFixture(t)
	f.shard.rows.limit = 1
	f.scan(storedRow(alice), storedRow(bob))
	f.wantCached(alice, oldRow)
	f.wantRead(bob)
	f.wantNoScan()
}

// A failing store gets no extra work.
func TestScanWaitsForAHealthyStore(t *testing.T) {
	f := newSharedFixture(t)
	f.send(HealthChanged{Refusal: board.CodeStore})
	f.wantNoScan()
	f.send(HealthChanged{})
	f.nextScan()
}

// Another node may commit between a session's read and the shard's load, and that causes no conflict.
func TestRowOfASessionDecidesNoPlacementInACluster(t *testing.T) {
	f := newSharedFixture(t)
	f.shard.SessionRowRead(RowRead{User: alice, Row: oldRow})
	f.wantRead(alice)
}

// A single server would otherwise grow with every player that has ever placed.
func TestSingleServerKeepsOnlyRowsInUse(t *testing.T) {
	f := newFixture(t)
	f.wantNoScan()
	f.placeAndRemove(alice)
	f.wantCached(alice, f.row(alice))
	f.shard.UserLeft(alice)
	f.wantRead(alice)
}
