package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"unicode"
	"unicode/utf8"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of what operators send.
const (
	BodyBytesMax    = 256 * 1024 // settings with 256 colours and 256 areas take about 40 KiB
	operatorHeader  = "Placed-Operator"
	operatorDefault = "admin"
)

// authorAndReason checks the name and the reason that an operator gives. The token proves that somebody is an operator, but not which one.
// At the desk, the signed-in name replaces whatever the request says.
func authorAndReason(r *http.Request, by, why string) (string, string, *problem.Problem) {
	if caller, ok := CallerOf(r); ok {
		by = string(caller.Name)
	}
	by = cmp.Or(by, r.Header.Get(operatorHeader), operatorDefault)
	if _, err := board.ParseUserID(by); err != nil {
		return "", "", problem.New(problem.BadRequest, "by: "+err.Error())
	}
	if fault := TextFault(why); fault != "" {
		return "", "", problem.New(problem.BadRequest, "why: "+fault)
	}
	return by, why, nil
}

// TextFault returns why a note or reason cannot be stored, or "". It rejects control characters and bidirectional overrides.
// It allows Unicode spaces and zero-width joiners.
func TextFault(text string) string {
	if n := len(text) - board.WhyBytesMax; n > 0 {
		return fmt.Sprintf("the text is %d bytes too long. Shorten it to %d bytes", n, board.WhyBytesMax)
	}
	if !utf8.ValidString(text) {
		return "the text is not UTF-8"
	}
	for _, r := range text {
		if !unicode.IsGraphic(r) && r != '\u200c' && r != '\u200d' {
			return fmt.Sprintf("the text has a character that cannot be shown (%U): write it on one line", r)
		}
	}
	return ""
}

// Operator returns the name that a request gives for its operator, or a default if it gives no valid one.
func Operator(r *http.Request) string {
	by, _, _ := authorAndReason(r, "", "")
	return cmp.Or(by, operatorDefault)
}
