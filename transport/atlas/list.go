package atlas

import (
	"bytes"
	"context"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/problem"
)

// eventsHeader says how many events the list has. The page's menu leads to the list only if there are some.
const eventsHeader = "Placed-Events"

// eventListData is what eventList shows: the events, or why one event's page does not open.
type eventListData struct {
	Root     string // the relative address of the board's page
	Events   []board.FinishedEvent
	Missing  bool // the event has no public atlas
	NotReady bool // its atlas cannot be served yet
}

// eventList is the page /archive/. The script in client/web/src/features/archive translates the texts with data-t.
var eventList = template.Must(template.New("").Funcs(template.FuncMap{
	"date": func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.DateOnly) },
}).Parse(`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="darkreader-lock">
<title data-t="archive.title">Earlier events</title>
<link rel="icon" href="{{.Root}}assets/icon.svg">
<link rel="stylesheet" href="{{.Root}}assets/features/archive/style.css">
<script type="module" src="{{.Root}}assets/features/archive/index.js"></script>
</head>
<body>
<main>
<h1 data-t="archive.title">Earlier events</h1>
{{- if .Missing}}
<p data-t="archive.missing">This event has no public atlas.</p>
{{- else if .NotReady}}
<p data-t="archive.wait">The atlas is not ready yet. That can take a few minutes. It will open by itself.</p>
{{- else}}{{range .Events}}
<a class="event" href="{{.Number}}/">
<img src="{{.Number}}/preview.png" alt="" loading="lazy">
<strong>{{with .Title}}<bdi>{{.}}</bdi>{{else}}<span data-t="archive.event">Event</span> {{.Number}}{{end}}</strong>
<span><time data-ms="{{.EndMs}}">{{date .EndMs}}</time> · {{.Width}} × {{.Height}}</span>
</a>
{{- else}}
<p data-t="archive.none">There are no earlier events to show.</p>
{{- end}}{{end}}
<a class="back" href="{{.Root}}" data-t="archive.back">Back to the board</a>
</main>
</body>
</html>
`))

// GetEventList answers GET /archive/ with links to the finished events that are not hidden, newest first.
func (a *API) GetEventList(w http.ResponseWriter, r *http.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	events, err := a.deps.Source.FinishedEvents(ctx)
	if err != nil {
		return problem.Store(err)
	}
	events = slices.DeleteFunc(events, func(e board.FinishedEvent) bool { return e.Hidden })
	slices.Reverse(events)
	var body bytes.Buffer
	if err := eventList.Execute(&body, eventListData{Root: "../", Events: events}); err != nil {
		return problem.Bug(err)
	}
	w.Header().Set(eventsHeader, strconv.Itoa(len(events)))
	w.Header().Set("Cache-Control", respond.CacheSlow)
	w.Header().Set("Content-Security-Policy", a.deps.Policy)
	respond.Write(w, r, respond.Content{MediaType: respond.HTML, Body: body.Bytes()})
	return nil
}

// explainFailure tells a visitor why /archive/{event}/ does not open. The status is that of the error's problem.
func (a *API) explainFailure(w http.ResponseWriter, r *http.Request, cause error) error {
	missing := problem.Is(cause, problem.NotFound)
	var body bytes.Buffer
	data := eventListData{Root: "../../", Missing: missing, NotReady: !missing}
	if err := eventList.Execute(&body, data); err != nil {
		return problem.Bug(err)
	}
	if !missing {
		askToReload(w)
	}
	w.Header().Set("Content-Security-Policy", a.deps.Policy)
	a.deps.Problems.WriteHeader(w, r, problem.From(cause), respond.HTML)
	w.Write(body.Bytes())
	return nil
}
