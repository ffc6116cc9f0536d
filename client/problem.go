package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/retryafter"
)

// Problem is an error response from a node (application/problem+json). Every HTTP method of this package returns one,
// wrapped, when the node answered with an error status: errors.AsType[*client.Problem](err).
type Problem struct {
	Status       int    `json:"status"`
	Code         string `json:"code"` // label of a refusal (board.Refusals) or of an error
	Title        string `json:"title"`
	Detail       string `json:"detail"`
	RetryAfterMs int64  `json:"retry_after_ms"`
	// For a refused placement: the turn to send with the next one, and the tile's current colour, if the node knows them.
	NextTurn   uint64        `json:"next_turn"`
	TrueColour *board.Colour `json:"true_colour"`
	// For a banned user's placement: the end of the ban (Unix milliseconds), and the reason if the moderators gave one.
	BannedUntilMs int64  `json:"banned_until_ms"`
	Reason        string `json:"reason"`
	// For invalid settings: every error.
	Faults []string `json:"faults"`
	// For a settings conflict: the current settings.
	Newest *board.SettingsRecord `json:"newest"`
}

// Error returns the problem in one line.
func (p *Problem) Error() string {
	var out strings.Builder
	fmt.Fprintf(&out, "%d %s", p.Status, p.Title)
	if p.Code != "" {
		out.WriteString(" (" + p.Code + ")")
	}
	more := p.Faults // Detail repeats the faults as one string
	if len(more) == 0 && p.Detail != p.Title {
		more = []string{p.Detail}
	}
	for i, text := range more {
		separator := "; "
		if i == 0 {
			separator = ": "
		}
		if text != "" {
			out.WriteString(separator + text)
		}
	}
	return out.String()
}

// Text returns what went wrong in words for people, without status and code.
func (p *Problem) Text() string {
	detail := strings.Join(p.Faults, "; ")
	if detail == "" && p.Detail != p.Title {
		detail = p.Detail
	}
	switch {
	case detail == "":
		return p.Title
	case p.Title == "", p.Code == "refused", p.Code == "bad_request", p.Code == "settings", p.Code == "not_found": // their titles say nothing more
		return detail
	}
	return strings.TrimSuffix(p.Title, ".") + ": " + detail
}

// Refusal returns the refusal that the code names; false when it names none.
func (p *Problem) Refusal() (board.Code, bool) {
	for _, r := range board.Refusals {
		if r.Label == p.Code {
			return r.Code, true
		}
	}
	return 0, false
}

// RetryAfter returns how long to wait before retrying; 0 when the node did not say.
func (p *Problem) RetryAfter() time.Duration { return time.Duration(p.RetryAfterMs) * time.Millisecond }

// problemBytesMax is how much of an error answer is read.
const problemBytesMax = 16 << 10

// readProblem parses an error response. If it is not problem+json, its first line becomes Detail.
func readProblem(resp *http.Response) *Problem {
	p := &Problem{}
	b, _ := io.ReadAll(io.LimitReader(resp.Body, problemBytesMax))
	kind, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	if kind != "application/problem+json" || json.Unmarshal(b, p) != nil {
		line, _, _ := strings.Cut(strings.TrimSpace(string(b)), "\n")
		*p = Problem{Detail: line}
	}
	p.Status = resp.StatusCode
	if p.Title == "" {
		p.Title = http.StatusText(resp.StatusCode)
	}
	if p.RetryAfterMs == 0 {
		wait, _ := retryafter.Wait(resp.Header)
		p.RetryAfterMs = wait.Milliseconds()
	}
	return p
}

// wrapConflict adds board.ErrConflict to a conflict of settings. A refusal has the same status, but reading the settings again does not help.
func wrapConflict(err error) error {
	p, ok := errors.AsType[*Problem](err)
	if ok && p.Code != "refused" && (p.Status == http.StatusConflict || p.Status == http.StatusPreconditionFailed) {
		return fmt.Errorf("%w (%w)", board.ErrConflict, err)
	}
	return err
}
