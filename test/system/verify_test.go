//go:build integration && unix

package system

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
	"github.com/placed-board/placed/wire"
)

// Limits of the final checks.
const (
	convergeTimeout = 30 * time.Second // from the last answer until all boards are equal
	detailsChecked  = 25               // how many tiles checkTileDetails requests
)

// finish ends a test whose board is in the embedded store of s.node.
func (s *storm) finish() {
	s.t.Helper()
	s.finishOn(&testCluster{t: s.t, nodes: []*node{s.node}})
}

// finishOn stops the storm, waits for all boards to converge, runs verify and stops the nodes. Then it compares the journals with the
// answers that users got, and returns the journals.
func (s *storm) finishOn(c *testCluster) *journals {
	s.t.Helper()
	s.stop()
	nodes := c.running()
	if len(nodes) == 0 {
		s.t.Fatal("no node is running")
	}
	for _, n := range nodes {
		n.awaitReady() // a node that has been out of touch refuses readers until it has caught up
	}
	s.node = nodes[0]
	s.settle()
	for _, n := range nodes {
		eventually(s.t, waitTimeout, "the outboxes to be empty", func() bool { return n.status().OpenCharges == 0 })
	}
	report := s.verify(s.node)
	body := s.awaitConverged(report.Placements)
	s.checkTileDetails()
	for _, n := range nodes[1:] {
		if why := poll(convergeTimeout, func() string { return boardDiff(n, body) }); why != "" {
			s.violated("I5", "%s: %s", n.url, why)
		}
		s.verify(n)
	}
	s.closeSessions()
	var stopping sync.WaitGroup
	for _, n := range nodes {
		stopping.Go(n.stop)
	}
	stopping.Wait()
	j := c.journals()
	j.check(s.t, s.recorder, body)
	if int(report.Placements) != len(j.placements) {
		s.t.Errorf("ctl verify counts %d placements, the journals hold %d", report.Placements, len(j.placements))
	}
	s.t.Logf("%d placements on the board, answers %v", len(j.placements), s.recorder.answers)
	return j
}

// verify runs placed ctl verify on a node, and records the violations.
func (s *storm) verify(n *node) board.VerifyReport {
	s.t.Helper()
	report := n.verify()
	for _, v := range report.Violations {
		s.violated(v.Invariant, "ctl verify: %s", v.What)
	}
	return report
}

// closeSessions ends every session and checks that none of them ever had a wrong board (I5).
func (s *storm) closeSessions() {
	s.t.Helper()
	for _, session := range s.sessions() {
		if stats := session.Stats(); stats.Undecodable > 0 || stats.Divergences > 0 {
			s.violated("I5", "a session of %q had %d undecodable messages and %d divergences", session.User(), stats.Undecodable, stats.Divergences)
		}
		_ = session.Close()
	}
}

// violated fails the test and names the broken invariant.
func (s *storm) violated(invariant, format string, a ...any) {
	s.t.Helper()
	s.recorder.violated(s.t, invariant, format, a...)
}

// settle waits until no placement is in flight or pending. It flushes each second session by waiting for the answer to an out-of-bounds
// placement.
func (s *storm) settle() {
	s.t.Helper()
	for _, u := range s.users {
		if u.second == nil {
			continue
		}
		nonce := u.random.Uint64()
		s.recorder.recordSent(u.name, 0, nonce, board.Point{X: -1, Y: -1}, 0)
		var again time.Time
		eventually(s.t, waitTimeout, "the second session to be answered", func() bool {
			if now := time.Now(); now.After(again) {
				again = now.Add(retryAfter)
				_ = u.second.PlaceAs(0, nonce, board.Point{X: -1, Y: -1}, 0)
			}
			return s.recorder.placement(attempt{u.name, nonce}).Refused()
		})
	}
	eventually(s.t, waitTimeout, "the outboxes to be empty", func() bool { return s.node.status().OpenCharges == 0 })
}

// awaitConverged waits until the fetched board has that many placements and every mirror equals it. It returns that board.
func (s *storm) awaitConverged(placements uint64) *wire.BoardBody {
	s.t.Helper()
	var body *wire.BoardBody
	why := poll(convergeTimeout, func() string {
		var err error
		if body, err = s.node.api().Board(s.t.Context()); err != nil {
			return err.Error()
		}
		shown := uint64(0)
		for _, c := range body.Chunks {
			shown += c.Sequence
		}
		if shown != placements {
			return fmt.Sprintf("the board shows %d placements of %d", shown, placements)
		}
		for i, session := range s.mirroring() {
			if why := load.MirrorDiff(session, body); why != "" {
				return fmt.Sprintf("mirror %d: %s", i, why)
			}
		}
		return ""
	})
	if why != "" {
		s.violated("I5", "boards are not equal after %v: %s", convergeTimeout, why)
		s.t.FailNow()
	}
	return body
}

