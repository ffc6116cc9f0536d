// Package setup has the routes by which the staff sets up a board. They change the settings, take the files that the
// settings refer to, and end one event to begin the next.
//
// The plan is the list of changes of the settings that are scheduled for later. An attachment is a stored file: the
// rules, the links or the logo. A frozen board takes no placements: it is either paused, which a moderator
// may end, or closed, which only a host or an operator may end.
//
// Begin with Settings.putSettings in settings.go.
package setup
