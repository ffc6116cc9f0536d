package place2017

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
)

// Reasons of refusals besides the labels of board.Refusals.
const (
	reasonUser         = "user_required"
	reasonNumber       = "bad_number"
	reasonColour       = "bad_color"
	reasonModhash      = "modhash"
	reasonOperator     = "not_operator"
	reasonGuesses      = "operator_guesses" // too many wrong operators' tokens
	reasonColours      = "colours"          // the palette has more than the 16 of 2017
	reasonLarge        = "board_large"
	reasonBody         = "body" // too long
	reasonUnknown      = "unknown"
	reasonJob          = "job"       // a rectangle that was refused or whose outcome is not known
	reasonSignature    = "signature" // of a websocket's address
	reasonExpired      = "expired"
	reasonNotWebsocket = "not_websocket"
)

// Kinds of frames.
const (
	framePlace    = "place"
	frameBatch    = "batch-place"
	frameActivity = "activity"
	frameRefresh  = "refresh"
)

// Causes of "refresh" and of ended sessions.
const (
	causeSlow     = "slow"     // the session's socket was full
	causeLost     = "lost"     // placements were dropped before the broadcast
	causeResized  = "resized"  // the board has another size
	causeOperator = "operator" // an operator requested it
	causeStalled  = "stalled"  // the socket was full for stalledMax: closed
	causeColours  = "colours"  // the palette has more colours than this API knows: closed
)

// metrics are the API's counters. Labels have fixed values, and every series starts at zero.
type metrics struct {
	refusals  map[string]prometheus.Counter // by reason
	frames    map[string]prometheus.Counter // encoded, by type
	skipped   prometheus.Counter
	refreshes map[string]prometheus.Counter // refreshes sent, by cause
	closed    map[string]prometheus.Counter // sessions, by cause
}

func newMetrics(reg prometheus.Registerer, api *API) (*metrics, error) {
	set := counters.Set{Registry: reg}
	reasons := []string{
		reasonUser, reasonNumber, reasonColour, reasonModhash, reasonOperator, reasonGuesses, reasonColours,
		reasonLarge, reasonBody, reasonUnknown, reasonJob, reasonSignature, reasonExpired, reasonNotWebsocket,
	}
	for _, r := range board.Refusals {
		if r.Code != board.CodeOK {
			reasons = append(reasons, r.Label)
		}
	}
	m := &metrics{
		refusals: set.Vec("placed_2017_refusals_total", "Requests of the 2017 API that were refused, by reason.",
			"reason", reasons...),
		frames: set.Vec("placed_2017_frames_total", "Websocket messages of the 2017 API encoded, by type.",
			"type", framePlace, frameBatch, frameActivity, frameRefresh),
		refreshes: set.Vec("placed_2017_refreshes_total",
			"Sessions of the 2017 API told to reload their page, by cause.",
			"cause", causeSlow, causeLost, causeResized, causeOperator),
		closed: set.Vec("placed_2017_closed_total", "Sessions of the 2017 API closed by it, by cause.",
			"cause", causeStalled, causeColours),
		skipped: set.Counter("placed_2017_skipped_total", "Writes that a slow session of the 2017 API did not get."),
	}
	sessions := prometheus.GaugeOpts{Name: "placed_2017_sessions", Help: "Open websockets of the 2017 API."}
	set.Add(prometheus.NewGaugeFunc(sessions, func() float64 { return float64(api.hub.count()) }))
	return m, set.Err()
}
