package admin

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

func (a *API) getSettings(w http.ResponseWriter, _ *http.Request) {
	httpjson.Write(w, http.StatusOK, a.deps.Board.Settings())
}

func (a *API) getSettingsHistory(w http.ResponseWriter, r *http.Request) {
	history, err := a.deps.Operations.SettingsHistory(r.Context())
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	httpjson.Write(w, http.StatusOK, append([]board.SettingsRecord{}, history...))
}

// settingsChange is the body of PUT /admin/v1/settings: all settings, or a patch. It may also add or cancel planned changes.
type settingsChange struct {
	Base       *uint64         `json:"base"` // the version that the change was made from
	Settings   json.RawMessage `json:"settings"`
	Patch      json.RawMessage `json:"patch"`
	PlanAdd    []planAdd       `json:"plan_add"`
	PlanRemove []string        `json:"plan_remove"` // by id
	By         string          `json:"by"`
	Why        string          `json:"why"`
}

// validate checks that the request has a base and something to change.
func (c *settingsChange) validate() *problem.Problem {
	switch {
	case c.Base == nil:
		return problem.New(problem.BadRequest, "base is needed: the version that the change was made from")
	case c.Settings != nil && c.Patch != nil:
		return problem.New(problem.BadRequest, "settings or patch, not both")
	case c.Settings == nil && c.Patch == nil && len(c.PlanAdd)+len(c.PlanRemove) == 0:
		return problem.New(problem.BadRequest, "either settings or patch is needed, or a change of the plan")
	}
	return nil
}

// planAdd schedules a change. Its ID is the version that adds it, with a suffix if that version adds several.
type planAdd struct {
	AtMs  int64           `json:"at_ms"` // Unix milliseconds
	Patch json.RawMessage `json:"patch"`
}

// putSettings answers PUT /admin/v1/settings with the new record. An outdated base gets 409 with the newest record.
// Invalid settings get 422 with every fault.
func (a *API) putSettings(w http.ResponseWriter, r *http.Request) {
	var change settingsChange
	if p := httpjson.Read(w, r, BodyBytesMax, &change); p != nil {
		a.problems.Write(w, p)
		return
	}
	by, why, p := authorAndReason(r, change.By, change.Why)
	if p == nil {
		p = change.validate()
	}
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	current := a.deps.Board.Settings()
	if p := checkMayChange(r, &change, current.Plan); p != nil {
		a.problems.Write(w, p)
		return
	}
	if current.Version != *change.Base {
		a.failConflict(w)
		return
	}
	change.By, change.Why = by, why
	next, p := nextSettings(&current.Settings, &change, time.Now().UnixMilli())
	if p == nil {
		p = checkMayOpenOrClose(r, &current.Settings, &next)
	}
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	record, err := a.deps.Operations.ChangeSettings(r.Context(), *change.Base, next, by, why)
	if err != nil {
		a.changeFailed(w, r, &next, err)
		return
	}
	httpjson.Write(w, http.StatusOK, record)
}

func (a *API) failConflict(w http.ResponseWriter) {
	p := problem.New(problem.Conflict, "")
	newest := a.deps.Board.Settings()
	p.Newest = &newest
	a.problems.Write(w, p)
}

func (a *API) changeFailed(w http.ResponseWriter, r *http.Request, next *board.Settings, err error) {
	if errors.Is(err, board.ErrConflict) {
		a.failConflict(w)
		return
	}
	newest := a.deps.Board.Settings()
	if fault := newest.ValidateChange(next); fault != nil {
		a.problems.Write(w, faultsProblem(fault))
		return
	}
	a.problems.WriteError(w, r, err)
}

