package moderation

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
)

// logPageEntries is the number of entries on a page. A page is longer if that keeps the entries of one millisecond together.
const logPageEntries = 100

// WhatRoom is the LogEntry.What whose Target says whether the room code is on.
const WhatRoom = "room"

// LogEntry is one action of a moderator, a host or an operator. The log has no store of its own: it merges the histories of the
// settings, jobs, bans, roles, reports, groups and bulk actions.
type LogEntry struct {
	AtMs   int64  `json:"at_ms"` // Unix milliseconds
	By     string `json:"by"`
	What   string `json:"what"`   // a code, listed in docs/openapi.yaml
	Target string `json:"target"` // usually the names of users
	Why    string `json:"why"`

	Job     *board.Job     `json:"job,omitempty"`
	Undo    string         `json:"undo,omitempty"` // the job's ID, unless it is undone
	Ban     *board.Ban     `json:"ban,omitempty"`
	InForce bool           `json:"in_force,omitempty"` // the ban, or the removal of the group, still applies
	Changes map[string]any `json:"changes,omitzero"`   // new values of settings, by JSON name
	Planned bool           `json:"planned,omitempty"`  // the plan made the change
	Role    board.Role     `json:"role,omitempty"`
	Count   int            `json:"count,omitempty"` // of invites
	Report  *board.Report  `json:"report,omitempty"`

	Undoes   *board.Job           `json:"undoes,omitempty"` // for an undo, the rollback, clear or stamp that it concerns
	Removal  *board.Removal       `json:"removal,omitempty"`
	Reversed *board.ModeratorUndo `json:"reversed,omitempty"`

	Group         board.GroupID `json:"group,omitempty"` // Target is then its name
	TemplateTitle string        `json:"template_title,omitempty"`

	Removed []board.UserID `json:"-"` // all users of Removal, for searches
}

// Log returns the entries of all sources, those of each source oldest first.
func (s *Service) Log(ctx context.Context) ([]LogEntry, error) {
	history, err := s.cfg.Operator.SettingsHistory(ctx)
	if err != nil {
		return nil, err
	}
	bans, err := s.cfg.Operator.Bans(ctx)
	if err != nil {
		return nil, err
	}
	bulk, err := s.readBulk(ctx)
	if err != nil {
		return nil, err
	}
	records := s.cfg.People
	return slices.Concat(
		actionEntries(records.Actions()),
		banEntries(records.Bans.Single(bans), bans, time.Now().UnixMilli()),
		jobEntries(bulk.jobs),
		bulkEntries(bulk),
		settingsEntries(history),
		groupEntries(s.cfg.Groups.Decisions()),
		reportEntries(records.Reports.HandledByStaff()),
	), nil
}

// LogPage sorts the entries and returns the newest ones before a time.
func LogPage(entries []LogEntry, beforeMs int64) []LogEntry {
	slices.SortStableFunc(entries, func(a, b LogEntry) int { return cmp.Compare(a.AtMs, b.AtMs) })
	out := []LogEntry{}
	for _, e := range slices.Backward(entries) {
		if len(out) >= logPageEntries && e.AtMs != out[len(out)-1].AtMs {
			break
		}
		if e.AtMs < beforeMs {
			out = append(out, e)
		}
	}
	return out
}

// jobEntries describes the jobs that belong to no bulk action.
func jobEntries(jobs *jobIndex) []LogEntry {
	var entries []LogEntry
	for _, job := range jobs.all {
		if job.Removal != "" {
			continue
		}
		e := LogEntry{AtMs: job.AtMs, By: job.By, What: job.Kind, Why: job.Why, Job: &job}
		if job.Undoes != "" {
			e.What, e.Undoes = "undo", new(*jobs.original(&job))
		}
		if !jobs.undone[job.ID] && job.EndsEvent == 0 {
			e.Undo = job.ID
		}
		entries = append(entries, e)
	}
	return entries
}

// bulkEntries describes each bulk action in one entry, and each removal by its first part.
func bulkEntries(bulk *bulkState) []LogEntry {
	var entries []LogEntry
	for _, action := range bulk.actions {
		e := LogEntry{AtMs: action.AtMs, By: action.By, What: string(action.Kind), Why: action.Why}
		switch id := cmp.Or(action.Removal, action.ID); {
		case action.Kind == board.BulkUndoModerator:
			e.Target, e.Reversed = string(action.Moderator), new(describeModeratorUndo(&action))
		case action.Kind == board.BulkRemoval && action.AtMs != bulk.parts[id][0].AtMs:
			continue
		default:
			e.Removal, e.Removed = new(bulk.removal(id)), usersOf(bulk.parts[id])
		}
		entries = append(entries, e)
	}
	return entries
}

