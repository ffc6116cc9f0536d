package eventstream

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

type deadlineRecorder struct{ *httptest.ResponseRecorder }

func (deadlineRecorder) SetWriteDeadline(time.Time) error { return nil }

// Without data, Firefox would lose placements when it resumes. With data, older listeners would crash.
func TestOnlyFirefoxGetsPositionsWithData(t *testing.T) {
	const firefox, id = "Mozilla/5.0 (X11; rv:140.0) Gecko/20100101 Firefox/140.0", "id: 0000000000000001-5-0\n"
	for _, c := range []struct{ agent, accept, want string }{
		{firefox, "text/event-stream", id + "event: position\ndata:\n\n"},
		{firefox, "*/*", id + "\n"},
		{"Mozilla/5.0 (KHTML, like Gecko) Chrome/140.0", "text/event-stream", id + "\n"},
		{"Python-urllib/3.11", "text/event-stream", id + "\n"},
	} {
		r := &http.Request{Header: http.Header{"User-Agent": {c.agent}, "Accept": {c.accept}}}
		w := deadlineRecorder{httptest.NewRecorder()}
		l := listener{w: w, control: http.NewResponseController(w), epoch: 1, at: position{row: 5}, firefox: isFirefoxEventSource(r)}
		if err := l.sendPosition(t.Context()); err != nil || w.Body.String() != c.want {
			t.Errorf("%+v: got %q, %v", c, w.Body, err)
		}
	}
}