// nextSettings applies a change to a copy of the current settings, and validates the result.
func nextSettings(current *board.Settings, change *settingsChange, nowMs int64) (board.Settings, *problem.Problem) {
	next := *current
	var p *problem.Problem
	switch {
	case change.Settings != nil:
		next, p = decodeReplacement(current, change.Settings)
	case change.Patch != nil:
		var patch board.SettingsPatch
		patch, p = settingsPatch(change.Patch)
		next = patch.Apply(next)
	}
	if p != nil {
		return next, p
	}
	if next.Protected == nil {
		next.Protected = []board.Rect{}
	}
	next.Version = current.Version + 1
	if p := changePlan(&next, change, nowMs); p != nil {
		return next, p
	}
	if err := errors.Join(current.ValidateChange(&next), current.CheckTimes(&next, nowMs)); err != nil {
		return next, faultsProblem(err)
	}
	return next, nil
}

// decodeReplacement decodes a request that replaces all settings. Fields that were added after the first release keep their values when
// they are left out, because older tools do not know them. To reset one, a request must name it.
func decodeReplacement(current *board.Settings, b []byte) (board.Settings, *problem.Problem) {
	whole := board.Settings{
		SignIn: current.SignIn, KeepNames: current.KeepNames, NewcomerWaitMs: current.NewcomerWaitMs, ConnectionsPerAddress: current.ConnectionsPerAddress,
		RequestsPerSecond: current.RequestsPerSecond, SignInsPerHour: current.SignInsPerHour, Paused: current.Paused,
	}
	if p := httpjson.DecodeStrict(b, &whole); p != nil {
		return whole, p
	}
	if whole.State == "" {
		whole.State = current.State
	}
	if whole.State != current.State {
		return whole, problem.New(problem.BadRequest, "the field state is read-only")
	}
	if whole.SignIn != current.SignIn {
		return whole, problem.New(problem.BadRequest, "sign_in is read-only: start the nodes with another --auth")
	}
	sameID := func(a, b board.PlannedChange) bool { return a.ID == b.ID }
	if whole.Plan != nil && !slices.EqualFunc(whole.Plan, current.Plan, sameID) {
		return whole, problem.New(problem.BadRequest, "the plan is changed by plan_add and plan_remove")
	}
	whole.Plan = current.Plan
	whole.Paused = whole.Paused && whole.Frozen
	return whole, nil
}

// settingsPatch decodes the fields that change.
func settingsPatch(b []byte) (board.SettingsPatch, *problem.Problem) {
	var patch board.SettingsPatch
	var named map[string]json.RawMessage
	if p := httpjson.DecodeStrict(b, &named); p != nil {
		return patch, p
	}
	for name, value := range named {
		if bytes.Equal(value, []byte("null")) {
			return patch, problem.New(problem.BadRequest, fmt.Sprintf("%q cannot be null", name))
		}
	}
	p := httpjson.DecodeStrict(b, &patch)
	return patch, p
}

// changePlan takes changes off the plan and puts new ones on it.
func changePlan(next *board.Settings, change *settingsChange, nowMs int64) *problem.Problem {
	for _, id := range change.PlanRemove {
		if !next.RemovePlan(id) {
			return problem.New(problem.BadRequest, notPlanned(next, id))
		}
	}
	for i, add := range change.PlanAdd {
		id := strconv.FormatUint(next.Version, 10)
		if len(change.PlanAdd) > 1 {
			id += "." + strconv.Itoa(i+1)
		}
		patch, p := settingsPatch(add.Patch)
		if p != nil {
			return p
		}
		next.AddPlan(board.PlannedChange{ID: id, AtMs: add.AtMs, Patch: patch, By: change.By, Why: change.Why, MadeMs: nowMs})
	}
	return nil
}

// notPlanned returns the error text for an unknown plan ID, listing the known ones.
func notPlanned(s *board.Settings, id string) string {
	if len(s.Plan) == 0 {
		return fmt.Sprintf("there is no change %q: nothing is planned", id)
	}
	var ids []string
	for i := range s.Plan {
		ids = append(ids, s.Plan[i].ID)
	}
	return fmt.Sprintf("there is no change %q. The planned changes are: %s", id, strings.Join(ids, ", "))
}

// faultsProblem lists the faults of invalid settings.
func faultsProblem(err error) *problem.Problem {
	p := problem.New(problem.Settings, "")
	p.Faults = strings.Split(err.Error(), "\n")
	p.Detail = strings.Join(p.Faults, "; ")
	return p
}
