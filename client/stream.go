package client

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"time"

	"github.com/placed-board/placed/board"
)

// streamSilenceMax is how long an event stream may be silent. Then the client connects again. Nodes send an ID every five seconds.
const streamSilenceMax = 20 * time.Second

// Event is one placement in the event stream.
type Event struct {
	board.HistoryItem
	ID string `json:"-"` // as EventOptions.After, it resumes after this event
}

// EventOptions select events. The zero value selects all events from now on.
type EventOptions struct {
	After string     // the ID of an event, or one from OnPosition
	Rect  board.Rect // only placements in this area
	User  string     // only placements of the user who has this name

	// OnPosition is called with an ID to resume from, after connecting and every five seconds. It runs in the caller's goroutine, between events.
	OnPosition func(id string)
	// Backoff spaces reconnects; a field that is 0 is taken from DefaultBackoff.
	Backoff Backoff
}

// Events yields the board's placements as they happen (docs/events.md). After a lost connection it reconnects, and resumes without a gap or a repeat.
//
// It ends with an error if ctx ends, the first connection fails, or a node refuses the request for good.
// After a restore or an import, that error wraps a *Problem with the code "other_board".
func (a *API) Events(ctx context.Context, o EventOptions) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		httpClient := *cmp.Or(a.HTTPClient, sharedHTTP)
		httpClient.Timeout = 0 // it would end the stream
		s := eventStream{api: &API{URL: a.URL, HTTPClient: &httpClient}, EventOptions: o}
		backoff := Backoff{Base: cmp.Or(o.Backoff.Base, DefaultBackoff.Base), Max: cmp.Or(o.Backoff.Max, DefaultBackoff.Max)}
		for failures := 0; ; failures++ {
			s.api.SetToken(a.Token())
			before, began := s.received, time.Now()
			err := s.listen(ctx, yield)
			if err == nil {
				return
			}
			if s.received > before {
				failures = 0
			}
			wait := backoff.delay(failures, time.Since(began))
			p, refused := errors.AsType[*Problem](err)
			if refused {
				wait = max(wait, p.RetryAfter())
			}
			final := s.received == 0 || refused && p.Status < http.StatusInternalServerError && p.Status != http.StatusTooManyRequests
			if final || sleep(ctx, wait) != nil {
				yield(Event{}, cmp.Or(ctx.Err(), err))
				return
			}
		}
	}
}

// eventStream is the state of one call of Events. Its After follows what it receives.
type eventStream struct {
	EventOptions
	api      *API
	received int // events and positions
}

// listen reads one connection. It returns nil only if yield wants no more events.
func (s *eventStream) listen(ctx context.Context, yield func(Event, error) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watchdog := time.AfterFunc(streamSilenceMax, cancel)
	defer watchdog.Stop()
	resp, err := s.api.read(ctx, s.path(), http.Header{})
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	var (
		event   Event
		hasData bool
	)
	lines := bufio.NewScanner(resp.Body)
	for lines.Scan() {
		switch field, value, _ := bytes.Cut(lines.Bytes(), []byte(": ")); {
		case string(field) == "id":
			event.ID = string(value)
		case string(field) == "data":
			if err := json.Unmarshal(value, &event); err != nil {
				return fmt.Errorf("client: read an event: %w", err)
			}
			hasData = true
		case len(lines.Bytes()) == 0 && event.ID != "": // only an empty line completes an event
			watchdog.Stop() // the caller may take any time
			s.After = event.ID
			s.received++
			if hasData && !yield(event, nil) {
				return nil
			}
			if !hasData && s.OnPosition != nil {
				s.OnPosition(event.ID)
			}
			event, hasData = Event{}, false
			watchdog.Reset(streamSilenceMax)
		}
	}
	return fmt.Errorf("client: read the events: %w", cmp.Or(lines.Err(), io.ErrUnexpectedEOF))
}

func (s *eventStream) path() string {
	query := url.Values{}
	if s.After != "" {
		query.Set("after", s.After)
	}
	if s.Rect != (board.Rect{}) {
		query.Set("rect", board.FormatRect(s.Rect))
	}
	if s.User != "" {
		query.Set("user", s.User)
	}
	return "/api/v1/events?" + query.Encode()
}
