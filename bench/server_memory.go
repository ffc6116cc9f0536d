package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// memory returns the resident bytes of all nodes after a garbage collection and a wait of settle.
func (srv *server) memory(ctx context.Context, settle time.Duration) (int64, error) {
	for range 2 { // the second collection frees what finalizers held
		for _, n := range srv.node.Nodes() {
			if err := freeMemory(ctx, n); err != nil {
				return 0, err
			}
		}
	}
	if err := load.Sleep(ctx, settle); err != nil {
		return 0, err
	}
	return srv.resident()
}

// resident returns the resident bytes of all nodes.
func (srv *server) resident() (total int64, err error) {
	for _, n := range srv.node.Nodes() {
		bytes, err := measure.ProcessRSS(n.PID())
		if err != nil {
			return 0, err
		}
		total += bytes
	}
	return total, nil
}

// freeMemory has the node collect its garbage and give free memory back to the system.
func freeMemory(ctx context.Context, n *target.Node) error {
	admin, err := n.Admin()
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, admin.URL+"/debug/free-memory", nil)
	if err != nil {
		return fmt.Errorf("collect garbage: %w", err)
	}
	request.Header.Set("Authorization", "Bearer "+admin.Token)
	request.Close = true // the node may close an idle connection just as the next call uses it
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("collect garbage: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusNoContent {
		return fmt.Errorf("collect garbage: %s", response.Status)
	}
	return nil
}
