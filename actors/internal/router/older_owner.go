package router

import (
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/player"
)

// During an upgrade, a node of release 0.5.0 or older may own a user's shard. Such a node cannot decode a placement
// that carries player.Facts: what the sign-in says about the user, such as their role and time of arrival. From these
// facts, a newer owner computes the newcomers' wait: the delay before a user's first placement. An older owner expects
// the sending node to enforce that wait.

// placementForOlderOwner reports whether a message is a placement with facts that the node at address cannot decode. If
// so, it also returns the placement.
func (r *Router) placementForOlderOwner(address string, message any) (user.PlaceTile, bool) {
	addressed, _ := message.(user.Addressed)
	place, isPlacement := addressed.Message.(user.PlaceTile)
	if !isPlacement || place.Facts == (player.Facts{}) {
		return user.PlaceTile{}, false
	}
	level, isMember := r.levelOf(address)
	return place, isMember && level < feature.PlayerFactsLevel
}

// levelOf returns the feature level of the node at address, or 0 if that node is no member.
func (r *Router) levelOf(address string) (level int, isMember bool) {
	if r.node.Network == nil {
		return 0, false
	}
	for _, member := range r.node.Network.Members() {
		if member.Address == address {
			return member.Level, true
		}
	}
	return 0, false
}

// sendWithoutFactsOrRefuse refuses a placement during the newcomers' wait, and otherwise sends it without its facts.
// It returns false if the placement was neither refused nor sent.
//
// Only the request's turn tells this node whether the user has placed before. A client cannot cheat with a higher turn,
// because the owner refuses a wrong turn. A request without a turn counts as the first placement.
func (r *Router) sendWithoutFactsOrRefuse(address string, place user.PlaceTile) bool {
	wallMs, _ := r.node.Clock.Now()
	turn := max(place.Request.Turn, user.FirstTurn)
	waitMs := user.NewcomerWaitMs(wallMs, place.Facts, turn, r.node.Settings())
	if waitMs > 0 {
		r.Answer(place.ReplyTo, Refusal(place.Request, board.CodeCooldown, waitMs))
		return true
	}
	place.Facts = player.Facts{}
	return r.sendToRemoteShard(address, user.Addressed{User: place.Request.User, Message: place})
}
