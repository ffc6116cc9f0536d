package people

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// searchedMax is how many entries one call of Search looks at. It then returns what it has found, and where to continue.
const searchedMax = CountMax + 1

// cursor is a place in the list of all entries: first those of the journal, newest first, then the rows of each partition by key.
type cursor struct {
	journalLeft int // entries of the journal that are still to come
	partition   int
	after       board.UserID
}

func (c cursor) String() string {
	return base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "%d %d %q", c.journalLeft, c.partition, c.after))
}

// parseCursor returns the beginning of the list for "". An error wraps board.ErrCursor.
func parseCursor(text string) (cursor, error) {
	c := cursor{journalLeft: math.MaxInt}
	if text == "" {
		return c, nil
	}
	raw, _ := base64.RawURLEncoding.DecodeString(text)
	_, err := fmt.Sscanf(string(raw), "%d %d %q", &c.journalLeft, &c.partition, &c.after)
	if _, invalid := board.ParseUserID(string(cmp.Or(c.after, "none"))); err != nil || invalid != nil || c.journalLeft < 0 || c.partition < 0 {
		return c, board.ErrCursor
	}
	return c, nil
}

// Search returns up to limit entries that match, and the page that follows; "" is the first page, and follows the last.
// A page may be short or empty although another follows. Entries that a new link has replaced are left out.
func (s *Service) Search(ctx context.Context, match func(*board.NameEntry) bool, page string, limit int) (found []board.NameEntry, next string, _ error) {
	from, err := parseCursor(page)
	if err != nil {
		return nil, "", err
	}
	searched := 0
	err = s.scan(ctx, from, func(entry board.NameEntry, at cursor) bool {
		replaced := read(s, func(reg *Registry) bool { return cmp.Or(reg.byUser[entry.User], &entry).ID != entry.ID })
		matches := !replaced && match(&entry)
		if searched++; searched > searchedMax || matches && len(found) == limit {
			next = at.String()
			return false
		}
		if matches {
			found = append(found, entry)
		}
		return true
	})
	return found, next, err
}

// Entries returns all entries, oldest first. If the board has more than CountMax, the error wraps board.ErrRefused.
// If the journal alone has more, Entries leaves out revoked and expired ones, so that hosts can still print the valid links.
func (s *Service) Entries(ctx context.Context) (list []board.NameEntry, _ error) {
	all, nowMs := read(s, func(reg *Registry) bool { return len(reg.list) <= CountMax }), time.Now().UnixMilli()
	err := s.scan(ctx, cursor{journalLeft: math.MaxInt}, func(entry board.NameEntry, _ cursor) bool {
		if all || entry.RevokedMs == 0 && !entry.Expired(nowMs) {
			list = append(list, entry)
		}
		return len(list) <= CountMax
	})
	if len(list) > CountMax {
		return nil, fmt.Errorf("%w: the board has more than %d names, too many for one list. Search for one with placed ctl people list", board.ErrRefused, CountMax)
	}
	slices.Reverse(list)
	slices.SortStableFunc(list, func(a, b board.NameEntry) int { return cmp.Compare(createdMs(&a), createdMs(&b)) })
	return list, err
}

// createdMs returns when an entry was made. For a claim, AtMs is the earlier time at which the player arrived.
func createdMs(entry *board.NameEntry) int64 {
	if entry.SignIn != "" {
		return cmp.Or(entry.UsedMs, entry.AtMs)
	}
	return entry.AtMs
}

// Invites returns the entries that hosts and operators have made, oldest first.
func (s *Service) Invites(ctx context.Context) []board.NameEntry {
	return s.described(ctx, read(s, func(reg *Registry) (ids []string) {
		for _, entry := range reg.list {
			if entry.SignIn == "" {
				ids = append(ids, entry.ID)
			}
		}
		return ids
	}))
}

// scan calls visit with each entry from a cursor on, and with the cursor that leads to that entry, until visit returns false.
func (s *Service) scan(ctx context.Context, at cursor, visit func(board.NameEntry, cursor) bool) error {
	journal := read(s, func(reg *Registry) []*board.NameEntry { return reg.list }) // events only append to it, and never change an ID
	for at.journalLeft = min(at.journalLeft, len(journal)); at.journalLeft > 0; at.journalLeft-- {
		p, entry, err := s.byLink(ctx, journal[at.journalLeft-1].ID)
		if err != nil || !visit(read(s, func(reg *Registry) board.NameEntry { return reg.describe(p, entry) }), at) {
			return err
		}
	}
	for ; at.partition <= math.MaxUint8 && s.hasRows(); at.partition, at.after = at.partition+1, "" {
		after := store.UserPrefix + string(at.after) // no other prefix sorts after this one
		for row, err := range s.cfg.Store.Rows(ctx, store.Claims(uint8(at.partition)), after) {
			claim, err := decodeRecord[claimRecord](row.Value, err)
			if err != nil {
				return fmt.Errorf("people: list: %w", err)
			}
			p := person{board.UserID(strings.TrimPrefix(row.Key, store.UserPrefix)), claim}
			listed := claim.Link == "" || read(s, func(reg *Registry) bool { return reg.byUser[p.user] != nil })
			if entry, _ := s.entryOf(p); !listed && !visit(entry, at) {
				return nil
			}
			at.after = p.user
		}
	}
	return nil
}

// Like returns the entries of the users who have or had this name, or one that looks like it. It needs no scan.
// It finds nobody by an erased name.
func (s *Service) Like(ctx context.Context, name board.Name) (found []board.NameEntry, _ error) {
	exact, err := s.find(ctx, name)
	if err != nil {
		return nil, err
	}
	users := read(s, func(reg *Registry) []board.UserID {
		users := []board.UserID{exact.user}
		for _, other := range reg.names.alike.Like(name) {
			users = append(users, reg.names.users[other])
		}
		return users
	})
	for _, key := range nameKeys(name) {
		held, err := decodeRecord[holder](s.rows.load(ctx, key))
		if err != nil {
			return nil, err
		}
		users = append(users, cmp.Or(held, &holder{}).User)
	}
	for i, user := range users {
		entry, err := s.EntryOf(ctx, user, "")
		if isStoreError(err) {
			return nil, err
		}
		if entry.ID != "" && !slices.Contains(users[:i], user) && !s.IsErasedName(user, name) {
			found = append(found, entry)
		}
	}
	return found, nil
}
