package ws

import (
	"math/rand/v2"
	"time"

	"github.com/placed-board/placed/wire"
)

// recheck has a session connect again within the time longest, so that the proxy in front says again who its user is. Otherwise
// somebody whom the proxy has signed out could go on placing. The client is asked to at a random moment, so that sessions which began
// together, as after a restart, do not come back together. A session that does not follow is closed.
func (s *session) recheck(longest time.Duration) {
	within := longest / 10
	after := longest/2 + rand.N(longest/2-within)
	s.rechecks = []*time.Timer{
		time.AfterFunc(after, func() { s.Send(wire.SealServer(&wire.Move{WithinMs: within.Milliseconds()})) }),
		time.AfterFunc(after+within, func() { s.Close(wire.CloseRestart, "connect again, so that the proxy signs you in again") }),
	}
}

// stopRecheck frees what recheck began, once the session has ended.
func (s *session) stopRecheck() {
	for _, timer := range s.rechecks {
		timer.Stop()
	}
}
