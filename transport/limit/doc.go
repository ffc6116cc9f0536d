// Package limit bounds what one client address may use: connections, requests, processor time, new identities
// and tiles.
// Behind a trusted proxy, it finds the client's true address first.
// It also bounds how many requests a node works on at once, and the memory that slow downloads hold.
//
// Begin with Clients in clients.go, Meter in meter.go, Budgets in budget.go, Gate in gate.go,
// and Download in downloads.go.
package limit
