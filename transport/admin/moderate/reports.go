package moderate

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Reports handles the routes of this file.
type Reports struct {
	Registry *people.Service
	Auth     *auth.Authenticator
}

// Routes returns the table of routes.
func (a *Reports) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/reports", Role: route.Moderator, Handle: a.getReports},
		{Method: "POST", Path: "/reports/{id}", Role: route.Moderator, Handle: a.settleReport},
	}
}

func (a *Reports) getReports(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), a.Registry, naming.Namer.Report, a.Registry.Reports()))
}

// settleReport answers POST /reports/{id} with the closed report, or 409 if it is not open.
func (a *Reports) settleReport(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		State board.ReportState `json:"state"`
		By    string            `json:"by"`
	}
	if err := httpjson.Read(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	by, _, err := staff.AuthorAndReason(r, body.By, "")
	if err == nil && body.State != board.ReportSettled && body.State != board.ReportDismissed {
		err = problem.New(problem.BadRequest, "state must be settled or dismissed")
	}
	if err != nil {
		return err
	}
	report, err := a.Registry.SettleReport(r.Context(), r.PathValue("id"), body.State, by)
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	return httpjson.Write(w, http.StatusOK, staff.WithNames(r.Context(), a.Registry, naming.Namer.Report, report))
}
