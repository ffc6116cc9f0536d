package ws

import (
	"time"

	"github.com/placed-board/placed/wire"
)

// wrap returns the connection that the user's subscriber writes to.
func (u User) wrap(conn wire.Conn) wire.Conn {
	if u.WaitMs == nil {
		return conn
	}
	return newcomerConn{conn, u.WaitMs}
}

// newcomerConn adds the newcomers' wait to wire.Me, so that the page counts down before the first try.
// The actors know only cooldowns.
type newcomerConn struct {
	wire.Conn
	waitMs func(now time.Time) int64
}

// Send implements wire.Conn.
func (c newcomerConn) Send(prepared wire.Prepared) wire.WriteStatus {
	if me, ok := prepared.Me(); ok {
		me.WaitMs = max(me.WaitMs, c.waitMs(time.Now()))
		prepared = wire.Prepare(me)
	}
	return c.Conn.Send(prepared)
}
