package moderate

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Log handles the routes of this file.
type Log struct {
	Registry   *people.Service
	Moderation *moderation.Service
}

// Routes returns the table of routes.
func (a *Log) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/log", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.getLog},
	}
}

// getLog answers GET /api/v1/desk/log?before=MS&q=TEXT&by=NAME, newest first.
func (a *Log) getLog(w http.ResponseWriter, r *http.Request) error {
	beforeMs, err := strconv.ParseInt(cmp.Or(r.URL.Query().Get("before"), "0"), 10, 64)
	if err != nil || beforeMs < 0 {
		return problem.New(problem.BadRequest, "before must be a time in Unix milliseconds")
	}
	entries, err := a.Moderation.Log(r.Context())
	if err != nil {
		return err
	}
	beforeMs = cmp.Or(beforeMs, math.MaxInt64)
	if text, by := r.URL.Query().Get("q"), r.URL.Query().Get("by"); text != "" || by != "" {
		return httpjson.Write(w, http.StatusOK, moderation.LogPage(a.searchLog(r.Context(), entries, text, by), beforeMs))
	}
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), a.Registry, nameLogEntry, moderation.LogPage(entries, beforeMs)))
}

// searchLog returns the entries that contain text and whose author is by, with names instead of IDs. An empty text or by matches all.
func (a *Log) searchLog(ctx context.Context, entries []moderation.LogEntry, text, by string) []moderation.LogEntry {
	entries = staff.ListWithNames(ctx, a.Registry, func(n naming.Namer, e *moderation.LogEntry) {
		nameLogEntry(n, e)
		if text != "" {
			naming.Each(e.Removed, n.User)
		}
	}, entries)
	matches, author := names.Search(text), string(board.Name(strings.TrimSpace(by)).Short())
	return slices.DeleteFunc(entries, func(e moderation.LogEntry) bool {
		texts := append(asTexts(e.Removed), e.By, e.Target, e.Why, e.TemplateTitle)
		if e.Ban != nil {
			texts = append(texts, e.Ban.Reason)
		}
		if e.Undoes != nil {
			texts = append(texts, jobTarget(e.Undoes))
		}
		return by != "" && !strings.EqualFold(e.By, author) || !matches(texts...)
	})
}

// nameLogEntry replaces the IDs in an entry of the log.
func nameLogEntry(n naming.Namer, e *moderation.LogEntry) {
	n.By(&e.By)
	if plan, changed := e.Changes["plan"].([]board.PlannedChange); changed {
		e.Changes["plan"] = n.Plan(plan)
	}
	if e.Ban != nil {
		n.Ban(e.Ban)
	}
	if e.Report != nil {
		n.Report(e.Report)
	}
	if e.Undoes != nil {
		n.Job(e.Undoes)
	}
	if e.Reversed != nil {
		n.ModeratorUndo(e.Reversed)
	}
	switch {
	case e.Removal != nil:
		n.Removal(e.Removal)
		e.Target = strings.Join(asTexts(e.Removal.Sample), ", ")
	case e.Job != nil:
		n.Job(e.Job)
		e.Target = jobTarget(e.Job)
	case e.What != moderation.WhatRoom && e.Group == "":
		n.User((*board.UserID)(&e.Target))
	}
}

// jobTarget lists the users whose placements a job reverts.
func jobTarget(job *board.Job) string { return strings.Join(asTexts(job.Users.Users()), ", ") }

func asTexts(users []board.UserID) []string {
	texts := make([]string, len(users))
	for i, user := range users {
		texts[i] = string(user)
	}
	return texts
}
