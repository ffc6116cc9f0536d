// Package admin is the operators' HTTP API: settings, bans, rollbacks, invites, exports and backups.
//
// Begin with API.Routes in api.go.
package admin
