package model

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/placed-board/placed/board"
)

// This file has the words that players may not use in names.

// blockedWord is in every list of blocked words, and in no name of the model.
const blockedWord = "rat"

// otherBlockedWord stores a new list, or sometimes chooses none.
func otherBlockedWord(g *game) patch {
	if g.current().wordsID != "" && g.roll(2) == 1 {
		return patch{BlockedWordsID: new("")}
	}
	words := fmt.Appendf(nil, "1. “%s”\n2. word%d", blockedWord, g.number(g.now))
	id, _ := send(g, true, func() (string, error) { return g.admin.Attach(g.ctx, board.AttachmentBlockedWords, words) })
	return patch{BlockedWordsID: &id}
}

// readBlockedWords checks that the node still has the list that the settings name, and applies it.
func (g *game) readBlockedWords(got, want *lines) {
	if g.current().wordsID == "" {
		return
	}
	// The badge makes a node without the list refuse the name too, so this reader changes nothing.
	_, err := g.call("", http.MethodPost, g.url+"/api/login/(mod)"+blockedWord, nil)
	got.add("a word is blocked: %t", strings.Contains(fmt.Sprint(err), "blocked a word"))
	want.add("a word is blocked: true")
}
