package model

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/placed-board/placed/client"
)

// This file sends requests to the node.

// send sends the request of an action, and returns the node's answer. The node must refuse it exactly if the model does.
// If a crash has prevented the answer, send repeats the request, as a person would.
func send[T any](g *game, allowed bool, request func() (T, error)) (answer T, done bool) {
	attempt := func() error { return try(func() { answer = must(request()) }) }
	err := attempt()
	if g.recoverFromCrash() && err != nil {
		if err = attempt(); allowed && statusOf(err) == http.StatusNotFound {
			err = nil // the first attempt has deleted it; if not, a reader will notice
		}
	}
	switch status := statusOf(err); {
	case allowed:
		check(err)
	case status == 0 || status >= http.StatusInternalServerError:
		check(fmt.Errorf("the node must refuse this, but the error is %v", err))
	default:
		g.story[len(g.story)-1] += " (refused)"
	}
	return answer, allowed
}

// statusOf returns the HTTP status in an error, or 0.
func statusOf(err error) int {
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		return problem.Status
	}
	return 0
}

// visitor returns the token of somebody who only watches. They have none unless the board is private.
func (g *game) visitor() string {
	if g.current().private {
		return g.watcher
	}
	return ""
}

// api returns the client of a player, or of a visitor if p is nil.
func (g *game) api(p *player) *client.API {
	api := &client.API{URL: g.url, HTTPClient: g.admin.HTTPClient}
	api.SetToken(g.visitor())
	if p != nil {
		api.SetToken(p.token)
	}
	return api
}

// call sends a request for which the Go client has no method. An error status gives a *client.Problem.
func (g *game) call(token, method, url string, body any) ([]byte, error) {
	return g.do(g.newRequest(token, method, url, body))
}

func (g *game) newRequest(token, method, url string, body any) *http.Request {
	var content []byte
	if body != nil {
		content = must(json.Marshal(body))
	}
	request := must(http.NewRequestWithContext(g.ctx, method, url, bytes.NewReader(content)))
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Origin", g.url) // as the page does
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	return request
}

func (g *game) do(request *http.Request) ([]byte, error) {
	response, err := g.admin.HTTPClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusBadRequest {
		problem := &client.Problem{Status: response.StatusCode, Title: string(answer)}
		return nil, fmt.Errorf("%s %s: %w", request.Method, request.URL, problem)
	}
	return answer, err
}

// get returns what a visitor gets for a path.
func (g *game) get(path string) []byte {
	return must(g.call(g.visitor(), http.MethodGet, g.url+path, nil))
}

func decode[T any](text []byte) (v T) {
	check(json.Unmarshal(text, &v))
	return v
}
