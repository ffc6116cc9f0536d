package load

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// A real loss must never pass as a stale board.
func TestOnlyWhatTheHistoryHasCountsAsStale(t *testing.T) {
	pages := map[string]client.HistoryPage{
		"":      {Items: []board.HistoryItem{{Sequence: 6, Colour: 1}, {Sequence: 5, Colour: 2}}, Next: "older"},
		"older": {Items: []board.HistoryItem{{Sequence: 3, Colour: 1}}},
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode(pages[r.URL.Query().Get("page")])
	}))
	defer server.Close()
	var answers ledger.Ledger
	for sequence := uint64(1); sequence <= 7; sequence++ {
		answers.Account("ann").Sent(ledger.Placement{Nonce: sequence, Colour: 1, Sequence: sequence})
	}
	got, err := findStale(t.Context(), &client.API{URL: server.URL}, &answers, ledger.Board{0: {Sequence: 1}})
	if want := (map[ledger.Position]bool{{Sequence: 3}: true, {Sequence: 6}: true}); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}

// slowSender keeps a user's placements, so that a test can choose when they are accepted.
type slowSender struct {
	answered func(board.PlaceOutcome)

	mu   sync.Mutex
	sent []board.PlaceOutcome // the acceptance of each placement; all are in chunk 0
}

func (*slowSender) Turn() (uint64, bool) { return 0, false }

func (s *slowSender) PlaceAs(_, nonce uint64, at board.Point, colour board.Colour) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := uint64(len(s.sent) + 1)
	s.sent = append(s.sent, board.PlaceOutcome{
		Verdict: board.VerdictAccepted, Turn: n, Nonce: nonce, At: at, Colour: colour, Sequence: n,
	})
	return nil
}

func (s *slowSender) acceptances() []board.PlaceOutcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent
}

// An overloaded node answers a placement during the audit. The report must say that the answer was missing, and not
// that the node has lost the tile or served a stale board. And the board must not change while listeners catch up.
func TestALateAnswerCountsOnlyAsUnanswered(t *testing.T) {
	for _, during := range []string{"board", "history"} {
		t.Run("while the audit reads the "+during, func(t *testing.T) {
			config := configForTest()
			config.Cooldown = 0
			storm, sender := New(config), &slowSender{}
			_, sender.answered = storm.Connect(0, sender)
			storm.Begin()
			for range 3 {
				storm.players[0].submit(measure.Event{Colour: 1})
			}
			sender.answered(sender.acceptances()[0]) // the second placement is now under way, and the third waits

			// The node's board is empty, so it is stale for the first placement. The journal has both.
			empty := wire.AppendBoard(nil, &wire.BoardBody{Width: 50, Height: 50, ColourWidth: 4})
			history := client.HistoryPage{Items: []board.HistoryItem{{Sequence: 2, Colour: 1}, {Sequence: 1, Colour: 1}}}
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasSuffix(r.URL.Path, during) {
					sender.answered(sender.acceptances()[1])
				}
				if strings.HasSuffix(r.URL.Path, "board") {
					_, _ = w.Write(empty)
					return
				}
				_ = json.NewEncoder(w).Encode(history)
			}))
			defer node.Close()

			audit, err := storm.Audit(t.Context(), &client.API{URL: node.URL}, &Listeners{}, 0)
			if err != nil {
				t.Fatal(err)
			}
			for _, check := range storm.Ledger.Verdict(ledger.Evidence{After: audit.After, Stale: audit.Stale}) {
				if check.Outcome != measure.Pass {
					t.Errorf("%s: %s", check.Name, check.Detail)
				}
			}
			if !maps.Equal(audit.Stale, map[ledger.Position]bool{{Sequence: 1}: true}) {
				t.Errorf("the board is stale for %v, want only for the first placement", audit.Stale)
			}
			if len(sender.acceptances()) != 2 {
				t.Error("the user has sent a placement during the audit")
			}
			if storm.Unanswered() != 1 {
				t.Errorf("%d users count as unanswered, want 1", storm.Unanswered())
			}
		})
	}
}
