package slowcache

import (
	"context"
	"errors"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/problem"
)

// RetryMs is how long a client that gets "busy" should wait.
const RetryMs = 2000

// ErrNotLoaded is for a computation that needs the board while that is still loading. The client gets "loading".
var ErrNotLoaded = errors.New("transport: the board is not loaded")

// Serve answers with a cached response, or computes it.
func (c *Cache[K]) Serve(w http.ResponseWriter, r *http.Request, key K, mediaType string, compute ComputeFunc) error {
	response, err := c.Await(r, key, compute)
	if err != nil {
		return err
	}
	respond.SetShrink(w.Header(), response.Shrink)
	w.Header().Set("Cache-Control", respond.CacheSlow)
	respond.Write(w, r, response.Content(mediaType))
	return nil
}

// Await is Get for a request. It waits at most Config.Timeout, and its error is a problem.
// The address that starts a computation pays for it. A response that is cached or under way is free.
func (c *Cache[K]) Await(r *http.Request, key K, compute ComputeFunc) (Response, error) {
	ctx, cancel := context.WithTimeout(r.Context(), c.cfg.Timeout)
	defer cancel()
	response, err := c.get(ctx, key, c.cfg.Meter.PayerOf(r), compute)
	if err == nil {
		return response, nil
	}
	clientLeft := r.Context().Err() != nil
	timedOut := ctx.Err() != nil && !clientLeft
	switch {
	case errors.Is(err, ErrBusy), timedOut:
		return Response{}, problem.Refusal(board.CodeBusy, RetryMs)
	case errors.Is(err, ErrNotLoaded):
		return Response{}, problem.Refusal(board.CodeLoading, 0)
	default:
		return Response{}, problem.From(err)
	}
}

// Content returns the response for respond.Write, without an ETag.
func (r Response) Content(mediaType string) respond.Content {
	return respond.Content{MediaType: mediaType, Body: r.Body, Gzipped: r.Gzipped}
}

// CheckMemory returns the problem "busy" while memory is short. Call it before a computation that needs much.
func CheckMemory(memory memlimit.Limit) error {
	if memory.Short() {
		return problem.Refusal(board.CodeBusy, RetryMs)
	}
	return nil
}
