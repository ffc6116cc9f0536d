package setup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Settings handles the routes of this file.
type Settings struct {
	Registry    *people.Service
	Moderation  *moderation.Service
	Auth        *auth.Authenticator
	Attachments *attachment.Store
	Board       Board
	Operations  moderation.Settings
}

// Routes returns the table of routes.
func (a *Settings) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/settings", Role: route.Moderator, Handle: a.getSettings},
		{Method: "PUT", Path: "/settings", Role: route.Moderator, Handle: a.putSettings}, // each setting has a role of its own
		{Method: "GET", Path: "/settings/history", Role: route.Operator, Handle: a.getSettingsHistory},
	}
}

func (a *Settings) getSettings(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, settingsWithNames(r.Context(), a.Board, a.Registry))
}

func (a *Settings) getSettingsHistory(w http.ResponseWriter, r *http.Request) error {
	history, err := a.Operations.SettingsHistory(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), a.Registry, naming.Namer.Settings, history))
}

// settingsChange is the body of PUT /settings: all settings, or a patch. It may also add or cancel planned changes.
type settingsChange struct {
	Base       *uint64         `json:"base"` // the version that the change was made from
	Settings   json.RawMessage `json:"settings"`
	Patch      json.RawMessage `json:"patch"`
	PlanAdd    []planAdd       `json:"plan_add"`
	PlanRemove []string        `json:"plan_remove"` // by id
	staff.Authorship
}

// validate checks that the request has a base and something to change.
func (c *settingsChange) validate() error {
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

// putSettings answers PUT /settings with the new record. An outdated base gets 409 with the newest record.
// Invalid settings get 422 with every fault.
func (a *Settings) putSettings(w http.ResponseWriter, r *http.Request) error {
	var change settingsChange
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &change); err != nil {
		return err
	}
	if err := change.validate(); err != nil {
		return err
	}
	current := a.Board.Settings()
	if err := checkMayChange(r, &change, current.Plan); err != nil {
		return err
	}
	if current.Version != *change.Base {
		return conflict(r, a.Board, a.Registry)
	}
	next, err := nextSettings(&current.Settings, &change, time.Now().UnixMilli())
	if err == nil {
		err = checkMayOpenOrClose(r, &current.Settings, &next)
	}
	if err == nil && isClosed(&current.Settings) && (!isClosed(&next) || len(change.PlanAdd) > 0) {
		err = a.Moderation.CheckCleared(r.Context())
	}
	if err == nil {
		err = a.Attachments.CheckChange(r.Context(), &current.Settings, &next)
	}
	if err == nil && savesTurnsNowOrLater(&next) {
		err = a.Registry.UseFeature(r.Context(), feature.SavedTurns)
	}
	if err == nil && isPrivateNowOrLater(&next) {
		err = a.Registry.UseFeature(r.Context(), feature.PrivateBoards)
	}
	if err == nil && captchaUses(&next) > captchaUses(&current.Settings) {
		err = a.checkCaptchaPossible(r)
	}
	if err == nil && hasOpenAreaNowOrLater(&next) {
		err = a.Registry.UseFeature(r.Context(), feature.OpenAreas)
	}
	if err != nil {
		return err
	}
	record, err := a.Operations.ChangeSettings(r.Context(), *change.Base, next, change.By, change.Why)
	if err != nil {
		return a.changeError(r, &next, err)
	}
	return httpjson.Write(w, http.StatusOK, staff.WithNames(r.Context(), a.Registry, naming.Namer.Settings, record))
}

// savesTurnsNowOrLater reports whether the settings or a planned change allow saved turns. Nothing can refuse a planned change when it is due.
func savesTurnsNowOrLater(s *board.Settings) bool {
	return s.SavesTurns() || slices.ContainsFunc(s.Plan, func(c board.PlannedChange) bool { return c.Patch.SavedTurns != nil && *c.Patch.SavedTurns > 1 })
}

// isPrivateNowOrLater reports whether the settings or a planned change make the board private.
func isPrivateNowOrLater(s *board.Settings) bool {
	return s.Private || slices.ContainsFunc(s.Plan, func(c board.PlannedChange) bool { return c.Patch.Private != nil && *c.Patch.Private })
}

