package wire

// Websocket close codes that a node sends. docs/protocol.md says how a client should react to each.
const (
	CloseNormal    = 1000 // the client asked for it
	CloseProtocol  = 1002 // the websocket rules were broken: an unmasked frame, a reserved bit
	CloseText      = 1003 // a text message; only binary ones are allowed
	CloseTooBig    = 1009 // a message above ClientMessageBytesMax
	CloseInternal  = 1011 // the node failed; connect again
	CloseRestart   = 1012 // the node is stopping or draining; reconnect immediately, to any node
	CloseTryLater  = 1013 // too many sessions; connect again after a pause
	CloseFlood     = 4000 // the client kept exceeding the rate limit; reconnect after a pause
	CloseSilent    = 4001 // no message or pong for too long; reconnect
	CloseMalformed = 4002 // too many malformed messages: a client bug, so do not reconnect automatically
	CloseSignedOut = 4003 // the session's identity is no longer valid; sign in again, then reconnect
)
