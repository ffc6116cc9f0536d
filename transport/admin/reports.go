package admin

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

func (a *API) getReports(w http.ResponseWriter, _ *http.Request) {
	httpjson.Write(w, http.StatusOK, a.deps.Moderation.Reports())
}

// settleReport answers POST /admin/v1/reports/{id} with the closed report, or 409 if it is not open.
func (a *API) settleReport(w http.ResponseWriter, r *http.Request) {
	var body struct {
		State board.ReportState `json:"state"`
		By    string            `json:"by"`
	}
	if p := httpjson.Read(w, r, BodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	by, _, p := authorAndReason(r, body.By, "")
	if p == nil && body.State != board.ReportSettled && body.State != board.ReportDismissed {
		p = problem.New(problem.BadRequest, "state must be settled or dismissed")
	}
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	report, err := a.deps.Moderation.SettleReport(r.Context(), r.PathValue("id"), body.State, by)
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	httpjson.Write(w, http.StatusOK, report)
}
