package people

import (
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
)

// CreateInvites makes invites, all of them or none. A host may hand out names that were claimed in another sign-in mode.
func (s *Service) CreateInvites(ctx context.Context, r board.InviteRequest) ([]board.NameEntry, error) {
	e := event{Kind: kindCreated, ExpiresMs: r.ExpiresMs, By: r.By, Why: r.Why}
	for range r.Count {
		e.IDs = append(e.IDs, randomHex(idBytes))
	}
	for _, name := range r.Names {
		e.Names = append(e.Names, board.Name(name))
	}
	create := func(reg *Registry, nowMs int64) (*event, error) { return reg.createInvites(e, nowMs) }
	var err error
	if len(e.Names) > 0 {
		e.Users, err = s.reserveInvites(ctx, e)
	}
	if err == nil {
		err = s.submit(ctx, create)
	}
	if err != nil {
		return nil, err
	}
	return s.described(ctx, e.IDs), nil
}

// createInvites checks an event that creates invites, and returns it with its time.
func (reg *Registry) createInvites(e event, nowMs int64) (*event, error) {
	if err := reg.checkCapacity(len(e.IDs), nowMs); err != nil {
		return nil, err
	}
	requested := names.NewIndex()
	for i, name := range e.Names {
		if like := requested.Like(name); len(like) > 0 {
			return nil, takenError(name, like[0])
		}
		requested.Add(name)
		reassigned := func(user board.UserID, theirs board.Name) bool {
			return user == at(e.Users, i) && reg.byUser[user] == nil || reg.canReassign(person{user: user}, theirs, nowMs)
		}
		if err := reg.names.checkFree(name, reassigned); err != nil {
			return nil, err
		}
	}
	e.AtMs = nowMs
	return &e, nil
}

// canReassign reports whether a host may give out a person's current name again, because their entry has expired or is from another sign-in mode.
func (reg *Registry) canReassign(p person, name board.Name, nowMs int64) bool {
	entry := reg.entryOf(p)
	return entry != nil && (entry.Expired(nowMs) || !reg.validInMode(entry)) && !reg.names.isErased(p.user) && names.Alike(reg.nameOf(p), name)
}

// reserveInvites reserves the names in an event that creates invites. It returns the event's Users: those whose names are handed out again.
func (s *Service) reserveInvites(ctx context.Context, e event) ([]board.UserID, error) {
	if err := s.refresh(ctx, s.submit); err != nil {
		return nil, err
	}
	nowMs := time.Now().UnixMilli()
	users, wanted := make([]board.UserID, len(e.Names)), make([]*reservation, len(e.Names))
	err := forEach(len(e.Names), func(i int) (err error) {
		name := e.Names[i]
		wanted[i] = &reservation{name: name, shares: func(ctx context.Context, other holder) (bool, error) {
			p, err := s.person(ctx, other.User)
			return other.User != "" && other.User == users[i] || read(s, func(reg *Registry) bool { return reg.canReassign(p, name, nowMs) }), err
		}}
		users[i], err = s.earlierUser(ctx, name)
		return err
	})
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(users, func(user board.UserID) bool { return user != "" }) {
		e.Users = users
	}
	if err := s.dryRun(func(reg *Registry, nowMs int64) (*event, error) { return reg.createInvites(e, nowMs) }); err != nil {
		return nil, err
	}
	if _, tooLarge := e.encode(); tooLarge != nil {
		return nil, tooLarge
	}
	return e.Users, s.reserve(ctx, wanted...)
}

// earlierUser returns the user who has a name, if an invite may hand it out. That is somebody whose link has expired or is from another
// sign-in mode, or a renamed user without an entry. The result is "" if the name is new.
func (s *Service) earlierUser(ctx context.Context, name board.Name) (board.UserID, error) {
	p, err := s.find(ctx, name)
	if err != nil {
		return "", err
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	switch reg := s.registry; {
	case reg.entryOf(p) == nil && reg.names.current[p.user] == name, reg.canReassign(p, name, time.Now().UnixMilli()):
		return p.user, nil
	case reg.entryOf(p) != nil:
		return "", takenError(name, "")
	}
	return "", nil
}
