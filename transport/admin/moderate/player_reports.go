package moderate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	peoplegroups "github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// reportBytesMax bounds the body of a report. A larger one is refused.
const reportBytesMax = 4096

var reportReasons = []string{"picture", "text", "bot", "other"}

// PlayerReports lets players report a tile or a group to the moderators.
type PlayerReports struct {
	Board          Board
	Groups         *peoplegroups.Service
	Registry       *people.Service
	RegistryErrors *auth.RegistryErrors
	Timeout        time.Duration // of a request
}

// Routes returns the players' routes of reports, with their whole paths.
func (h *PlayerReports) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/api/v1/reports", Role: route.Player, Costly: true, Handle: h.postTileReport},
		{
			Method: "POST", Path: "/api/v1/groups/{group}/reports", Role: route.Player,
			Costly: true, Handle: h.postGroupReport,
		},
	}
}

func (h *PlayerReports) postTileReport(w http.ResponseWriter, r *http.Request) error {
	return h.addReport(w, r, h.readTileReport)
}

func (h *PlayerReports) postGroupReport(w http.ResponseWriter, r *http.Request) error {
	return h.addReport(w, r, h.readGroupReport)
}

// reportReader reads the body of a report, and finds the user whom it is about.
type reportReader func(http.ResponseWriter, *http.Request) (board.Report, error)

// addReport stores the request's report, and answers 202.
func (h *PlayerReports) addReport(w http.ResponseWriter, r *http.Request, read reportReader) error {
	ctx, cancel := context.WithTimeout(r.Context(), h.Timeout)
	defer cancel()
	report, err := read(w, r.WithContext(ctx))
	if err != nil {
		return h.RegistryErrors.Problem(err)
	}
	report.Reporter = route.CallerOf(r).User
	err = h.Registry.Reports.Add(ctx, report)
	if rate, ok := errors.AsType[*board.ReportRateError](err); ok {
		tooMany := problem.Rate(time.Duration(rate.WaitMs) * time.Millisecond)
		tooMany.Detail = rate.Error()
		return tooMany
	}
	if err != nil {
		return h.RegistryErrors.Problem(err)
	}
	return httpjson.Write(w, http.StatusAccepted, struct{}{})
}

// complaint is what the bodies of all reports have.
type complaint struct {
	Reason string `json:"reason"`
	Text   string `json:"text"`
}

func (c *complaint) validate() error {
	if !slices.Contains(reportReasons, c.Reason) {
		return problem.New(problem.BadRequest, "send one of these reasons: "+strings.Join(reportReasons, ", "))
	}
	if err := staff.CheckText(c.Text); err != nil {
		return problem.New(problem.BadRequest, err.Error())
	}
	return nil
}

// readTileReport is the reportReader for a tile. The report is about the tile's current painter.
func (h *PlayerReports) readTileReport(w http.ResponseWriter, r *http.Request) (board.Report, error) {
	var body struct {
		X *int `json:"x"`
		Y *int `json:"y"`
		complaint
	}
	if err := httpjson.Read(w, r, reportBytesMax, &body); err != nil {
		return board.Report{}, err
	}
	if err := body.validate(); err != nil {
		return board.Report{}, err
	}
	if body.X == nil || body.Y == nil {
		return board.Report{}, problem.New(problem.BadRequest, "send x and y")
	}
	at := board.Point{X: *body.X, Y: *body.Y}
	settings := h.Board.Settings()
	if !settings.Bounds().Contains(at) {
		return board.Report{}, problem.Refusal(board.CodeBounds, 0)
	}
	tile, err := h.Board.Tile(r.Context(), at)
	if err != nil {
		return board.Report{}, err
	}
	painter, ok := tile.ByPlayer()
	if !ok {
		const advice = "no player painted this tile. Choose another tile of the drawing"
		return board.Report{}, fmt.Errorf("%w: %s", board.ErrRefused, advice)
	}
	return board.Report{X: at.X, Y: at.Y, User: painter.User, Reason: body.Reason, Text: body.Text}, nil
}

// readGroupReport is the reportReader for a group, or for one of its templates.
func (h *PlayerReports) readGroupReport(w http.ResponseWriter, r *http.Request) (board.Report, error) {
	if h.Board.Settings().GroupsOff {
		return board.Report{}, problem.New(problem.GroupsOff, "")
	}
	var body struct {
		Template string `json:"template"`
		complaint
	}
	if err := httpjson.Read(w, r, reportBytesMax, &body); err != nil {
		return board.Report{}, err
	}
	if err := body.validate(); err != nil {
		return board.Report{}, err
	}
	report := board.Report{Group: groupInPath(r), Template: body.Template, Reason: body.Reason, Text: body.Text}
	report, err := h.Groups.Blame(r.Context(), report) // adds the author of what is reported
	return report, groups.Problem(err)
}
