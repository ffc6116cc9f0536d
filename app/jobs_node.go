package app

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/internal/worker"
)

// jobsNodeTimeout is how long a call of onJobsNode waits for another node. Then it fails.
const jobsNodeTimeout = 2 * time.Second

// Bounds of withRetries. Gossip tells all nodes of a new jobs node within about a second.
const (
	retriesMax = 4
	retryPause = 250 * time.Millisecond
)

// call is a function that may run on another node.
type call[Request, Reply any] = func(context.Context, Request) (Reply, error)

// onJobsNode wraps local in a remote procedure call to the node that runs the jobs.
// All nodes thus share the state in that node's memory. Every node must register the call under the same name.
// Requests and replies travel as JSON, and an error from another node keeps only its text.
// For a moment, two nodes may both believe that they run the jobs.
func onJobsNode[Request, Reply any](cfg *Config, name string, local call[Request, Reply]) call[Request, Reply] {
	if cfg.Cluster == nil {
		return local
	}
	cfg.Cluster.Handle(name, jsonHandler(local))
	return func(ctx context.Context, request Request) (reply Reply, err error) {
		address := cfg.Reader.JobsNode()
		switch address {
		case cfg.Cluster.Address():
			return local(ctx, request)
		case "":
			return reply, fmt.Errorf("%s: no node runs the jobs at the moment", name)
		}
		if err := callJSON(ctx, cfg.Cluster, address, name, request, &reply); err != nil {
			return reply, fmt.Errorf("%s: ask %s: %w", name, address, err)
		}
		return reply, nil
	}
}

// withRetries repeats a call of onJobsNode that fails, so that people do not notice when the jobs move to another node.
// A move fails the calls under way, and the nodes learn of it at different times. The call must be safe to repeat.
func withRetries[Request, Reply any](once call[Request, Reply]) call[Request, Reply] {
	return func(ctx context.Context, request Request) (Reply, error) {
		began := time.Now()
		for retries := 0; ; retries++ {
			reply, err := once(ctx, request)
			if err == nil || retries == retriesMax || time.Since(began) >= jobsNodeTimeout {
				return reply, err
			}
			if !worker.Sleep(ctx, retryPause) {
				return reply, err
			}
		}
	}
}

func jsonHandler[Request, Reply any](handle call[Request, Reply]) cluster.Handler {
	return func(ctx context.Context, data []byte) ([]byte, error) {
		var request Request
		if err := json.Unmarshal(data, &request); err != nil {
			return nil, err
		}
		reply, err := handle(ctx, request)
		if err != nil {
			return nil, err
		}
		return json.Marshal(reply)
	}
}

func callJSON(ctx context.Context, c *cluster.Cluster, address, name string, request, reply any) error {
	ctx, cancel := context.WithTimeout(ctx, jobsNodeTimeout)
	defer cancel()
	data, err := json.Marshal(request)
	if err == nil {
		data, err = c.Call(ctx, address, name, data)
	}
	switch {
	case errors.Is(err, cluster.ErrNoHandler):
		return fmt.Errorf("%w: it is starting", err)
	case err != nil:
		return err
	}
	return json.Unmarshal(data, reply)
}
