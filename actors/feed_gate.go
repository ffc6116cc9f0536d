package actors

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// A late node may not know who may see the board. Its feed then makes no frames, and its viewers keep their connections
// and their picture (I11). Before the next frame, the node disconnects whoever has lost access meanwhile.
//
// The placements wait in the feed. Their number is bounded, because a node that stays late becomes faulty. It then
// disconnects everybody, and makes frames again.

// audience says who may get the feed's frames.
type audience uint8

const (
	unknown audience = iota // no check covers the open sessions
	everybody
	signedInOnly // an anonymous visitor counts only if they have given the room code
	namedOnly    // signed in, and not anonymous
	nobody
)

// audienceOf returns who may get frames under these settings.
func audienceOf(settings *board.Settings) audience {
	access := settings.Access(false) // turning the room code on or off ends no session
	switch {
	case !access.Private:
		return everybody
	case access.HasGuestList():
		return namedOnly
	}
	return signedInOnly
}

// accessChecked says that node.State.CheckAccess has returned. From: the feed's background call.
type accessChecked struct {
	gate *frameGate // the gate that began the check; after a panic, the feed has a new gate
}

// frameGate remembers whether the open sessions have been checked.
type frameGate struct {
	checkedFor audience // the audience when the newest check began, or unknown
	checking   bool     // that check is still running
}

// mayMakeFrame reports whether all open sessions may see new tiles. If that takes a check, it starts the check.
func (a *feedActor) mayMakeFrame() bool {
	duties := a.health.Duties()
	var allowed audience
	switch {
	case duties.SendsViewersAway():
		allowed = nobody
	case !duties.Has(duty.ShowTiles) || a.peers.HaveNewerSettings():
		a.gate.checkedFor = unknown // access may change while the node is late
		return false
	default:
		allowed = audienceOf(a.node.Settings())
	}
	if !a.gate.checking && allowed != a.gate.checkedFor {
		a.gate.checkedFor = allowed
		if allowed != everybody {
			a.startAccessCheck()
		}
	}
	return !a.gate.checking
}

// startAccessCheck disconnects the sessions outside the audience. It works in the background, because checking a
// sign-in may read the store.
func (a *feedActor) startAccessCheck() {
	check := a.node.CheckAccess.Load()
	if check == nil {
		return
	}
	a.gate.checking = true
	a.node.Env.Go(func() {
		(*check)()
		a.node.Env.Send(a.router.Local.Feed, accessChecked{&a.gate})
	})
}
