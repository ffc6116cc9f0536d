package ctl

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// If --wait fails, the operator must not be told that the job is gone.
func TestFailedWaitSaysThatTheJobMayRun(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusInternalServerError)
	}))
	defer node.Close()
	_, err := waitForJob(t.Context(), &client.Admin{URL: node.URL}, board.Job{ID: "7"})
	if want := "job 7 has started and may still be running"; err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
