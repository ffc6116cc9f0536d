// Package subscriber is the actor that writes frames and answers to the viewers' websockets.
//
// Begin with subscriber.go. Each [Subscriber] holds a share of its node's sessions (websocket connections). A viewer is
// a session that has subscribed to frames. The feed encodes each frame once, and every subscriber writes those same
// bytes (backlog.go). A slow viewer skips frames and later gets a repair, so it delays nobody (session.go).
//
// Package feed explains the terms frame, base, repair and resume. Here, a reply is a message to one client that no
// repair can replace, such as [wire.Hello], a status, or the answer to a placement.
//
// Subscriber is a core: it reads no clock, and its only I/O is [wire.Conn], which never blocks. Its shell,
// actors/subscriber_actor.go, carries out its effects.
package subscriber
