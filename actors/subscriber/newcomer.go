package subscriber

import (
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
)

// A board can make newcomers wait before their first tile. The user's core enforces that wait. This file tells a
// newcomer's session about the wait, so that the page can count down before the player's first try.

// newcomer is the part of a session that only a newcomer needs. Other sessions save that memory.
type newcomer struct {
	facts    player.Facts   // when the player arrived, and the longest wait that can apply to them
	tooEarly player.Counter // counts the placements that are refused during the wait; may be nil
}

// newcomerOf returns the newcomer state for a person's session. It returns nil if the wait can no longer affect that
// person, whatever the settings become.
func newcomerOf(wallMs int64, person player.Session) *newcomer {
	if wallMs >= person.Facts.ArrivedMs+person.Facts.WaitMs {
		return nil
	}
	return &newcomer{facts: person.Facts, tooEarly: person.TooEarly}
}

// refreshNewcomers requests a new status for each newcomer's session, after the length of the wait has changed.
func (s *Subscriber) refreshNewcomers(wallMs int64) {
	for _, sess := range s.order {
		if sess.newcomer != nil {
			sess.registration = registration{} // the client's status is wrong, so this is an urgent first registration
			s.requestRegistration(wallMs, sess)
		}
	}
}

// countIfTooEarly counts an answer if it refuses a placement during the newcomers' wait.
func (s *Subscriber) countIfTooEarly(wallMs int64, sess *session, outcome *board.PlaceOutcome) {
	person := sess.newcomer
	if person == nil || person.tooEarly == nil || outcome.Code != board.CodeCooldown {
		return
	}
	if user.NewcomerWaitMs(wallMs, person.facts, outcome.NextTurn, s.rules.Settings()) > 0 {
		person.tooEarly.Inc()
	}
}
