package place2017

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
)

// seconds is always encoded with a decimal point, because 2017 clients expect a float.
type seconds float64

// MarshalJSON implements json.Marshaler.
func (s seconds) MarshalJSON() ([]byte, error) {
	text := strconv.FormatFloat(float64(s), 'f', -1, 64)
	if float64(s) == float64(int64(s)) {
		text = strconv.FormatFloat(float64(s), 'f', 1, 64)
	}
	return []byte(text), nil
}

func secondsOf(ms int64) seconds { return seconds(float64(ms) / 1000) }

// plainSeconds shows whole seconds without a point: the cooldown of 2017 is 300, not 300.0.
func plainSeconds(ms int64) float64 { return float64(ms) / 1000 }

// fieldError is one validation error: code, message, and field name or nil.
type fieldError [3]any

// envelope is a response body in the 2017 format.
type envelope struct {
	JSON envelopeContent `json:"json"`
}

// envelopeContent is the content of an envelope. Without errors it means success, even if it has no data.
type envelopeContent struct {
	Errors []fieldError `json:"errors"`
	Data   any          `json:"data,omitempty"`
}

func bodyOf(data any, errs ...fieldError) envelope {
	return envelope{envelopeContent{Errors: append([]fieldError{}, errs...), Data: data}}
}

// failure is the body of an answer with a status of 400 or above.
type failure struct {
	Error       int      `json:"error"`
	WaitSeconds *seconds `json:"wait_seconds,omitempty"`
	Message     string   `json:"message,omitempty"`
}

func writeJSON(w http.ResponseWriter, status int, v any) {
	body, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("place2017: JSON of %T: %v", v, err)) // a bug: all response types can be encoded
	}
	h := w.Header()
	h.Set("Content-Type", "application/json; charset=UTF-8")
	h.Set("Cache-Control", httpjson.CacheNone)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	w.Write(body)
}

// WriteFailure sends an error in the 2017 format.
// It includes the wait if that is positive, and always for 429 and 503, where 2017 clients expect it.
func (*API) WriteFailure(w http.ResponseWriter, status int, wait time.Duration, message string) {
	f := failure{Error: status, Message: message}
	if wait > 0 || status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable {
		s := secondsOf(max(wait.Milliseconds(), 0))
		f.WaitSeconds = &s
		w.Header().Set("Retry-After", strconv.FormatInt(int64((wait+time.Second-1)/time.Second), 10))
	}
	writeJSON(w, status, f)
}

func (api *API) fail(w http.ResponseWriter, reason string, status int, wait time.Duration, message string) {
	api.metrics.refusals[reason].Inc()
	api.WriteFailure(w, status, wait, message)
}

// failForm answers an invalid form. The status is 200, as in 2017.
func (api *API) failForm(w http.ResponseWriter, errs ...fieldError) {
	for _, e := range errs {
		switch e[0] {
		case codeBadNumber:
			api.metrics.refusals[reasonNumber].Inc()
		case codeBadColor:
			api.metrics.refusals[reasonColour].Inc()
		default:
			api.metrics.refusals[reasonUser].Inc()
		}
	}
	writeJSON(w, http.StatusOK, bodyOf(nil, errs...))
}

// Codes of the errors of forms.
const (
	codeUser      = "USER_REQUIRED"
	codeBadNumber = "BAD_NUMBER"
	codeBadColor  = "BAD_COLOR"
)

var (
	errUser     = fieldError{codeUser, "Please log in to do that.", nil}
	errBadColor = fieldError{codeBadColor, "invalid color", "color"}
)

// errBadNumber names size as the end of the range, as in 2017, although the largest valid value is size-1.
func errBadNumber(field string, size int) fieldError {
	return fieldError{codeBadNumber, fmt.Sprintf("that number isn't in the right range (0 to %d)", size), field}
}

const forbidden = "Forbidden"

// retryAfter is the default retry hint.
const retryAfter = time.Second

// failCode answers a refusal of the board.
func (api *API) failCode(w http.ResponseWriter, code board.Code, waitMs int64) {
	wait := time.Duration(waitMs) * time.Millisecond
	refusal := code.Refusal()
	switch code {
	case board.CodeCooldown, board.CodeAddress: // bots of 2017 know only the cooldown
		api.fail(w, refusal.Label, http.StatusTooManyRequests, wait, "")
	case board.CodeBusy, board.CodeRate, board.CodeSuperseded, board.CodeTurn:
		// The user has another placement in flight, or the node is overloaded. Either way, the client should wait.
		api.fail(w, refusal.Label, http.StatusTooManyRequests, max(wait, time.Millisecond), refusal.Sentence)
	case board.CodeFrozen, board.CodeProtected, board.CodeBanned:
		api.fail(w, refusal.Label, http.StatusForbidden, 0, refusal.Sentence)
	case board.CodeColour:
		api.failForm(w, errBadColor)
	case board.CodeBounds: // the board has just shrunk
		s := api.deps.Board.Settings()
		api.failForm(w, errBadNumber("x", s.Width), errBadNumber("y", s.Height))
	case board.CodeSignIn:
		api.failForm(w, errUser)
	case board.CodeOK, board.CodeBadMessage: // not expected for a placement
		api.fail(w, reasonUnknown, http.StatusServiceUnavailable, max(wait, retryAfter), refusal.Sentence)
	default: // the node cannot place now: store, loading, draining or clock
		api.fail(w, refusal.Label, http.StatusServiceUnavailable, max(wait, retryAfter), refusal.Sentence)
	}
}
