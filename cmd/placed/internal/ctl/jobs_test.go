package ctl

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"text/tabwriter"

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

// A job that has just started shows only zeros, which looks like a failure.
func TestStartedJobSaysThatItRuns(t *testing.T) {
	for _, done := range []bool{false, true} {
		var out strings.Builder
		w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
		printStartedJob(w, board.Job{ID: "7", Done: done})
		w.Flush()
		if strings.Contains(out.String(), "is running") == done {
			t.Errorf("with done = %t, got:\n%s", done, &out)
		}
	}
}
