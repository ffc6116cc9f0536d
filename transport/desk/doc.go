// Package desk serves the moderators' tools on the public listener, and takes players' reports.
//
// Most of its routes are handlers of package admin behind a gate. The gate checks the origin and the role, and makes the handler act under
// the signed-in name.
//
// Begin with the table in Desk.Routes, then read gate.go. docs/moderation.md describes the routes.
package desk