// banEntries describes single bans, which are given oldest first. current has each user's newest ban.
func banEntries(bans, current []board.Ban, nowMs int64) []LogEntry {
	inForce := map[board.UserID]board.Ban{}
	for _, ban := range current {
		if ban.UntilMs > nowMs {
			inForce[ban.User] = ban
		}
	}
	entries := make([]LogEntry, len(bans))
	for i, ban := range slices.Backward(bans) {
		e := LogEntry{AtMs: ban.AtMs, By: string(ban.By), What: "ban", Target: string(ban.User), Why: ban.Why, Ban: &ban}
		if ban.UntilMs == 0 {
			e.What = "unban"
		}
		e.InForce = ban.SameTerms(inForce[ban.User])
		if e.InForce {
			delete(inForce, ban.User)
		}
		entries[i] = e
	}
	return entries
}

// settingsEntries describes how each version of the settings differs from the previous one.
func settingsEntries(history []board.SettingsRecord) []LogEntry {
	var entries []LogEntry
	for i := 1; i < len(history); i++ {
		old, next := &history[i-1], &history[i]
		byPlan := len(old.Plan) > len(next.Plan) && old.Plan[0].AtMs <= next.AtMs // its earliest change was due, and is gone now
		entries = append(entries, LogEntry{
			AtMs: next.AtMs, By: next.By, What: "settings", Why: next.Why, Changes: changes(old.Settings, next.Settings),
			Planned: byPlan,
		})
	}
	return entries
}

// changes returns the new values of the fields that differ, by JSON name. It uses reflection so that the log also covers future settings.
func changes(old, next board.Settings) map[string]any {
	old.Version, old.Regions = next.Version, next.Regions // only operators care where regions run
	for _, s := range []*board.Settings{&old, &next} {    // an empty list equals a missing one, and is never null
		s.Plan = append([]board.PlannedChange{}, s.Plan...)
		s.Protected = append([]board.Rect{}, s.Protected...)
	}
	changed := map[string]any{}
	for field, value := range reflect.ValueOf(next).Fields() {
		if field.IsExported() && !reflect.DeepEqual(value.Interface(), reflect.ValueOf(old).FieldByIndex(field.Index).Interface()) {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			changed[name] = value.Interface()
		}
	}
	return changed
}

func actionEntries(actions []board.Action) []LogEntry {
	var entries []LogEntry
	for _, a := range actions {
		e := LogEntry{AtMs: a.AtMs, By: a.By, What: string(a.Kind), Target: string(a.Name), Why: a.Why, Role: a.Role, Count: a.Count}
		if state, ok := strings.CutPrefix(e.What, "room_"); ok {
			e.What, e.Target = WhatRoom, state
		}
		entries = append(entries, e)
	}
	return entries
}

func reportEntries(reports []board.Report) []LogEntry {
	var entries []LogEntry
	for _, r := range reports {
		entries = append(entries, LogEntry{AtMs: r.HandledMs, By: r.By, What: string(r.State), Target: string(r.User), Report: &r})
	}
	return entries
}

// freeze says who froze the board and why, as of one version of the settings.
type freeze struct {
	version uint64
	by, why string
}

// FrozenBy returns who froze the board and why, as of a version of the settings. Closing a paused board counts too.
// by is empty if the plan froze the board, or if the store fails.
func (s *Service) FrozenBy(ctx context.Context, version uint64) (by, why string) {
	if cached := s.freeze.Load(); cached != nil && cached.version == version {
		return cached.by, cached.why
	}
	history, err := s.cfg.Operator.SettingsHistory(ctx)
	if err != nil {
		return "", ""
	}
	f := freeze{version: version}
	for _, e := range settingsEntries(history) {
		if e.Changes["frozen"] != nil || e.Changes["paused"] != nil {
			f.by, f.why = e.By, e.Why
			if e.Planned {
				f.by = ""
			}
		}
	}
	s.freeze.Store(&f)
	return f.by, f.why
}
