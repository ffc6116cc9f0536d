package transport

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/respond"
)

// On a private board, the route table refuses strangers (access.go). This file has the rest: caches, and connections that are open already.

const (
	// strangersCheckEvery is how long a websocket may stay open after it has lost the right to see the board.
	strangersCheckEvery = time.Second
)

func (s *Server) private() bool { return s.deps.Board.Settings().Private }

// PrivacyWarning returns a warning if the board is private although everybody can sign in, or else "".
func (s *Server) PrivacyWarning() string {
	if !s.private() || s.cfg.Auth != auth.Open || s.auth.Newcomers.RoomCode() != "" {
		return ""
	}
	return "the board is private, but anybody can sign in and see it. Set a room code, or start placed with --auth=invite"
}

// privateWriter keeps an answer out of shared caches, whatever its handler has allowed.
type privateWriter struct {
	http.ResponseWriter
	marked bool
}

// markPrivate replaces the header. Only the first call counts, because the header is sent then.
func (w *privateWriter) markPrivate() {
	if w.marked {
		return
	}
	w.marked = true
	cache := respond.CacheRevalidate
	if strings.Contains(w.Header().Get("Cache-Control"), "no-store") {
		cache = httpjson.CacheNone
	}
	w.Header().Set("Cache-Control", cache)
}

func (w *privateWriter) WriteHeader(status int) {
	w.markPrivate()
	w.ResponseWriter.WriteHeader(status)
}

func (w *privateWriter) Write(p []byte) (int, error) {
	w.markPrivate()
	return w.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (w *privateWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// listenerSignedOut returns a function that reports whether the sender of a long request is not signed in, or no longer.
// A proxy checks only new requests, so its word counts for AuthRecheck.
func (s *Server) listenerSignedOut(r *http.Request) func(now time.Time) bool {
	who, err := s.auth.Identifier.Identify(r)
	since := time.Now()
	return func(now time.Time) bool {
		outdated := s.cfg.Auth == auth.Proxy && s.cfg.AuthRecheck > 0 && now.Sub(since) > s.cfg.AuthRecheck
		return err != nil || who.User == "" || outdated || s.auth.Identifier.SignedOut(who, now)
	}
}

// strangersWorker returns the work of closing the websockets of those who may no longer see the board.
func (s *Server) strangersWorker() worker.Worker {
	round := func(context.Context) error {
		if s.private() {
			s.sessions.CloseStrangers()
		}
		return nil
	}
	return worker.Worker{
		Name: "private-board", Outage: "people who are not signed in may still be watching the private board",
		Delay: strangersCheckEvery, Every: strangersCheckEvery, Round: round,
	}
}
