// Package guestlist finds the guests' names in a text that a host has pasted or saved.
//
// The text is a table, or else a plain list: one name on each line, or a mail's recipients. In a table, the headings
// in the first line or the host choose the columns. The package never guesses what a doubtful name means. It leaves
// that name out and gives the reason, so that the host can confirm or correct it.
//
// Begin with Read in list.go, which splits the text into rows. List.Entries then turns the rows into guests.
package guestlist
