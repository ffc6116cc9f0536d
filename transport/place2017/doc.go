// Package place2017 serves the HTTP and websocket API of r/place in 2017, for programs that were written for it
// (docs/api-2017.md). It decides nothing about the board: it translates requests and answers.
// Begin with API.Routes in api.go.
//
// Package transport mounts its routes, identifies the users of its requests, and upgrades its websockets.
package place2017
