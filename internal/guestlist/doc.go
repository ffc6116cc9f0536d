// Package guestlist finds the guests' names in a text that a host has pasted or saved.
// Names are public, so no mail address and no whole row of a table ever becomes a name.
//
// The package uses these words:
//
//   - A table is a text with several columns, such as the export of a gradebook.
//   - A plain list is any other text. Each of its items, such as a line or a mail's recipient, is a row with one cell.
//   - A heading says what a column holds, such as "First name".
//   - A title says what the list is about, such as "Class 7b".
//   - A name source is the column that holds a name, or the two columns that hold a first and a last name.
//     A table has several name sources if it lists several guests in each row.
//   - An entry is a guest, or a part of the text that is left out.
//
// Begin with Read in list.go, which splits the text into rows and cells (tables.go, plain_list.go).
// Then List.Entries turns the rows into entries, for a host who checks the result.
// List.Certain does that for callers that cannot ask the host.
package guestlist
