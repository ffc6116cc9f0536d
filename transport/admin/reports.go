package admin

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

func (a *API) reportRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/reports", Role: route.Moderator, Handle: a.getReports},
		{Method: "POST", Path: "/reports/{id}", Role: route.Moderator, Handle: a.settleReport},
	}
}

func (a *API) getReports(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, listWithNames(r.Context(), a, naming.Namer.Report, a.deps.Registry.Reports()))
}

// settleReport answers POST /reports/{id} with the closed report, or 409 if it is not open.
func (a *API) settleReport(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		State board.ReportState `json:"state"`
		By    string            `json:"by"`
	}
	if err := httpjson.Read(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	by, _, err := authorAndReason(r, body.By, "")
	if err == nil && body.State != board.ReportSettled && body.State != board.ReportDismissed {
		err = problem.New(problem.BadRequest, "state must be settled or dismissed")
	}
	if err != nil {
		return err
	}
	report, err := a.deps.Registry.SettleReport(r.Context(), r.PathValue("id"), body.State, by)
	if err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	return httpjson.Write(w, http.StatusOK, withNames(r.Context(), a, naming.Namer.Report, report))
}