// checkTileDetails compares the details of some tiles with their last accepted placements (I6).
func (s *storm) checkTileDetails() {
	s.t.Helper()
	checked := 0
	for at, key := range s.recorder.newest() {
		if checked++; checked > detailsChecked {
			return
		}
		want := s.recorder.placement(key)
		got, err := s.node.api().Tile(s.t.Context(), at.X, at.Y)
		if err != nil {
			s.t.Errorf("tile %v: %v", at, err)
			continue
		}
		later := got.Sequence > want.Sequence // by an operator, or an unacknowledged placement
		// A clear does not write a tile that has its colour already, but it takes the tile from its painter.
		rightAuthor := got.Kind == "user" && got.User == key.user || got.Kind == "clear" && got.User != key.user
		if !got.Placed || got.Sequence < want.Sequence || !later && (got.Colour != want.Colour || !rightAuthor) {
			s.violated("I6", "tile %v was accepted as %+v of %s, its details are %+v", at, want, key.user, got)
		}
	}
}

// journals are everything that a stopped store holds of the board's history.
type journals struct {
	placements []board.Placement // block by block, in their order
	settings   []board.SettingsRecord
}

// readJournals reads the store of a stopped node.
func readJournals(t testing.TB, dataDir string) *journals {
	t.Helper()
	return readStore(t, filepath.Join(dataDir, "board"))
}

// openEmbedded opens an embedded store that no node uses. The caller closes it.
func openEmbedded(t testing.TB, dir string) *pebble.Store {
	t.Helper()
	config := pebble.DefaultConfig(dir)
	config.Logger = slog.New(slog.DiscardHandler)
	st, err := pebble.Open(config)
	if err != nil {
		t.Fatalf("open the stopped store: %v", err)
	}
	return st
}

// readStore reads a store that nobody has open.
func readStore(t testing.TB, dir string) *journals {
	t.Helper()
	st := openEmbedded(t, dir)
	defer func() {
		if err := st.Close(); err != nil {
			t.Errorf("close the store: %v", err)
		}
	}()
	return journalsOf(t, st)
}

