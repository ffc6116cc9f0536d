package staff

import (
	"cmp"
	"fmt"
	"net/http"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Bounds of what operators send.
const (
	BodyBytesMax    = 256 * 1024 // settings with 256 colours and 256 areas take about 40 KiB
	OperatorHeader  = "Placed-Operator"
	operatorDefault = "admin"
)

// Authorship is the part of a request's body that says who makes a change and why.
type Authorship struct {
	By  string `json:"by"`
	Why string `json:"why"`
}

func (a *Authorship) Check(r *http.Request) (err error) {
	a.By, a.Why, err = AuthorAndReason(r, a.By, a.Why)
	return err
}

// Confirmation is Authorship for a change whose request must say whether it is a dry run.
type Confirmation struct {
	DryRun *bool `json:"dry_run"`
	Authorship
}

func (c *Confirmation) Check(r *http.Request) error {
	if c.DryRun == nil {
		return problem.New(problem.BadRequest, "dry_run is needed: true to see what would happen, false to do it")
	}
	return c.Authorship.Check(r)
}

// ReadChange decodes a body that embeds Authorship or Confirmation, and checks that part.
func ReadChange(w http.ResponseWriter, r *http.Request, bytesMax int64, body interface{ Check(*http.Request) error }) error {
	if err := httpjson.Read(w, r, bytesMax, body); err != nil {
		return err
	}
	return body.Check(r)
}

// AuthorAndReason checks who makes a change and why. An operator may give any name, because the admin token does not say which operator it is.
// For everybody else, the signed-in user's ID replaces whatever the request says.
func AuthorAndReason(r *http.Request, by, why string) (string, string, error) {
	if caller := route.CallerOf(r); caller.Has(route.Operator) {
		by = cmp.Or(by, r.Header.Get(OperatorHeader), operatorDefault)
	} else {
		by = string(caller.User)
	}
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

// OperatorName returns the name that a request with the admin token gives for its operator, or a default if it gives no valid one.
func OperatorName(r *http.Request) string {
	name, err := board.ParseUserID(r.Header.Get(OperatorHeader))
	if err != nil {
		return operatorDefault
	}
	return string(name)
}

// InFuture reports whether a time in Unix milliseconds is still to come. The latest time that JSON numbers hold exactly is board.BannedForever.
func InFuture(ms int64) bool { return ms > time.Now().UnixMilli() && ms <= board.BannedForever }

func BadRequestf(format string, a ...any) error {
	return problem.New(problem.BadRequest, fmt.Sprintf(format, a...))
}

// Timeouts at the desk. Other requests there have admin.Deps.DeskTimeout.
const (
	SearchTimeout = 30 * time.Second // reading the history of a rectangle, or all users
	// LookupTimeout bounds a lookup that a request can do without. The request then continues without the result.
	LookupTimeout = time.Second
)
