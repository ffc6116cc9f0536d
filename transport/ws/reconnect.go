package ws

import (
	"math/rand/v2"
	"time"

	"github.com/placed-board/placed/wire"
)

// scheduleReconnect makes the client reconnect before maxAge has passed, so that the sign-in proxy authenticates it
// again. Otherwise a user whom the proxy has signed out could keep placing.
// The moment is random, to spread the reconnects. A session that stays is closed.
func (s *session) scheduleReconnect(maxAge time.Duration) {
	within := maxAge / 10
	after := maxAge/2 + rand.N(maxAge/2-within)
	move := time.AfterFunc(after, func() { s.Send(wire.Prepare(&wire.Move{WithinMs: within.Milliseconds()})) })
	deadline := time.AfterFunc(after+within, func() {
		s.Close(wire.CloseRestart, "connect again, so that the proxy signs you in again")
	})
	s.cancelReconnect = func() {
		move.Stop()
		deadline.Stop()
	}
}