// journalsOf reads everything that a store holds of the board's history.
func journalsOf(t testing.TB, st store.Store) *journals {
	t.Helper()
	j := &journals{}
	entries := func(p store.Partition, take func(b []byte) error) {
		version := uint64(0)
		for entry, err := range st.Journal(context.Background(), p, 1) {
			if err == nil {
				err = take(entry.Value)
			}
			if version++; err != nil || entry.Version != version {
				t.Fatalf("journal of %v: commit %d at position %d: %v", p, entry.Version, version, err)
			}
		}
	}
	entries(store.Settings(), func(b []byte) error {
		var r board.SettingsRecord
		err := json.Unmarshal(b, &r)
		j.settings = append(j.settings, r)
		return err
	})
	blocks, err := st.Blocks(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range blocks {
		entries(store.Block(b), func(b []byte) error {
			commit, err := store.DecodeBlockCommit(b)
			j.placements = append(j.placements, commit.Placements...)
			return err
		})
	}
	return j
}

// check compares the journals with the users' answers (I2, I3), with themselves (I1, I4), and with the board (I5).
func (j *journals) check(t testing.TB, rec *recorder, body *wire.BoardBody) {
	t.Helper()
	j.checkAnswers(t, rec)
	j.checkCooldowns(t, rec)
	shown := chunksOf(t, body)
	j.replay(t, rec, shown)
	rec.Cooldown = time.Duration(leastCooldown(j.settings, 0, 1<<62)) * time.Millisecond
	for i, check := range rec.Verdict(ledger.Evidence{After: shown}) {
		if check.Outcome != measure.Pass {
			rec.violated(t, invariants[i], "%s %s: %s", check.Value, check.Name, check.Detail)
		}
	}
}

// checkAnswers compares every placement with the answers that it got.
func (j *journals) checkAnswers(t testing.TB, rec *recorder) {
	found := map[attempt]bool{}
	for i := range j.placements {
		p := &j.placements[i]
		if p.Kind != board.KindUser {
			continue
		}
		key := attempt{p.User, p.Nonce}
		sent, ok := rec.Account(p.User).Placement(p.Nonce)
		switch {
		case !ok:
			rec.violated(t, "I3", "user %s: the journal has a placement that was never sent: %+v", p.User, *p)
		case found[key]:
			rec.violated(t, "I3", "user %s: turn %d nonce %x is on the board twice", p.User, p.Turn, p.Nonce)
		case p.Point() != sent.At || p.Colour != sent.Colour || sent.Turn != 0 && p.Turn != sent.Turn || sent.Accepted() && p.Sequence != sent.Sequence:
			rec.violated(t, "I3", "the journal has %+v, but its user knows it as %+v", *p, sent)
		case sent.Refused() && sent.Refusal == board.CodeBusy:
			rec.violated(t, "I7", "the journal has %+v, which was refused as busy", *p)
		case sent.Refused():
			rec.violated(t, "I8", "the journal has %+v, which was refused as %v", *p, sent.Refusal)
		}
		found[key] = true
	}
	for user, p := range rec.All {
		if p.Accepted() && !found[attempt{user, p.Nonce}] {
			rec.violated(t, "I2", "user %s: the accepted placement %+v is lost", user, p)
		}
	}
}

// checkCooldowns checks that each user's turns have no gaps, and are at least the smallest applicable cooldown apart.
func (j *journals) checkCooldowns(t testing.TB, rec *recorder) {
	byUser := map[board.UserID][]*board.Placement{}
	for i := range j.placements {
		if p := &j.placements[i]; p.Kind == board.KindUser {
			byUser[p.User] = append(byUser[p.User], p)
		}
	}
	for user, turns := range byUser {
		slices.SortFunc(turns, func(a, b *board.Placement) int { return cmp.Compare(a.Turn, b.Turn) })
		for i, p := range turns {
			if p.Turn != uint64(i+1) {
				rec.violated(t, "I1", "user %s: turn %d, want %d", user, p.Turn, i+1)
				break
			}
			if i == 0 {
				continue
			}
			before := turns[i-1]
			if wait := leastCooldown(j.settings, before.SettingsVersion, p.SettingsVersion); p.AtMs < before.AtMs+wait {
				rec.violated(t, "I1", "user %s: turn %d came %d ms after the one before, the cooldown was %d ms", user, p.Turn, p.AtMs-before.AtMs, wait)
			}
		}
	}
}

// leastCooldown returns the smallest cooldown in milliseconds of a range of settings versions.
func leastCooldown(records []board.SettingsRecord, from, to uint64) int64 {
	least := int64(1 << 62)
	for _, r := range records {
		if r.Version >= from && r.Version <= to {
			least = min(least, r.CooldownMs)
		}
	}
	return least
}

// replay checks the order in every chunk, and compares the result with the board that a node showed.
func (j *journals) replay(t testing.TB, rec *recorder, shown ledger.Board) {
	replayed := ledger.Board{}
	for i := range j.placements {
		p := &j.placements[i]
		if replayed[p.Chunk] == nil {
			replayed[p.Chunk] = &ledger.Chunk{}
		}
		c := replayed[p.Chunk]
		if c.Sequence++; p.Sequence != c.Sequence {
			rec.violated(t, "I4", "chunk %d: sequence %d, want %d", p.Chunk, p.Sequence, c.Sequence)
			return
		}
		c.Tiles[p.Tile] = p.Colour
	}
	if why := ledger.Divergence(shown, replayed); why != "" || len(shown) != len(replayed) {
		rec.violated(t, "I5", "the board (%d chunks) differs from the journals (%d chunks): %s", len(shown), len(replayed), why)
	}
}

// chunksOf decodes a fetched board.
func chunksOf(t testing.TB, body *wire.BoardBody) ledger.Board {
	t.Helper()
	chunks, err := load.Board(body)
	if err != nil {
		t.Error(err)
	}
	return chunks
}

// boardDiff describes how a node's board differs from body. It returns "" if they are equal.
func boardDiff(n *node, body *wire.BoardBody) string {
	other, err := n.api().Board(n.t.Context())
	switch {
	case err != nil:
		return err.Error()
	case other.Epoch != body.Epoch || len(other.Chunks) != len(body.Chunks):
		return fmt.Sprintf("epoch %x with %d chunks, the first node's is %x with %d", other.Epoch, len(other.Chunks), body.Epoch, len(body.Chunks))
	}
	return ledger.Divergence(chunksOf(n.t, other), chunksOf(n.t, body))
}
