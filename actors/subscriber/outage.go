package subscriber

// This file tells sessions when an outage of the store interrupts painting, and when that is over.

import "github.com/placed-board/placed/wire"

// setOutage sends wire.Outage to the sessions if an outage has begun or ended.
func (s *Subscriber) setOutage(outage bool) {
	if outage == s.outage {
		return
	}
	s.outage = outage
	for _, sess := range s.order {
		s.sendOutage(sess)
	}
}

// sendOutage sends the current wire.Outage to a session that has asked for such messages. If the socket is full,
// catchUp calls sendOutage again. The message never joins the replies, because a full queue would drop it.
func (s *Subscriber) sendOutage(sess *session) (sent bool) {
	if sess.wantsOutage {
		sess.outageUnsent = !s.write(sess, wire.Prepare(&wire.Outage{Active: s.outage}))
	}
	return !sess.outageUnsent
}
