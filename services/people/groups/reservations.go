package groups

import (
	"maps"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
)

const (
	// reservedMs is how long a reservation lasts.
	// By then, the tile has reached every follower's board, or was not placed.
	reservedMs = 5000
	// reservedMax is how many reservations one user holds. A further one releases the oldest.
	reservedMax = 8
	// helpersMax is how many users are remembered.
	// Further users get a free tile without reserving it, and do not count as helping.
	helpersMax = 200_000
	// expireEveryMs is how often expired reservations and helpers are deleted.
	expireEveryMs = 5000
)

// Reservations gives the followers of a group different tiles to paint, so that they do not all place the same one.
// The zero value is ready, and it is safe for concurrent use.
// It is only advice: if it is lost, or two nodes each have one, some placements are wasted and nothing else happens.
type Reservations struct {
	mu        sync.Mutex // guards the fields below
	held      map[spot]hold
	helpers   map[board.UserID]helper
	helping   map[board.GroupID]int // how many helpers each group has
	expiredMs int64                 // when expire has last done its work
}

// spot is a tile as one group sees it. Groups do not wait for each other.
type spot struct {
	group board.GroupID
	at    board.Point
}

// hold says who has reserved a spot.
type hold struct {
	user    board.UserID
	untilMs int64
}

// helper is a user who has recently asked for a tile.
type helper struct {
	group   board.GroupID // for which they have asked last
	untilMs int64
	spots   []spot // their latest reservations, oldest first
}

// Reserve reserves the first of the tiles that no other user holds. A request without tiles only counts the helpers.
func (r *Reservations) Reserve(request board.ReserveRequest, nowMs int64) board.Reservation {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expire(nowMs)
	index := slices.IndexFunc(request.Tiles, func(at board.Point) bool {
		held := r.held[spot{request.Group, at}]
		return held.untilMs <= nowMs || held.user == request.User
	})
	h, known := r.helpers[request.User]
	if len(request.Tiles) > 0 && (known || len(r.helpers) < helpersMax) {
		if known {
			r.stopHelping(h.group)
		}
		r.helping[request.Group]++
		h.group = request.Group
		h.untilMs = nowMs + request.HelpingMs
		if index >= 0 {
			h.spots = r.reserveSpot(request.User, h.spots, spot{request.Group, request.Tiles[index]}, nowMs)
		}
		r.helpers[request.User] = h
	}
	return board.Reservation{Index: index, Helping: r.helping[request.Group]}
}

// reserveSpot reserves a spot for a user, and returns the user's new list of spots.
func (r *Reservations) reserveSpot(user board.UserID, spots []spot, next spot, nowMs int64) []spot {
	spots = slices.DeleteFunc(spots, func(s spot) bool { return s == next || r.held[s].user != user })
	if len(spots) == reservedMax {
		delete(r.held, spots[0])
		spots = slices.Delete(spots, 0, 1)
	}
	r.held[next] = hold{user, nowMs + reservedMs}
	return append(spots, next)
}

func (r *Reservations) stopHelping(group board.GroupID) {
	r.helping[group]--
	if r.helping[group] == 0 {
		delete(r.helping, group)
	}
}

// expire deletes expired reservations and helpers, if that is due. The first call creates the maps.
func (r *Reservations) expire(nowMs int64) {
	if r.held == nil {
		r.held = map[spot]hold{}
		r.helpers = map[board.UserID]helper{}
		r.helping = map[board.GroupID]int{}
	}
	clockWentBack := nowMs < r.expiredMs
	if !clockWentBack && nowMs < r.expiredMs+expireEveryMs {
		return
	}
	r.expiredMs = nowMs
	maps.DeleteFunc(r.held, func(_ spot, h hold) bool { return h.untilMs <= nowMs })
	for user, h := range r.helpers {
		if h.untilMs <= nowMs {
			r.stopHelping(h.group)
			delete(r.helpers, user)
		}
	}
}
