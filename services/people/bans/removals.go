package bans

import (
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/services/people/internal/event"
)

// Bounds of removals.
const (
	// partUsersMax is how many users with the longest IDs fit into an event. A larger removal has several parts.
	partUsersMax = 5 * board.JobUsersMax
	// joinWithinMs is how long a removal accepts requests for mostly the same users.
	// A later request starts a new removal, unless it adds nothing.
	joinWithinMs = 10 * 60_000
	// repeatSlackMs is how much later a request's ban or closure may end and still count as a repeat.
	// Beyond that, the request adds parts to the removal.
	repeatSlackMs = 10 * 60_000
)

// BeginRemoval stores a removal of any number of users, and returns its ID. After an error, some parts may be stored.
//
// If a removal in effect has mostly the same users, the request joins it and stores only what is new. So a retry
// completes an interrupted removal, and one undo reverses two moderators' requests for the same users.
// But if one of those users has been free to paint in between, the request begins a removal of its own.
// A repeat with the same idempotency key stores nothing, whatever has happened since.
func (b *Bulk) BeginRemoval(ctx context.Context, request board.BulkAction) (string, error) {
	request.Kind = board.BulkRemoval
	request.Names = len(request.Users)

	var id string
	var left []board.UserID // the users from the current part on
	currentPart := func(nowMs int64) *event.Event {
		part := request
		part.ID = id
		part.AtMs = b.state.nextActionMs(nowMs)
		part.Users = left[:min(len(left), partUsersMax)]
		e := b.state.begunEvent(part)
		if isLast := len(left) <= partUsersMax; isLast { // until then, a repeat has work left to do
			e.RequestID = idempotency.ID(ctx)
		}
		return e
	}
	decideFirstPart := func(nowMs int64) (*event.Event, error) {
		if earlier := b.journal.Earlier(ctx); earlier != nil {
			id, left = earlier.Body.(event.BulkBegun).Action.ID, nil
			return nil, nil
		}
		id, left = b.state.removalFor(&request, idempotency.ID(ctx) != "", nowMs)
		if len(left) == 0 {
			return nil, nil
		}
		return currentPart(nowMs), nil
	}
	decideLaterPart := func(nowMs int64) (*event.Event, error) {
		undoneMeanwhile := len(b.state.removalsInEffect()[id]) == 0
		if undoneMeanwhile {
			return nil, nil
		}
		return currentPart(nowMs), nil
	}

	if err := b.journal.SubmitCaughtUp(ctx, event.StaffQueue, decideFirstPart); err != nil {
		return "", err
	}
	for len(left) > partUsersMax {
		left = left[partUsersMax:]
		if err := b.journal.Submit(ctx, event.StaffQueue, decideLaterPart); err != nil {
			return "", err
		}
	}
	return id, nil
}

// removalsInEffect returns the parts of this epoch that no undo reverses, by the ID of their removal.
func (st *State) removalsInEffect() map[string][]*board.BulkAction {
	undos := undosInEffect(st.actions)
	removals := map[string][]*board.BulkAction{}
	for _, action := range st.actions {
		ofThisEpoch := action.AtMs > st.earlierEpochMs
		if action.Kind == board.BulkRemoval && ofThisEpoch && !undos.anyReverses(decisionOf(action)) {
			removals[action.ID] = append(removals[action.ID], action)
		}
	}
	return removals
}

// removalFor returns the ID of the removal that a request joins or begins, and the users whom it has to add.
// If the request could join several removals, it joins the newest.
func (st *State) removalFor(request *board.BulkAction, hasKey bool, nowMs int64) (id string, toAdd []board.UserID) {
	var newestMs int64
	undos := undosInEffect(st.actions)
	for candidate, parts := range st.removalsInEffect() {
		beganMs := parts[0].AtMs
		stored := usersOf(parts)
		// Some users are not stored if the removal's own request is under way, or was interrupted.
		requested := parts[0].Names // the number of users in that request
		unstored := max(requested-len(stored), 0)
		shared := len(request.Users) - len(without(request.Users, stored))
		hasMostOfRemoval := 2*shared > len(stored)
		isMostlyInRemoval := 2*(shared+unstored) > len(request.Users)
		if !hasMostOfRemoval || !isMostlyInRemoval || beganMs < newestMs {
			continue
		}
		// Without a key, a request for users who are not banned may be a retry, which must not act twice.
		finished := beganMs <= st.finishedMs
		wasFreeToPaint := func(user board.UserID) bool {
			isBanned := banAfter(st.records[user], undos).UntilMs > nowMs
			return stored[user] && (st.unbannedAfter(user, beganMs) || hasKey && finished && !isBanned)
		}
		if unstored == 0 && slices.ContainsFunc(request.Users, wasFreeToPaint) {
			continue
		}
		uncovered := without(request.Users, st.covered(request, parts, nowMs))
		recent := nowMs-beganMs < joinWithinMs
		unfinished := unstored > 0 || !finished
		if recent || unfinished || len(uncovered) == 0 {
			id = candidate
			toAdd = uncovered
			newestMs = beganMs
		}
	}
	if id == "" {
		return event.NewID(), request.Users
	}
	return id, toAdd
}

// unbannedAfter reports whether somebody has lifted a user's ban after a time.
func (st *State) unbannedAfter(user board.UserID, atMs int64) bool {
	return slices.ContainsFunc(st.records[user], func(r banRecord) bool { return r.UntilMs == 0 && r.AtMs > atMs })
}

// covered returns the users whom these parts already ban and roll back as the request asks.
// It ignores parts by other moderators, because a host may undo just that moderator.
func (st *State) covered(request *board.BulkAction, parts []*board.BulkAction, nowMs int64) map[board.UserID]bool {
	undos := undosInEffect(st.actions)
	want := request.Scope
	users := map[board.UserID]bool{}
	for _, part := range parts {
		if part.By != request.By || !includes(part.Scope, want) {
			continue
		}
		// Without a ban, a user may place again. So such a request is a repeat only until the part is finished.
		repeatsWithoutBan := want.BanUntilMs == 0 && part.AtMs > st.finishedMs
		for _, user := range part.Users {
			ban := banAfter(st.records[user], undos)
			bannedEverSince := ban.AtMs <= part.AtMs && ban.UntilMs > nowMs // so the user has placed nothing new
			longEnough := ban.UntilMs+repeatSlackMs >= want.BanUntilMs
			if repeatsWithoutBan || (bannedEverSince && longEnough) {
				users[user] = true
			}
		}
	}
	return users
}

// includes reports whether a scope rolls back the placements, and closes the network, that another one asks for.
func includes(has, want board.RemovalScope) bool {
	rollsBack := has.Rect == want.Rect && has.SinceMs <= want.SinceMs && has.UntilMs == want.UntilMs
	if want.Network == "" {
		return rollsBack
	}
	closes := has.Network == want.Network && has.ClosedUntilMs+repeatSlackMs >= want.ClosedUntilMs
	return rollsBack && closes
}

func usersOf(parts []*board.BulkAction) map[board.UserID]bool {
	users := map[board.UserID]bool{}
	for _, part := range parts {
		for _, user := range part.Users {
			users[user] = true
		}
	}
	return users
}

func without(users []board.UserID, others map[board.UserID]bool) []board.UserID {
	return slices.DeleteFunc(slices.Clone(users), func(user board.UserID) bool { return others[user] })
}
