package names

import (
	"slices"
	"strings"
)

// This file has the stored form of a Blocklist: one word on each line, and a line end after the last word too.
// The words are read literally, so a new rule for pasted text never changes what a stored list blocks.

// Stored returns the list in the form that OpenBlocklist reads.
func (b *Blocklist) Stored() string { return b.String() + "\n" }

// OpenBlocklist reads a stored list. A list without the last line end is in the old form, which oldWords reads.
func OpenBlocklist(stored string) *Blocklist {
	words := strings.Split(stored, "\n")
	if !strings.HasSuffix(stored, "\n") {
		words = oldWords(stored)
	}
	return NewBlocklist(slices.DeleteFunc(words, isEmptyWord))
}
