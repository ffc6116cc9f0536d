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
	"github.com/placed-board/placed/people"
	peoplegroups "github.com/placed-board/placed/people/groups"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Reporting handles the routes of this file.
type Reporting struct {
	Registry    *people.Service
	Groups      *peoplegroups.Service
	Auth        *auth.Authenticator
	Clients     *limit.Clients
	Board       Board
	DeskTimeout time.Duration
}

// Routes returns the routes by which players report a tile or a group. reports.go has the moderators' side.
func (a *Reporting) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/api/v1/reports", Role: route.Player, Handle: a.reporting(a.readTileReport)},
		{Method: "POST", Path: "/api/v1/groups/{group}/reports", Role: route.Player, Handle: a.reporting(a.readGroupReport)},
	}
}

// Bounds of a report.
const (
	reportBytesMax = 4096 // of the request body
	reportCost     = 10   // requests that it counts as, for the limit of an address
)

var reportReasons = []string{"picture", "text", "bot", "other"}

// reporting returns the handler by which a player sends a report. read reads the body, and finds whom the report is about.
func (a *Reporting) reporting(read func(http.ResponseWriter, *http.Request) (board.Report, error)) route.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := a.Clients.TakeCost(r, reportCost); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(r.Context(), a.DeskTimeout)
		defer cancel()
		report, err := read(w, r.WithContext(ctx))
		if err == nil {
			report.Reporter = route.CallerOf(r).User
			err = a.Registry.AddReport(ctx, report)
		}
		if rate, ok := errors.AsType[*board.ReportRateError](err); ok {
			tooMany := problem.Rate(time.Duration(rate.WaitMs) * time.Millisecond)
			tooMany.Detail = rate.Error()
			return tooMany
		}
		if err != nil {
			return a.Auth.RegistryErrors.Problem(err)
		}
		return httpjson.Write(w, http.StatusAccepted, struct{}{})
	}
}

// complaint is what the bodies of all reports have.
type complaint struct {
	Reason string `json:"reason"`
	Text   string `json:"text"`
}

// read decodes a request into body, which contains c, and checks c.
func (c *complaint) read(w http.ResponseWriter, r *http.Request, body any) error {
	if err := httpjson.Read(w, r, reportBytesMax, body); err != nil {
		return err
	}
	if !slices.Contains(reportReasons, c.Reason) {
		return problem.New(problem.BadRequest, "send one of these reasons: "+strings.Join(reportReasons, ", "))
	}
	if fault := staff.TextFault(c.Text); fault != "" {
		return problem.New(problem.BadRequest, fault)
	}
	return nil
}

// readTileReport reads POST /api/v1/reports. The painter comes from the board.
func (a *Reporting) readTileReport(w http.ResponseWriter, r *http.Request) (board.Report, error) {
	var body struct {
		X *int `json:"x"`
		Y *int `json:"y"`
		complaint
	}
	if err := body.read(w, r, &body); err != nil {
		return board.Report{}, err
	}
	if body.X == nil || body.Y == nil {
		return board.Report{}, problem.New(problem.BadRequest, "send x and y")
	}
	at := board.Point{X: *body.X, Y: *body.Y}
	if settings := a.Board.Settings(); !settings.Bounds().Contains(at) {
		return board.Report{}, problem.Refusal(board.CodeBounds, 0)
	}
	tile, err := a.Board.Tile(r.Context(), at)
	if err != nil {
		return board.Report{}, err
	}
	painter, ok := tile.ByPlayer()
	if !ok {
		return board.Report{}, fmt.Errorf("%w: no player painted this tile. Choose another tile of the drawing", board.ErrRefused)
	}
	return board.Report{X: at.X, Y: at.Y, User: painter.User, Reason: body.Reason, Text: body.Text}, nil
}

// readGroupReport reads POST /api/v1/groups/{group}/reports.
func (a *Reporting) readGroupReport(w http.ResponseWriter, r *http.Request) (board.Report, error) {
	if a.Board.Settings().GroupsOff {
		return board.Report{}, problem.New(problem.GroupsOff, "")
	}
	var body struct {
		Template string `json:"template"`
		complaint
	}
	if err := body.read(w, r, &body); err != nil {
		return board.Report{}, err
	}
	report := board.Report{Group: groupOf(r), Template: body.Template, Reason: body.Reason, Text: body.Text}
	report, err := a.Groups.Blame(r.Context(), report)
	return report, groups.Problem(err)
}
