// Package admin assembles the HTTP API of the staff: operators, hosts and moderators. It owns the list of all routes,
// and the access rules of the desk. The desk is the panel on the page where hosts and moderators work.
//
// Operators call the routes under /admin/v1, on their own listener. Hosts and moderators call the same handlers under
// /api/v1/desk, as far as their role allows. The handlers are in four packages:
//
//	setup     settings, uploads and events
//	moderate  bans, rollbacks, removals, reports, groups and the log
//	roster    people, invites, roles and the room code
//	operate   the cluster, exports, backups and verification
//
// Each subject there has one file, with a type that holds what its handlers need, its routes, and the handlers.
// A handler reads the request, makes one call, and replaces the user IDs in the answer by names.
// It need not refresh anything: the node has read the changes of other nodes before (route.Mount.CatchUp).
// Package internal/staff has the helpers that they share. Package mappage serves the operators' page.
//
// Begin with roster/room.go, which is short. Then read routes.go and desk.go.
package admin
