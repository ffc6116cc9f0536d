package ws

import (
	"strconv"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/wire"
)

type metrics struct {
	connects    map[string]prometheus.Counter // websocket upgrades by result
	closes      map[int]prometheus.Counter    // ended sessions by close code
	closesOther prometheus.Counter
	messages    map[string]prometheus.Counter // from clients, by kind
	bad         map[string]prometheus.Counter // from clients and not acted on, by reason
	sent        prometheus.Counter
	sentBytes   prometheus.Counter
	slow        prometheus.Counter
	kept        prometheus.Counter
	pings       prometheus.Counter
}

// Reasons for which a client's message was not acted on.
const (
	badRate      = "rate"       // above the session's rate
	badFlood     = "flood"      // far above it: the session is closed
	badMalformed = "malformed"  // undecodable
	badText      = "text"       // a text message
	badTooBig    = "too_big"    // above wire.ClientMessageBytesMax
	badWebsocket = "websocket"  // against RFC 6455: unmasked, reserved bits, unknown opcodes, stray continuations
	badSilent    = "silent"     // the session was silent for DeadAfter
	badDraining  = "draining"   // a placement while the node drains
	badSpectator = "spectator"  // a placement of somebody who has not signed in
	badNewcomer  = "newcomer"   // a placement during the newcomers' wait
	badSignedOut = "signed_out" // a placement after the user's sign-in ended
)

// Results of upgrades.
const (
	connectOK     = "ok"
	connectFailed = "handshake" // the upgrade itself went wrong
)

// closeCodes are the close codes with a series of their own.
var closeCodes = []int{
	wire.CloseNormal, websocket.CloseGoingAway, wire.CloseProtocol, wire.CloseText, codeNone, codeLost,
	websocket.ClosePolicyViolation, wire.CloseTooBig, wire.CloseInternal, wire.CloseRestart, wire.CloseTryLater,
	wire.CloseFlood, wire.CloseSilent, wire.CloseMalformed, wire.CloseSignedOut,
}

func newMetrics(set *counters.Set, sessions func() int) *metrics {
	m := &metrics{
		connects: set.Vec("placed_ws_connects_total", "Websocket upgrades, by result.",
			"result", connectOK, connectFailed),
		messages: set.Vec("placed_ws_messages_total", "Messages acted on, by kind.",
			"kind", "subscribe", "place", "repair", "get_hashes"),
		bad: set.Vec("placed_ws_bad_messages_total", "Messages not acted on and sessions ended for them, by reason.",
			"reason", badRate, badFlood, badMalformed, badText, badTooBig, badWebsocket, badSilent, badDraining,
			badSpectator, badSignedOut, badNewcomer),
		sent:      set.Counter("placed_ws_sent_messages_total", "Messages handed to sockets."),
		sentBytes: set.Counter("placed_ws_sent_bytes_total", "Bytes of the messages handed to sockets."),
		slow: set.Counter("placed_ws_slow_client_drops_total",
			"Messages not taken because the socket was still full."),
		kept: set.Counter("placed_ws_partial_writes_total",
			"Messages of which a part had to wait for the socket."),
		pings:  set.Counter("placed_ws_pings_total", "Pings sent to silent sessions."),
		closes: map[int]prometheus.Counter{},
	}
	labels := make([]string, 0, len(closeCodes)+1)
	for _, code := range closeCodes {
		labels = append(labels, strconv.Itoa(code))
	}
	closes := set.Vec("placed_ws_closes_total", "Ended sessions, by close code.", "code", append(labels, "other")...)
	for _, code := range closeCodes {
		m.closes[code] = closes[strconv.Itoa(code)]
	}
	m.closesOther = closes["other"]
	connections := prometheus.GaugeOpts{Name: "placed_ws_connections", Help: "Open websocket sessions."}
	set.Add(prometheus.NewGaugeFunc(connections, func() float64 { return float64(sessions()) }))
	return m
}

func (m *metrics) closed(code int) {
	if c, ok := m.closes[code]; ok {
		c.Inc()
		return
	}
	m.closesOther.Inc()
}

func (m *metrics) message(kind wire.ClientMessage) {
	switch kind.(type) {
	case *wire.Subscribe:
		m.messages["subscribe"].Inc()
	case *wire.Place:
		m.messages["place"].Inc()
	case *wire.Repair:
		m.messages["repair"].Inc()
	case *wire.GetHashes:
		m.messages["get_hashes"].Inc()
	}
}
