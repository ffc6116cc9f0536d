package revive

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A user's placements are numbered by turn, and each links to the commit of the one before. Rollbacks, backups and
// histories follow those links, and would fail at a lost commit. So the placements after a gap get new turns and links.

// history sums up the placements of one user that are in the journals.
type history struct {
	turns     uint64 // how many placements the user has made on this board
	turnSum   uint64 // the sum of their turn numbers
	lastTurn  uint64 // the highest turn that the user had reached before anything was mended
	newest    store.UserRow
	newestAt  moment
	imported  board.CommitRef // the newest imported placement that links to another; the first turn links to it
	importsMs int64           // the time of that placement
}

// hasGap reports whether the turns are other than 1, 2, 3 and so on.
func (h *history) hasGap() bool {
	return h.lastTurn != h.turns || h.turnSum != h.turns*(h.turns+1)/2
}

// moment orders the placements of one user. Unlike the turn, it stays the same when a gap is closed.
type moment struct {
	atMs        int64
	shardCommit uint64
}

func (m moment) compare(other moment) int {
	return cmp.Or(cmp.Compare(m.atMs, other.atMs), cmp.Compare(m.shardCommit, other.shardCommit))
}

// historyOf returns a user's history, which it adds if necessary.
func (r *reviver) historyOf(user board.UserID) *history {
	if r.users[user] == nil {
		r.users[user] = new(history)
	}
	return r.users[user]
}

// addToHistory counts a placement of the given commit.
func (r *reviver) addToHistory(p *board.Placement, commit board.CommitRef) {
	if p.Kind == board.KindImport && p.UserPrevious.Version != 0 {
		if h := r.historyOf(p.User); p.AtMs >= h.importsMs {
			h.imported, h.importsMs = commit, p.AtMs
		}
	}
	if p.Kind != board.KindUser {
		return
	}
	h := r.historyOf(p.User)
	h.turns++
	h.turnSum += p.Turn
	h.lastTurn = max(h.lastTurn, p.Turn)
	at := moment{p.AtMs, p.Ticket.Commit}
	if at.compare(h.newestAt) > 0 {
		h.newestAt = at
		h.newest = store.UserRow{
			Nonce: p.Nonce, At: p.Point(), Colour: p.Colour, AtMs: p.AtMs, SettingsVersion: p.SettingsVersion,
			Node: p.Node, Sequence: p.Sequence, LastApplied: commit,
		}
	}
}

// survivor is a placement of a user whose history has a gap.
type survivor struct {
	at       moment
	commit   board.CommitRef
	index    int // in the commit
	turn     uint64
	previous board.CommitRef
}

// closeGaps numbers and links the surviving placements of each user whose history has a gap.
func (r *reviver) closeGaps(ctx context.Context) error {
	survivors, err := r.readSurvivors(ctx)
	if err != nil {
		return err
	}
	for user, placements := range survivors {
		slices.SortFunc(placements, func(a, b survivor) int { return a.at.compare(b.at) })
		previous := r.users[user].imported
		if placements[0].turn == 1 {
			previous = placements[0].previous
		}
		for i, s := range placements {
			turn := uint64(i + 1)
			if s.turn != turn || s.previous != previous {
				s.turn, s.previous = turn, previous
				if err := r.relink(ctx, s); err != nil {
					return fmt.Errorf("%v: %w", store.Block(s.commit.Block), err)
				}
			}
			previous = s.commit
		}
	}
	return nil
}

// readSurvivors returns the placements of the users whose history has a gap.
func (r *reviver) readSurvivors(ctx context.Context) (map[board.UserID][]survivor, error) {
	survivors := map[board.UserID][]survivor{}
	for user, h := range r.users {
		if h.hasGap() {
			survivors[user] = nil
		}
	}
	if len(survivors) == 0 {
		return nil, nil
	}
	blocks, err := r.store.Blocks(ctx)
	if err != nil {
		return nil, err
	}
	for _, block := range blocks {
		for commit, err := range store.ScanCommits(ctx, r.store, block, 1) {
			if err != nil {
				return nil, fmt.Errorf("%v: %w", store.Block(block), err)
			}
			ref := board.CommitRef{Block: block, Version: commit.Version}
			for i, p := range commit.Placements {
				if earlier, hasGap := survivors[p.User]; hasGap && p.Kind == board.KindUser {
					s := survivor{moment{p.AtMs, p.Ticket.Commit}, ref, i, p.Turn, p.UserPrevious}
					survivors[p.User] = append(earlier, s)
				}
			}
		}
	}
	return survivors, nil
}

// relink stores a placement's new turn and link.
func (r *reviver) relink(ctx context.Context, s survivor) error {
	version := s.commit.Version
	for commit, err := range store.Commits(ctx, store.UpTo(r.store, version), s.commit.Block, version) {
		if err != nil {
			return err
		}
		p := &commit.Placements[s.index]
		p.Turn, p.UserPrevious = s.turn, s.previous
		entry := store.JournalEntry{Version: version, Value: commit.AppendTo(nil)}
		return r.store.ReplaceEntry(ctx, store.Block(s.commit.Block), entry)
	}
	return fmt.Errorf("commit %d: %w", version, store.ErrNotFound)
}
