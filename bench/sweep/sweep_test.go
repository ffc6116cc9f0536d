package sweep

import (
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/measure"
)

// scriptedNode answers each request after a second, with the next of its statuses. A 429 or 503 asks to wait a minute.
type scriptedNode []int

func (n *scriptedNode) RoundTrip(*http.Request) (*http.Response, error) {
	time.Sleep(time.Second)
	response := &http.Response{
		StatusCode: (*n)[0], Header: http.Header{"Retry-After": {"60"}}, Body: io.NopCloser(strings.NewReader("body")),
	}
	*n = (*n)[1:]
	return response, nil
}

// TestTimeCall: a sweep that timed a refusal would report costly work as cheap, or a wait as work.
func TestTimeCall(t *testing.T) {
	for name, c := range map[string]struct {
		statuses   scriptedNode
		background bool
		want       time.Duration // 0 for a failure
	}{
		"an answer":            {statuses: scriptedNode{200}, want: time.Second},
		"refusals come first":  {statuses: scriptedNode{429, 503, 200}, want: time.Second},
		"the node works first": {statuses: scriptedNode{503, 200}, background: true, want: 2*time.Second + pollEvery},
		"an unexpected status": {statuses: scriptedNode{404}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &session{node: &target.Node{URL: "http://localhost"}, client: &http.Client{Transport: &c.statuses}}
				got, err := s.timeCall(t.Context(), entry{call: "GET /", background: c.background})
				if got.elapsed != c.want || (err != nil) != (c.want == 0) {
					t.Errorf("got %v and the error %v, want %v", got.elapsed, err, c.want)
				}
			})
		})
	}
}

// TestReportHasTheWorstFirst also checks that an entry that failed on one board fails the run, and gets no row.
func TestReportHasTheWorstFirst(t *testing.T) {
	took := func(name string, ms time.Duration) result {
		return result{name: name, first: cost{cpu: ms * time.Millisecond, elapsed: time.Second, bytes: 7}}
	}
	usual := []result{took("flat", 20), took("growing", 5), took("broken", 90)}
	large := []result{took("flat", 20), took("growing", 50), {name: "broken", err: errors.New("got 500")}}
	large[1].again = &cost{cpu: time.Millisecond}
	var report measure.Report
	addResults(&report, usual, large)
	want := [][]string{
		{"growing", "5.0", "-", "50.0", "1.0", "10.0", "1000.0", "7"},
		{"flat", "20.0", "-", "20.0", "-", "1.0", "1000.0", "7"},
	}
	if got := report.Tables[0].Rows; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got the rows %q, want %q", got, want)
	}
	if check := report.Checks[0]; check.Outcome != measure.Fail || check.Detail != "broken: got 500" {
		t.Errorf("got %+v, want a failure that names the entry", check)
	}
}
