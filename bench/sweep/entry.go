package sweep

import (
	"cmp"
	"context"
	"net/http"
	"strings"
)

// serve is the call that starts the stopped node. It ends when the node is ready and has its rankings.
const serve = "placed serve"

// step is work before or after the call of an entry.
type step func(*session, context.Context) error

// entry is a request or a command to time. Its call, as and body may have placeholders such as {group}.
// Their values come from with, from the keep of an earlier entry, or from prepareBoard.
type entry struct {
	// call is a command line, or a method with a path and a query. The path is spelled as in docs/openapi.yaml.
	call    string
	note    string // tells entries with the same call apart
	with    values // placeholders of this entry alone
	as      string // the token to send; requests to the operators' listener always send the admin token
	body    string
	headers values
	want    int    // the status; 0 means 200, and a command must always exit with 0
	keep    values // fields of the JSON answer that later entries need, by the name of their placeholder

	before     step   // runs first, and is not timed
	await      step   // waits for the job that the call has started, and is timed
	until      string // the answer is a stream, and ends at the first line with this text
	background bool   // the node works while it answers 503, so that time counts
	writes     string // a command's file or folder, which counts as its answer
}

// name returns the entry's name in the report.
func (e entry) name() string {
	if e.note == "" {
		return e.call
	}
	return e.call + " (" + e.note + ")"
}

func (e entry) isCommand() bool { return strings.HasPrefix(e.call, "placed ") }

// wantedStatus returns the HTTP status or the exit code of a success.
func (e entry) wantedStatus() int {
	if e.isCommand() {
		return 0
	}
	return cmp.Or(e.want, http.StatusOK)
}
