// Package limit bounds what one client address may use: connections, requests and new identities. Behind a trusted proxy, it finds
// the client's true address first.
//
// Begin with Clients in clients.go.
package limit
