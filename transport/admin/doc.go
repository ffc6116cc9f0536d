// Package admin is the HTTP API of operators, hosts and moderators: settings, bans, rollbacks, invites, reports, exports and backups.
//
// Each file has one subject. It begins with any interface that it needs from the node and with its routes, and the handlers follow.
// A handler reads the request, checks the role, makes one call, and adds names. The rules of moderation are in package moderation.
// Operators call the routes under /admin/v1, on their own listener. Moderators and hosts call them under /api/v1/desk (desk.go), as far as
// their role allows. Begin with room.go, which is short.
package admin
