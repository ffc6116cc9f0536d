package people

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/people/internal/journal"
	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/store"
)

// An erasure has two steps. An event hides the name on every node and ends the user's sign-ins. Then every node that has read the event
// blanks the user's rows. Nodes read all events at startup, so they also finish after a crash, and after the restore of an older backup.

const (
	// labelChars is the length of the random part in the name of an erased user.
	labelChars = 6
	// erasureRetryEvery is how often a node tries again to blank a user's rows.
	erasureRetryEvery = time.Second
	// erasureGraceMs is how long the network of an erased user stays, and how long an ID that was their name still works
	// in a rollback or a removal. Otherwise trolls could escape by erasing themselves.
	erasureGraceMs = 24 * 60 * 60 * 1000
)

// Erase erases a user, and returns their entry with the name that shows from now on. Their tiles and bans stay. Erasing again changes nothing.
func (s *Service) Erase(ctx context.Context, c board.PersonChange) (board.NameEntry, error) {
	if err := s.changePerson(ctx, feature.Erasures, &c, (*Registry).erase); err != nil {
		return board.NameEntry{}, err
	}
	_ = s.blank(ctx, c.User)               // now, so that the next backup lacks the name. After an error, the worker does it
	entry, _ := s.EntryOf(ctx, c.User, "") // the journal has all that matters
	return entry, nil
}

// erase returns the event that erases a person, or nil if they are erased.
func (reg *Registry) erase(p person, nowMs int64) (*event, error) {
	if reg.names.isErased(p.user) {
		return nil, nil
	}
	hosts := slices.DeleteFunc(reg.withRole(nowMs), func(entry board.NameEntry) bool { return entry.Role != board.RoleHost })
	if len(hosts) == 1 && hosts[0].User == p.user {
		return nil, fmt.Errorf("%w: %q is the only host. Make somebody else a host first", board.ErrRefused, reg.nameOf(p))
	}
	for {
		label := board.Name(names.ErasedPrefix + strings.ToLower(rand.Text()[:labelChars]))
		if reg.names.users[label] == "" {
			return &event{Kind: kindErased, Users: []board.UserID{p.user}, Names: []board.Name{label}}, nil
		}
	}
}

// Erased returns all erased users, in the order of their erasure. Callers must not change the list.
func (s *Service) Erased() []board.UserID {
	return read(s, func(reg *Registry) []board.UserID { return reg.names.erased })
}

// ErasedAtMs returns when a user was erased, or 0.
func (s *Service) ErasedAtMs(user board.UserID) int64 {
	return read(s, func(reg *Registry) int64 { return reg.names.erasedMs[user] })
}

// IsErasedName reports whether a text is no longer a name of a user, because they were erased.
// The staff must not find the user by it. An ID counts as such a name, unless it was generated.
func (s *Service) IsErasedName(user board.UserID, text board.Name) bool {
	return read(s, func(reg *Registry) bool {
		return reg.names.isErased(user) && text != reg.names.current[user] && !names.IsGenerated(text.Short())
	})
}

// withoutErasedName replaces the name of a reported group if its author was erased, as package groups does.
func (reg *Registry) withoutErasedName(report board.Report) board.Report {
	if report.Group != "" && reg.names.isErased(cmp.Or(report.GroupNamedBy, report.User)) { // 0.3.0 stored only the founder
		report.GroupName = board.Name("group " + report.Group)
	}
	return report
}

// RecentlyErased reports whether a user was erased less than a day ago.
func (s *Service) RecentlyErased(user board.UserID) bool {
	erasedMs := s.ErasedAtMs(user)
	return erasedMs != 0 && time.Now().UnixMilli() < erasedMs+erasureGraceMs
}

// BlankErased blanks the rows of all erased users now. A restore calls it, so that no node starts with their names.
func (s *Service) BlankErased(ctx context.Context) error {
	for _, user := range s.Erased() {
		if err := s.blank(ctx, user); err != nil {
			return err
		}
	}
	return nil
}

// finishErasures blanks the rows of the users who were erased since its last round. A day later, it removes their networks.
func (s *Service) finishErasures(ctx context.Context) error {
	for _, user := range s.Erased()[s.blanked:] {
		if err := s.blank(ctx, user); err != nil {
			return err
		}
		s.blanked++
	}
	for _, user := range s.Erased()[s.networksErased:] {
		if s.RecentlyErased(user) {
			break
		}
		ctx, cancel := context.WithTimeout(ctx, journal.CommitTimeout)
		err := networks.Erase(ctx, s.cfg.Store, user)
		if cancel(); err != nil {
			return err
		}
		s.networksErased++
	}
	return nil
}

// blank removes a user's name and proofs from the rows. It changes the name's rows first, because only the user's row leads to them.
// They stay, so that no guest takes the name, but no longer say whose it was.
func (s *Service) blank(ctx context.Context, user board.UserID) error {
	ctx, cancel := context.WithTimeout(ctx, journal.CommitTimeout)
	defer cancel()
	p, err := s.loadPerson(ctx, user)
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return err
	}
	if p.claim != nil && *p.claim == p.claim.blanked() {
		return nil
	}
	if p.claim != nil {
		for _, key := range nameKeys(p.claim.Name) {
			if err := s.dropHolder(ctx, key, user); err != nil {
				return err
			}
		}
	}
	return s.changeClaim(ctx, user, func(record *claimRecord) { *record = record.blanked() })
}

func (c *claimRecord) blanked() claimRecord {
	return claimRecord{Link: c.Link, SignIn: c.SignIn, AtMs: c.AtMs, UsedMs: c.UsedMs}
}

// dropHolder removes a user from a name's row, if it is theirs.
func (s *Service) dropHolder(ctx context.Context, key store.ClaimKey, user board.UserID) error {
	if _, err := s.rows.load(ctx, key); err != nil { // the cache may remember the row as missing
		return err
	}
	_, err := s.rows.update(ctx, key, func(current []byte) []byte {
		if held, _ := decodeRecord[holder](current, nil); held == nil || held.User != user {
			return nil
		}
		return encodeRecord(holder{Erased: true})
	})
	return err
}
