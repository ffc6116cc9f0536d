package admin

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// banRequest is the body of POST /admin/v1/bans.
type banRequest struct {
	User    string `json:"user"`
	UntilMs *int64 `json:"until_ms"` // Unix milliseconds; none: for ever
	By      string `json:"by"`
	Why     string `json:"why"`    // the moderators' own note
	Reason  string `json:"reason"` // what the banned user reads
	Unseen  bool   `json:"unseen"` // allow a user that the board has never seen
}

func (a *API) getBans(w http.ResponseWriter, r *http.Request) {
	bans, err := a.deps.Operations.Bans(r.Context())
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	httpjson.Write(w, http.StatusOK, append([]board.Ban{}, bans...))
}

func (a *API) postBan(w http.ResponseWriter, r *http.Request) {
	var body banRequest
	if p := httpjson.Read(w, r, BodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	until := board.BannedForever
	if body.UntilMs != nil {
		until = *body.UntilMs
	}
	if until <= time.Now().UnixMilli() || until > board.BannedForever {
		a.problems.Write(w, problem.New(problem.BadRequest, "until_ms must be in the future. Leave it out for a permanent ban. To lift a ban, delete it"))
		return
	}
	a.setBan(w, r, body, until)
}

// deleteBan takes who and why from the query, because a DELETE has no body.
func (a *API) deleteBan(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	a.setBan(w, r, banRequest{User: auth.PathName(r, "user"), By: query.Get("by"), Why: query.Get("why")}, 0)
}

func (a *API) setBan(w http.ResponseWriter, r *http.Request, b banRequest, untilMs int64) {
	by, why, p := authorAndReason(r, b.By, b.Why)
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	if fault := TextFault(b.Reason); fault != "" {
		a.problems.Write(w, problem.New(problem.BadRequest, "reason: "+fault))
		return
	}
	ban := board.Ban{UntilMs: untilMs, By: board.UserID(by), Why: why, Reason: b.Reason}
	if err := ban.CheckTexts(); err != nil {
		a.problems.Write(w, problem.New(problem.BadRequest, err.Error()))
		return
	}
	user, err := names.Existing(b.User)
	if err != nil {
		a.problems.Write(w, problem.New(problem.UserName, err.Error()))
		return
	}
	if b.Unseen {
		user, _, err = a.resolveSpelling(r.Context(), user)
	} else {
		user, err = a.resolveUser(r.Context(), user)
	}
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	if p := a.checkMayBan(r, user); p != nil {
		a.problems.Write(w, p)
		return
	}
	ban.User = user
	if err := a.deps.Operations.Ban(r.Context(), ban); err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	a.recordBan(r, ban)
	httpjson.Write(w, http.StatusOK, map[string]any{"user": user, "until_ms": untilMs})
}

// recordBan adds a ban that was made at the desk to the log. If that fails, the log still shows the ban until the user's next one.
func (a *API) recordBan(r *http.Request, ban board.Ban) {
	if _, ok := CallerOf(r); !ok {
		return
	}
	if err := a.deps.Moderation.RecordBan(r.Context(), ban); err != nil {
		a.log.Warn("cannot add a ban to the moderators' log", "user", ban.User, "by", ban.By, "err", err)
	}
}
