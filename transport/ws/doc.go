// Package ws runs websocket sessions. It checks the rate and format of incoming messages, and passes valid ones
// to Sessions.
//
// gorilla/websocket only upgrades and reads. All later writes, including pongs and close frames, take one
// non-blocking path. So a slow reader delays nobody.
//
// Begin with Server.Serve in upgrade.go, then read session.go and conn.go.
package ws
