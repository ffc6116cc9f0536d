package feed

// SubscriberCounters counts what a subscriber did since it was made.
type SubscriberCounters struct {
	Sends, SendBytes, Lags, Recoveries, RepliesDropped, Repairs, Resumes int64
	Lagging                                                              int64 // sessions that lag now
}

// Add adds the counters of another subscriber.
func (t *SubscriberCounters) Add(c *SubscriberCounters) {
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
func (s *Subscriber) Counters() SubscriberCounters { return s.counters }

// Lagging returns how many sessions wait for their sockets.
func (s *Subscriber) Lagging() int {
	n := 0
	for _, sess := range s.unsettled {
		if sess.lagging && s.sessions[sess.id] == sess {
			n++
		}
	}
	return n
}
