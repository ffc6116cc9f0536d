// Package limit bounds what one client address may use: connections, requests, new identities and tiles.
// Behind a trusted proxy, it finds the client's true address first.
// It also bounds how many requests a node works on at once.
//
// Begin with Clients in clients.go, Budgets in budget.go, and Gate in gate.go.
package limit
