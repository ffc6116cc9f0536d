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
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/store"
)

// This file lists and searches the entries.

// searchedMax is how many entries one call of Search looks at. It then returns what it has, and where to continue.
const searchedMax = CountMax + 1

// A scan reads the names of the journal's entries in batches. The first is small, because it often fills a page.
// Each further one is batchGrowth times as large, because many rows at once take fewer requests.
const (
	firstBatch  = 128
	batchGrowth = 32
)

// cursor is a place in the list of all entries.
// That list has first the journal's entries, newest first, and then the rows of each partition by key.
type cursor struct {
	journalLeft int // entries of the journal that are still to come
	partition   int
	after       board.UserID // the last user of that partition so far, if any
}

var firstCursor = cursor{journalLeft: math.MaxInt}

func (c cursor) String() string {
	text := fmt.Sprintf("%d %d %q", c.journalLeft, c.partition, c.after)
	return base64.RawURLEncoding.EncodeToString([]byte(text))
}

// parseCursor returns the beginning of the list for "". Its only error is board.ErrCursor.
func parseCursor(text string) (cursor, error) {
	if text == "" {
		return firstCursor, nil
	}
	raw, _ := base64.RawURLEncoding.DecodeString(text)
	var c cursor
	_, err := fmt.Sscanf(string(raw), "%d %d %q", &c.journalLeft, &c.partition, &c.after)
	if err != nil || c.journalLeft < 0 || c.partition < 0 {
		return cursor{}, board.ErrCursor
	}
	if c.after != "" {
		if _, err := board.ParseUserID(string(c.after)); err != nil {
			return cursor{}, board.ErrCursor
		}
	}
	return c, nil
}

