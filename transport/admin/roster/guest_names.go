package roster

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
)

// ListedGuest is one guest of a pasted list.
type ListedGuest struct {
	Listed board.Name `json:"listed"` // the name in the list
	Name   board.Name `json:"name"`   // Listed, with a number if somebody else has that name
	// Invited means that the guest has had an invite under Name, whatever has happened to them since.
	Invited bool `json:"invited"`
	// NewName is a free name for an invited guest who was erased, and has no new card yet. Nobody gets Name again.
	// The host decides on that card, because the guest may have erased their data to escape a ban.
	NewName board.Name `json:"new_name,omitempty"`

	erased bool
}

// nameGuests gives each guest of a list a name of their own. The result has the order of the list.
// If the list is pasted again, all of its guests count as invited.
func (h *GuestList) nameGuests(ctx context.Context, listed []board.Name) ([]ListedGuest, error) {
	namer := guestNamer{registry: h.Registry, given: names.NewIndex(), matched: map[board.UserID]bool{}}
	order, err := namer.namingOrder(ctx, listed)
	if err != nil {
		return nil, err
	}
	guests := make([]ListedGuest, len(listed))
	for _, i := range order {
		guests[i], err = namer.name(ctx, listed[i])
		if err != nil {
			return nil, err
		}
		namer.given.Add(guests[i].Name)
	}
	for i := range guests { // last, so that the numbers of the other guests do not depend on erasures
		if guests[i].erased {
			guests[i].NewName = namer.newName(ctx, listed[i])
		}
	}
	return guests, nil
}

// guestNamer names the guests of one list.
type guestNamer struct {
	registry *people.Service
	given    *names.Index          // the names that the list's guests have got so far
	matched  map[board.UserID]bool // the invited guests who have been found in the list so far
}

// namingOrder returns the list's indexes in the order in which to name the guests.
// A name comes last if an invited guest has got that name by a rename.
// Suppose that the host has renamed Thomas to Tom. If the list has both names, then its Tom is the new guest.
func (n *guestNamer) namingOrder(ctx context.Context, listed []board.Name) ([]int, error) {
	var first, last []int
	for i, name := range listed {
		user, err := n.registry.Invites.GuestCalled(ctx, name)
		if err != nil {
			return nil, err
		}
		invitedAs, err := n.registry.Invites.FirstName(ctx, user)
		if err != nil {
			return nil, err
		}
		isNameOfInvite := names.Same(board.Name(invitedAs.Short()), board.Name(name.Short()))
		if user == "" || isNameOfInvite {
			first = append(first, i)
		} else {
			last = append(last, i)
		}
	}
	return append(first, last...), nil
}

// name gives a guest the first of "Ann", "Ann 2", "Ann 3" and so on that is free or belongs to an invited guest.
// It skips the names and the invited guests that other lines of the list have got.
func (n *guestNamer) name(ctx context.Context, listed board.Name) (ListedGuest, error) {
	for number := 1; number <= invitesPerRequestMax; number++ {
		name, err := numbered(listed, number)
		if err != nil {
			break
		}
		if len(n.given.Like(name)) > 0 {
			continue
		}
		err = n.registry.Invites.CheckFree(ctx, name)
		if !errors.Is(err, board.ErrNameTaken) {
			return ListedGuest{Listed: listed, Name: name}, err
		}
		user, err := n.registry.Invites.GuestCalled(ctx, name)
		if err != nil {
			return ListedGuest{}, err
		}
		if user != "" && !n.matched[user] {
			n.matched[user] = true
			erased := n.registry.Invites.IsErased(user)
			return ListedGuest{Listed: listed, Name: name, Invited: true, erased: erased}, nil
		}
	}
	return ListedGuest{}, unusableList(fmt.Errorf("%q is taken, also with a number: shorten or change it", listed))
}

// newName returns a free name for an erased guest. It returns "" if they have a new card, or if it finds no name.
func (n *guestNamer) newName(ctx context.Context, listed board.Name) board.Name {
	for {
		next, err := n.name(ctx, listed)
		if err != nil {
			return ""
		}
		n.given.Add(next.Name)
		if !next.Invited {
			return next.Name
		}
		if !next.erased {
			return ""
		}
	}
}

func numbered(name board.Name, number int) (board.Name, error) {
	if number == 1 {
		return name, nil
	}
	return names.Choose(fmt.Sprintf("%s %d", name, number))
}
