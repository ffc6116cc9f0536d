// Package services has the features around the actors. A service is ordinary Go code that may wait for the store.
// The actors never wait for a service, so a slow service cannot delay a placement. Package app starts the services.
//
//	people      names, roles, invites, bans and groups
//	moderation  removals, rollbacks and their undos, and the end of an event
//	history     what the journals tell: histories, past boards, rankings and the event stream
//	archive     imports and exports, and the atlases of finished events
package services
