//go:build integration && unix

package system

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
)

// socketURL2017 finds the address of the websocket in the page /r/place.
var socketURL2017 = regexp.MustCompile(`"place_websocket_url": "([^"]+)"`)

// place2017 is the payload of a "place" message.
type place2017 struct {
	Author board.UserID `json:"author"`
	X      int          `json:"x"`
	Y      int          `json:"y"`
	Colour board.Colour `json:"color"`
}

// listener2017 is a websocket of the API of 2017.
type listener2017 struct {
	url string // of its node

	mu    sync.Mutex        // guards heard
	heard map[place2017]int // how often each message has arrived
}

// listen2017 opens a listener that lasts until the test ends, or the node stops.
func listen2017(t *testing.T, n *node) *listener2017 {
	t.Helper()
	page := n.fetch(http.MethodGet, "/r/place", "")
	found := socketURL2017.FindSubmatch(page.body)
	if found == nil {
		t.Fatalf("status %d, no address of a websocket in %.500s", page.status, page.body)
	}
	ws, response, err := websocket.DefaultDialer.DialContext(t.Context(), string(found[1]), nil)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	l := &listener2017{url: n.url, heard: map[place2017]int{}}
	var reading sync.WaitGroup
	reading.Go(func() { l.read(ws) })
	t.Cleanup(func() {
		ws.Close()
		reading.Wait()
	})
	return l
}

// read counts the "place" messages until the websocket closes.
func (l *listener2017) read(ws *websocket.Conn) {
	for {
		var message struct {
			Type    string
			Payload json.RawMessage
		}
		if ws.ReadJSON(&message) != nil {
			return
		}
		var p place2017
		if message.Type == "place" && json.Unmarshal(message.Payload, &p) == nil {
			l.mu.Lock()
			l.heard[p]++
			l.mu.Unlock()
		}
	}
}

// lacks returns the wanted messages that have not arrived often enough.
func (l *listener2017) lacks(want map[place2017]int) (missing []place2017) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for p, count := range want {
		for range count - l.heard[p] {
			missing = append(missing, p)
		}
	}
	return missing
}

// acceptedSince returns the messages for the accepted placements that were sent after a time.
func (s *storm) acceptedSince(from time.Time) map[place2017]int {
	messages := map[place2017]int{}
	for user, p := range s.recorder.All {
		if p.Accepted() && s.recorder.began.Add(p.Sent).After(from) {
			messages[place2017{Author: user, X: p.At.X, Y: p.At.Y, Colour: p.Colour}]++
		}
	}
	return messages
}

// checkHeard checks that each listener gets every placement that was sent after a time and is accepted by now, with its
// author.
func (s *storm) checkHeard(from time.Time, listeners ...*listener2017) {
	s.t.Helper()
	want := s.acceptedSince(from)
	if len(want) == 0 {
		s.t.Error("nobody has placed anything that a listener could miss")
	}
	for _, l := range listeners {
		why := poll(convergeTimeout, func() string {
			if missing := l.lacks(want); len(missing) > 0 {
				return fmt.Sprintf("%d placements, such as %+v", len(missing), missing[0])
			}
			return ""
		})
		if why != "" {
			s.violated("I9", "a listener of the API of 2017 at %s has missed %s", l.url, why)
		}
	}
}
