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
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Log shows what the staff has done.
type Log struct {
	Moderation *moderation.Service
	Names      naming.Directory
}

// Routes returns the route of the log.
func (h *Log) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/log", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getLog},
	}
}

// getLog answers GET /log?before=MS&q=TEXT&by=NAME with a page of entries, newest first.
func (h *Log) getLog(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	beforeMs, err := strconv.ParseInt(cmp.Or(query.Get("before"), "0"), 10, 64)
	if err != nil || beforeMs < 0 {
		return problem.New(problem.BadRequest, "before must be a time in Unix milliseconds")
	}
	if beforeMs == 0 { // the first page
		beforeMs = math.MaxInt64
	}
	entries, err := h.Moderation.Log(r.Context())
	if err != nil {
		return err
	}

	text := query.Get("q")
	by := query.Get("by")
	if text != "" || by != "" {
		found := h.search(r.Context(), entries, text, by)
		return httpjson.Write(w, http.StatusOK, moderation.LogPage(found, beforeMs))
	}
	page := moderation.LogPage(entries, beforeMs)
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), h.Names, nameLogEntry, page))
}

// search returns the entries that match both the text and the author, with names instead of IDs.
// An empty text matches all entries, and so does an empty author.
func (h *Log) search(ctx context.Context, entries []moderation.LogEntry, text, author string) []moderation.LogEntry {
	nameForSearch := func(n naming.Namer, entry *moderation.LogEntry) {
		nameLogEntry(n, entry)
		if text != "" { // only a search for text needs the names of all removed users
			naming.Each(entry.Removed, n.User)
		}
	}
	entries = staff.ListWithNames(ctx, h.Names, nameForSearch, entries)

	containsText := names.Search(text)
	loggedAuthor := string(board.Name(strings.TrimSpace(author)).Short()) // the log cuts long names
	return slices.DeleteFunc(entries, func(entry moderation.LogEntry) bool {
		byOther := author != "" && names.SearchForm(entry.By) != names.SearchForm(loggedAuthor)
		return byOther || !containsText(searchedTexts(&entry)...)
	})
}

// searchedTexts returns the texts of an entry in which a search looks.
func searchedTexts(entry *moderation.LogEntry) []string {
	texts := asTexts(entry.Removed)
	texts = append(texts, entry.By, entry.Target, entry.Why, entry.TemplateTitle)
	if entry.Ban != nil {
		texts = append(texts, entry.Ban.Reason)
	}
	if entry.Undoes != nil {
		texts = append(texts, joinUsers(entry.Undoes.Users.Users()))
	}
	return texts
}

// nameLogEntry replaces the IDs in an entry of the log by names.
func nameLogEntry(n naming.Namer, entry *moderation.LogEntry) {
	n.By(&entry.By)
	if planned, changed := entry.Changes["plan"].([]board.PlannedChange); changed { // scheduled changes of settings
		entry.Changes["plan"] = n.Plan(planned)
	}
	if entry.Ban != nil {
		n.Ban(entry.Ban)
	}
	if entry.Report != nil {
		n.Report(entry.Report)
	}
	if entry.Undoes != nil {
		n.Job(entry.Undoes)
	}
	if entry.Reversed != nil {
		n.ModeratorUndo(entry.Reversed)
	}
	switch {
	case entry.Removal != nil:
		n.Removal(entry.Removal)
		entry.Target = joinUsers(entry.Removal.Sample)
	case entry.Job != nil:
		n.Job(entry.Job)
		entry.Target = joinUsers(entry.Job.Users.Users())
	case entry.What != moderation.WhatRoom && entry.Group == "": // not about the room code or a group, but a user
		n.User((*board.UserID)(&entry.Target))
	}
}

func joinUsers(users []board.UserID) string { return strings.Join(asTexts(users), ", ") }

func asTexts(users []board.UserID) []string {
	texts := make([]string, len(users))
	for i, user := range users {
		texts[i] = string(user)
	}
	return texts
}
