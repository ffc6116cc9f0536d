// Package site keeps the records of finished events, and makes their web pages. The current event has one too while it
// is closed. A page is a folder of static files: an atlas of the board through time, with the works of listed groups.
// Begin with Library.
//
// A page is built in two steps. The replay of the event (pictures.go, works.go) can take minutes, and only a new
// edition repeats it. The second step (page.go) adds what can change at any time: the title, the bans, and the groups'
// names and listings.
//
// The files are derived from the journals. So every node can build them, and backups do not need to include them.
package site
