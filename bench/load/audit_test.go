package load

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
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
	got, err := FindStale(t.Context(), &client.API{URL: server.URL}, &answers, ledger.Board{0: {Sequence: 1}})
	if want := (map[ledger.Position]bool{{Sequence: 3}: true, {Sequence: 6}: true}); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}