// Search returns up to limit entries that match. page is "" for the first page, or else the next of an earlier call.
// next is "" after the last page.
// A page may be short or empty although another follows. Entries that a new link has replaced are left out.
func (d *Directory) Search(
	ctx context.Context, match func(*board.NameEntry) bool, page string, limit int,
) (found []board.NameEntry, next string, _ error) {
	from, err := parseCursor(page)
	if err != nil {
		return nil, "", err
	}
	searched := 0
	err = d.scan(ctx, from, func(entry board.NameEntry, at cursor) bool {
		searched++
		matches := !d.isReplaced(&entry) && match(&entry)
		if searched > searchedMax || (matches && len(found) == limit) {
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

// isReplaced reports whether the journal has a newer entry of the same user.
func (d *Directory) isReplaced(entry *board.NameEntry) bool {
	d.journal.RLock()
	defer d.journal.RUnlock()
	newest := d.registry.ByUser(entry.User)
	return newest != nil && newest.ID != entry.ID
}

// Entries returns all entries, oldest first. If the board has more than CountMax, the error wraps board.ErrRefused.
// If the journal alone has more, Entries leaves out revoked and expired ones, so hosts can still print the valid links.
func (d *Directory) Entries(ctx context.Context) ([]board.NameEntry, error) {
	onlyValid := len(d.journalEntries()) > CountMax
	nowMs := time.Now().UnixMilli()
	var list []board.NameEntry
	err := d.scan(ctx, firstCursor, func(entry board.NameEntry, _ cursor) bool {
		valid := entry.RevokedMs == 0 && !entry.Expired(nowMs)
		if valid || !onlyValid {
			list = append(list, entry)
		}
		return len(list) <= CountMax
	})
	if len(list) > CountMax {
		return nil, fmt.Errorf("%w: the board has more than %d names, too many for one list. "+
			"Search for one with placed ctl people list", board.ErrRefused, CountMax)
	}
	slices.Reverse(list) // entries of the same millisecond then keep the journal's order
	slices.SortStableFunc(list, func(a, b board.NameEntry) int { return cmp.Compare(createdMs(&a), createdMs(&b)) })
	return list, err
}

// createdMs returns when an entry was made. For a claim that is UsedMs, because AtMs is when the player arrived.
func createdMs(entry *board.NameEntry) int64 {
	if registry.IsInvite(entry) {
		return entry.AtMs
	}
	return cmp.Or(entry.UsedMs, entry.AtMs)
}

// journalEntries returns the journal's entries, oldest first. Without the lock, the caller may read only their IDs.
func (d *Directory) journalEntries() []*board.NameEntry {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.Entries()
}

// scan calls visit with each entry from a cursor on, and with the cursor that leads to that entry.
// It stops when visit returns false.
func (d *Directory) scan(ctx context.Context, at cursor, visit func(board.NameEntry, cursor) bool) error {
	inJournal := d.journalEntries()
	at.journalLeft = min(at.journalLeft, len(inJournal))
	for size := firstBatch; at.journalLeft > 0; size *= batchGrowth {
		var ids []string
		for _, entry := range inJournal[max(at.journalLeft-size, 0):at.journalLeft] {
			ids = append(ids, entry.ID)
		}
		batch, err := d.describeLinks(ctx, ids)
		if err != nil {
			return err
		}
		for _, entry := range slices.Backward(batch) {
			if !visit(entry, at) {
				return nil
			}
			at.journalLeft--
		}
	}
	for ; at.partition <= math.MaxUint8; at.partition++ {
		partition := store.Claims(uint8(at.partition))
		afterKey := store.UserPrefix + string(at.after) // users' keys sort last, so only their rows follow
		for row, err := range d.store.Rows(ctx, partition, afterKey) {
			if err != nil {
				return fmt.Errorf("people: list: %w", err)
			}
			claim, err := rows.Decode[rows.Claim](row.Value)
			if err != nil {
				return fmt.Errorf("people: list: %w", err)
			}
			user := board.UserID(strings.TrimPrefix(row.Key, store.UserPrefix))
			entry, onlyInRow := d.entryOnlyInRow(registry.Person{User: user, Claim: claim})
			if onlyInRow && !visit(entry, at) {
				return nil
			}
			at.after = user
		}
		at.after = ""
	}
	return nil
}

// entryOnlyInRow returns the entry in a person's row. It returns false if there is none, or if the journal has one.
func (d *Directory) entryOnlyInRow(p registry.Person) (board.NameEntry, bool) {
	d.journal.RLock()
	defer d.journal.RUnlock()
	if p.Claim.Link == "" || d.registry.ByUser(p.User) != nil {
		return board.NameEntry{}, false
	}
	return d.registry.Describe(p, p.Claim.Entry(p.User)), true
}

// Like returns the entries of the users who have or had this name, or one that looks like it. It needs no scan.
// It finds nobody by an erased name.
func (d *Directory) Like(ctx context.Context, name board.Name) ([]board.NameEntry, error) {
	exact, err := d.find(ctx, name)
	if err != nil {
		return nil, err
	}
	users := []board.UserID{exact.User}
	d.journal.RLock()
	users = append(users, d.registry.Names.UsersLike(name)...)
	d.journal.RUnlock()
	held, err := rows.ReadChains(ctx, d.rows.LoadHolder, rows.Chains(name)...)
	if err != nil {
		return nil, err
	}
	for _, row := range held {
		if !row.Distinct {
			users = append(users, row.User)
		}
	}
	var found []board.NameEntry
	for i, user := range users {
		entry, err := d.EntryOf(ctx, user, "")
		if isStoreError(err) {
			return nil, err
		}
		repeated := slices.Contains(users[:i], user)
		if entry.ID != "" && !repeated && !d.IsErasedName(user, name) {
			found = append(found, entry)
		}
	}
	return found, nil
}

// findEntry returns the entry that an operator names by its ID or by its user's name. Case and the way in which
// accents are stored do not matter. A name that only looks like somebody else's is refused, because it may be a typo.
func (d *Directory) findEntry(ctx context.Context, text string) (*board.NameEntry, error) {
	_, byID, err := d.byLink(ctx, text)
	if err != nil || byID != nil {
		return byID, err
	}
	name := board.Name(text)
	p, err := d.findUncached(ctx, name)
	if err != nil {
		return nil, err
	}
	byName, _ := d.newestEntry(p) // an invalid entry counts too
	if byName.ID != "" && !d.IsErasedName(p.User, name) {
		return &byName, nil
	}
	alike, err := d.Like(ctx, name)
	if err != nil {
		return nil, err
	}
	var same []board.NameEntry
	for _, entry := range alike {
		if names.Same(entry.FullName(), name) {
			same = append(same, entry)
		}
	}
	switch {
	case len(same) == 1:
		return &same[0], nil
	case len(alike) > 0:
		return nil, fmt.Errorf("%w: %q; did you mean %q?", board.ErrEntryUnknown, text, alike[0].FullName())
	}
	return nil, fmt.Errorf("%w: %q", board.ErrEntryUnknown, text)
}
