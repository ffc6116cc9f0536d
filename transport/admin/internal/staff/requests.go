package staff

import (
	"cmp"
	"errors"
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

// BodyBytesMax bounds the body of an ordinary request. A larger one is refused.
// Settings with 256 colours and 256 areas take about 40 KiB.
const BodyBytesMax = 256 * 1024

const (
	// SearchTimeout bounds a slow request at the desk, such as one that reads all users or the history of a rectangle.
	// A request that takes longer fails.
	SearchTimeout = 30 * time.Second
	// LookupTimeout bounds a lookup that a request can do without. The request then continues without the result.
	LookupTimeout = time.Second
)

const (
	// OperatorHeader names the operator who sends a request. The admin token does not, because all operators share it.
	OperatorHeader = "Placed-Operator"
	// operatorDefault stands for an operator who gives no name.
	operatorDefault = "admin"
)

// Change is the body of a request that changes something. A body implements it by embedding Authorship or Confirmation.
type Change interface {
	check(r *http.Request) error
}

// ReadChange decodes the request into body, and checks its author and reason. Afterwards, By is the author to record:
// the name that an operator has given, or the ID of anybody else.
func ReadChange(w http.ResponseWriter, r *http.Request, body Change) error {
	return ReadLargeChange(w, r, BodyBytesMax, body)
}

// ReadLargeChange is ReadChange with another limit than BodyBytesMax.
func ReadLargeChange(w http.ResponseWriter, r *http.Request, bytesMax int64, body Change) error {
	if err := httpjson.Read(w, r, bytesMax, body); err != nil {
		return err
	}
	return body.check(r)
}

// Authorship is the part of a request's body that says who makes a change and why.
type Authorship struct {
	By  string `json:"by"`
	Why string `json:"why"`
}

func (a *Authorship) check(r *http.Request) error {
	checked, err := AuthorshipOf(r, *a)
	*a = checked
	return err
}

// Confirmation is Authorship for a change whose request must say whether it is a dry run.
type Confirmation struct {
	DryRun *bool `json:"dry_run"` // not nil after ReadChange
	Authorship
}

func (c *Confirmation) check(r *http.Request) error {
	if c.DryRun == nil {
		return problem.New(problem.BadRequest, "dry_run is needed: true to see what would happen, false to do it")
	}
	return c.Authorship.check(r)
}

// AuthorshipOf checks the author and the reason that a request has sent, and returns those to record.
// An operator may give any name. For everybody else, the author is the signed-in user's ID, whatever the request says.
func AuthorshipOf(r *http.Request, sent Authorship) (Authorship, error) {
	caller := route.CallerOf(r)
	by := string(caller.User)
	if caller.Has(route.Operator) {
		by = cmp.Or(sent.By, r.Header.Get(OperatorHeader), operatorDefault)
	}
	if _, err := board.ParseUserID(by); err != nil {
		return Authorship{}, BadRequestf("by: %v", err)
	}
	if err := CheckText(sent.Why); err != nil {
		return Authorship{}, BadRequestf("why: %v", err)
	}
	return Authorship{By: by, Why: sent.Why}, nil
}

// AuthorshipInQuery is AuthorshipOf for a request without a body, which sends the parameters by and why.
func AuthorshipInQuery(r *http.Request) (Authorship, error) {
	query := r.URL.Query()
	return AuthorshipOf(r, Authorship{By: query.Get("by"), Why: query.Get("why")})
}

// OperatorName returns the name in the request's OperatorHeader, or a default if that is not a valid name.
func OperatorName(r *http.Request) string {
	name, err := board.ParseUserID(r.Header.Get(OperatorHeader))
	if err != nil {
		return operatorDefault
	}
	return string(name)
}

// CheckText returns why a note or reason cannot be stored, as a plain error. It rejects control characters and
// bidirectional overrides. It allows Unicode spaces and zero-width joiners.
func CheckText(text string) error {
	const zeroWidthNonJoiner, zeroWidthJoiner = '\u200c', '\u200d'
	if excess := len(text) - board.WhyBytesMax; excess > 0 {
		return fmt.Errorf("the text is %d bytes too long. Shorten it to %d bytes", excess, board.WhyBytesMax)
	}
	if !utf8.ValidString(text) {
		return errors.New("the text is not UTF-8")
	}
	for _, r := range text {
		if !unicode.IsGraphic(r) && r != zeroWidthNonJoiner && r != zeroWidthJoiner {
			return fmt.Errorf("the text has a character that cannot be shown (%U): write it on one line", r)
		}
	}
	return nil
}

// InFuture reports whether a time in Unix milliseconds is still to come.
// It rejects times after board.BannedForever, because JSON numbers cannot hold them exactly.
func InFuture(ms int64) bool { return ms > time.Now().UnixMilli() && ms <= board.BannedForever }

// BadRequestf returns the problem for an invalid request, with a formatted explanation.
func BadRequestf(format string, args ...any) error {
	return problem.New(problem.BadRequest, fmt.Sprintf(format, args...))
}
