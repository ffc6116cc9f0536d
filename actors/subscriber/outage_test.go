package subscriber

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

// openAskingForOutages opens a session that has asked for wire.Outage, and removes its Hello.
func (f *fixture) openAskingForOutages(id wire.SessionID) *testConn {
	c := &testConn{}
	f.toSubscriber(SessionOpened{Session: id, Conn: c, Person: player.Session{WantsOutage: true}})
	coretest.Decode[*wire.Hello](f.t, c.sent[0])
	c.sent = c.sent[1:]
	return c
}

func wantOutages(t *testing.T, who string, c *testConn, want ...bool) {
	t.Helper()
	var got []bool
	for _, m := range c.take(t) {
		if outage, ok := m.(*wire.Outage); ok {
			got = append(got, outage.Active)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s got the outages %v, want %v", who, got, want)
	}
}

// A client that has not asked for the message may reject it.
func TestOutageReachesOnlySessionsThatAsk(t *testing.T) {
	f := newFixture(t)
	early, other := f.openAskingForOutages(1), f.openViewer(2)
	f.toSubscriber(Tick{})
	wantOutages(t, "a session of a healthy board", early)

	f.toSubscriber(Tick{Outage: true})
	f.toSubscriber(Tick{Outage: true})
	during := f.openAskingForOutages(3)
	f.toSubscriber(Tick{})
	late := f.openAskingForOutages(4)

	wantOutages(t, "a session from before", early, true, false)
	wantOutages(t, "a session from during the outage", during, true, false)
	wantOutages(t, "a session from afterwards", late)
	wantOutages(t, "a session that has not asked", other)
}

// A page that missed the end of an outage would never place again.
func TestEndOfOutageWaitsForAFullSocket(t *testing.T) {
	f := newFixture(t)
	c := f.openAskingForOutages(1)
	c.stalled = true
	f.toSubscriber(Tick{Outage: true})
	f.toSubscriber(Tick{})
	c.stalled = false
	f.toSubscriber(Tick{})
	wantOutages(t, "a slow session", c, true, false)
}
