package ctl

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// While the store is down, a node's reports look harmless: no tiles arrive, and no machine is faulty. So the node marks
// each report with a header, and every command names the outage before it prints anything else.

const storeDownWarning = "WARNING: the store is down, so nobody can place or change anything. " +
	"The line \"state\" of placed ctl status has the cause."

// storeWatch is an http.RoundTripper that notes whether the last response has said that the store is down.
type storeWatch struct {
	next   http.RoundTripper
	isDown bool
}

// attachTo makes a client send its requests through the watch. It must send one request at a time.
func (w *storeWatch) attachTo(admin *client.Admin) {
	w.next = cmp.Or(cmp.Or(admin.HTTPClient, http.DefaultClient).Transport, http.DefaultTransport)
	admin.HTTPClient = &http.Client{Transport: w}
}

// RoundTrip implements http.RoundTripper.
func (w *storeWatch) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := w.next.RoundTrip(r)
	w.isDown = err == nil && response.Header.Get("Placed-Store") == "down"
	return response, err
}

// warn prints the warning, once, if the store is down.
func (w *storeWatch) warn(s *terminal.Streams) {
	if w.isDown {
		fmt.Fprintln(s.Err, storeDownWarning)
	}
	w.isDown = false
}