// captchaUses counts how often the settings and their planned changes turn the captcha on.
func captchaUses(s *board.Settings) (n int) {
	if s.Captcha {
		n++
	}
	for _, change := range s.Plan {
		if change.Patch.Captcha != nil && *change.Patch.Captcha {
			n++
		}
	}
	return n
}

// checkCaptchaPossible refuses a captcha that would keep all newcomers out, or that older nodes would ignore.
func (a *Settings) checkCaptchaPossible(r *http.Request) error {
	if !a.Auth.Captcha.HasKeys() {
		return problem.New(problem.Refused, "the captcha needs keys: the operator starts placed with --captcha-site-key and --captcha-secret-file")
	}
	return a.Registry.UseFeature(r.Context(), feature.Captchas)
}

// hasOpenAreaNowOrLater reports whether the settings or a planned change have an open area.
func hasOpenAreaNowOrLater(s *board.Settings) bool {
	setsArea := func(c board.PlannedChange) bool { return c.Patch.OpenArea != nil && c.Patch.OpenArea.Valid() }
	return s.OpenArea.Valid() || slices.ContainsFunc(s.Plan, setsArea)
}

// conflict returns the problem for a change whose base is outdated.
func conflict(r *http.Request, current Board, names naming.Directory) error {
	conflict := problem.New(problem.Conflict, "")
	conflict.Newest = new(settingsWithNames(r.Context(), current, names))
	return conflict
}

// changeError explains why next was not stored. Somebody else may have changed the settings since next was validated.
func (a *Settings) changeError(r *http.Request, next *board.Settings, err error) error {
	if errors.Is(err, board.ErrConflict) {
		return conflict(r, a.Board, a.Registry)
	}
	newest := a.Board.Settings()
	if fault := newest.ValidateChange(next); fault != nil {
		return problem.Faults(fault)
	}
	return err
}

// nextSettings applies a change to a copy of the current settings, and validates the result.
func nextSettings(current *board.Settings, change *settingsChange, nowMs int64) (board.Settings, error) {
	next := *current
	var err error
	switch {
	case change.Settings != nil:
		next, err = decodeReplacement(current, change.Settings)
	case change.Patch != nil:
		var patch board.SettingsPatch
		patch, err = settingsPatch(change.Patch)
		next = patch.Apply(next)
	}
	if err != nil {
		return next, err
	}
	if next.Protected == nil {
		next.Protected = []board.Rect{}
	}
	next.Version = current.Version + 1
	if err := changePlan(&next, change, nowMs); err != nil {
		return next, err
	}
	if err := errors.Join(current.ValidateChange(&next), current.CheckTimes(&next, nowMs)); err != nil {
		return next, problem.Faults(err)
	}
	return next, nil
}

// decodeReplacement decodes a request that replaces all settings. Fields that were added after 0.1.0 keep their values when
// they are left out, because older tools do not know them. To reset one, a request must name it.
func decodeReplacement(current *board.Settings, b []byte) (board.Settings, error) {
	whole := current.KeptIfOmitted()
	if err := httpjson.DecodeStrict(b, &whole); err != nil {
		return whole, err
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
func settingsPatch(b []byte) (board.SettingsPatch, error) {
	var patch board.SettingsPatch
	var named map[string]json.RawMessage
	if err := httpjson.DecodeStrict(b, &named); err != nil {
		return patch, err
	}
	for name, value := range named {
		if bytes.Equal(value, []byte("null")) {
			return patch, staff.BadRequestf("%q cannot be null", name)
		}
	}
	err := httpjson.DecodeStrict(b, &patch)
	return patch, err
}

// changePlan takes changes off the plan and puts new ones on it.
func changePlan(next *board.Settings, change *settingsChange, nowMs int64) error {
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
		patch, err := settingsPatch(add.Patch)
		if err != nil {
			return err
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

// settingsWithNames returns the newest settings with names. It does not wait long, because hosts need them while the store is down.
func settingsWithNames(ctx context.Context, current Board, names naming.Directory) board.SettingsRecord {
	ctx, cancel := context.WithTimeout(ctx, staff.LookupTimeout)
	defer cancel()
	return staff.WithNames(ctx, names, naming.Namer.Settings, current.Settings())
}
