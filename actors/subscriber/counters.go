package subscriber

// Counters counts what a subscriber did since it was made.
type Counters struct {
	Sends          int64 // writes that a connection accepted
	SendBytes      int64 // bytes in those writes
	Lags           int64 // times that a session began to lag
	Recoveries     int64 // times that a lagging session caught up
	RepliesDropped int64 // replies that were dropped because a socket stayed full
	Repairs        int64 // repairs that clients asked for
	Resumes        int64 // attempts to resume
	Lagging        int64 // sessions that lag now; the shell fills this in from Subscriber.Lagging
}

// Add adds the counters of another subscriber.
func (t *Counters) Add(c *Counters) {
	t.Sends += c.Sends
	t.SendBytes += c.SendBytes
	t.Lags += c.Lags
	t.Recoveries += c.Recoveries
	t.RepliesDropped += c.RepliesDropped
	t.Repairs += c.Repairs
	t.Resumes += c.Resumes
	t.Lagging += c.Lagging
}

// Counters returns what the subscriber did so far.
func (s *Subscriber) Counters() Counters { return s.counters }

// Lagging returns how many sessions lag now.
func (s *Subscriber) Lagging() int {
	n := 0
	for _, sess := range s.unsettled {
		if sess.lagging && s.isOpen(sess) {
			n++
		}
	}
	return n
}
