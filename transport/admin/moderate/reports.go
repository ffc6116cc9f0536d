package moderate

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Reports lets moderators read and close the reports that PlayerReports has taken.
type Reports struct {
	Moderation     *moderation.Service
	Registry       *people.Service
	RegistryErrors *auth.RegistryErrors
}

// Routes returns the moderators' routes of reports.
func (h *Reports) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/reports", Role: route.Moderator, Handle: h.getReports},
		{Method: "POST", Path: "/reports/{id}", Role: route.Moderator, Handle: h.closeReport},
	}
}

func (h *Reports) getReports(w http.ResponseWriter, r *http.Request) error {
	reports := h.Registry.Reports.List()
	named := staff.ListWithNames(r.Context(), h.Registry.Directory, naming.Namer.Report, reports)
	return httpjson.Write(w, http.StatusOK, named)
}

// closeReport answers POST /reports/{id} with the closed report.
// Without a rollback in the request, a report that is not open gets 409.
func (h *Reports) closeReport(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		State    board.ReportState `json:"state"`
		Rollback string            `json:"rollback"`
		By       string            `json:"by"`
	}
	if err := httpjson.Read(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	author, err := staff.AuthorshipOf(r, staff.Authorship{By: body.By})
	if err != nil {
		return err
	}
	if body.State != board.ReportSettled && body.State != board.ReportDismissed {
		return problem.New(problem.BadRequest, "state must be settled or dismissed")
	}
	var report board.Report
	switch {
	case body.Rollback == "":
		report, err = h.Registry.Reports.Settle(r.Context(), r.PathValue("id"), body.State, author.By)
	case body.State == board.ReportSettled:
		report, err = h.Moderation.SettleReportWith(r.Context(), r.PathValue("id"), body.Rollback, author.By)
	default:
		return problem.New(problem.BadRequest, "with a rollback, state must be settled")
	}
	if err != nil {
		return h.RegistryErrors.Problem(err)
	}
	named := staff.WithNames(r.Context(), h.Registry.Directory, naming.Namer.Report, report)
	return httpjson.Write(w, http.StatusOK, named)
}
