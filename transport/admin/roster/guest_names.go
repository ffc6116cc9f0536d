package roster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
)

// ListedGuest is one guest of a pasted list.
type ListedGuest struct {
	Listed  board.Name `json:"listed"`  // the name in the list
	Name    board.Name `json:"name"`    // Listed, with a number if somebody else has that name
	Invited bool       `json:"invited"` // Name has a valid invite already
}

// nameGuests gives each guest of a list a name of their own. The result has the order of the list.
func (h *GuestList) nameGuests(ctx context.Context, listed []board.Name) ([]ListedGuest, error) {
	var guests []ListedGuest
	earlier := names.NewIndex()
	for _, name := range listed {
		guest, err := h.nameGuest(ctx, name, earlier)
		if err != nil {
			return nil, err
		}
		earlier.Add(guest.Name)
		guests = append(guests, guest)
	}
	return guests, nil
}

// nameGuest gives a guest the first of "Ann", "Ann 2", "Ann 3" and so on that is free or has an invite.
// It skips the names of the list's earlier guests. So a list gives the same names when it is pasted again.
func (h *GuestList) nameGuest(ctx context.Context, listed board.Name, earlier *names.Index) (ListedGuest, error) {
	for number := 1; number <= invitesPerRequestMax; number++ {
		name, err := numbered(listed, number)
		if err != nil {
			break
		}
		if len(earlier.Like(name)) > 0 {
			continue
		}
		guest := ListedGuest{Listed: listed, Name: name}
		err = h.Registry.Names.CheckFree(ctx, name)
		if !errors.Is(err, board.ErrNameTaken) {
			return guest, err
		}
		guest.Invited, err = h.isInvited(ctx, name)
		if guest.Invited || err != nil {
			return guest, err
		}
	}
	return ListedGuest{}, unusableList(fmt.Errorf("%q is taken, also with a number: shorten or change it", listed))
}

func numbered(name board.Name, number int) (board.Name, error) {
	if number == 1 {
		return name, nil
	}
	return names.Choose(fmt.Sprintf("%s %d", name, number))
}

// isInvited reports whether a name belongs to a guest with a valid invite. The staff's links do not count.
func (h *GuestList) isInvited(ctx context.Context, name board.Name) (bool, error) {
	alike, err := h.Registry.Directory.Like(ctx, name)
	return slices.ContainsFunc(alike, func(entry board.NameEntry) bool {
		isInvite := entry.SignIn == "" && entry.Role == board.RoleNone // only a claimed name has a sign-in mode
		isValid := entry.RevokedMs == 0 && !entry.Expired(time.Now().UnixMilli())
		return isInvite && isValid && names.Same(entry.FullName(), name)
	}), err
}
