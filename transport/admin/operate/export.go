package operate

import (
	"cmp"
	"context"
	"encoding/hex"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Exporter writes the board's history while placements continue.
type Exporter interface {
	// Export writes what the query selects. It returns the number of placements written, or 0 for a picture.
	Export(ctx context.Context, w io.Writer, query ExportQuery) (placements int64, err error)
}

// Exports handles the routes of this file.
type Exports struct {
	Problems     *problem.Writer
	Log          *slog.Logger
	Exporter     Exporter
	WriteTimeout time.Duration

	exporting sync.Mutex // held while an export runs; a second one is refused
}

// Routes returns the table of routes.
func (a *Exports) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/export", Role: route.Host, Timeout: downloadTimeout, Handle: a.getExport},
	}
}

// ExportQuery says what is exported.
type ExportQuery struct {
	Format string // csv, ndjson, png or gif
	FromMs int64  // placements at this time or later
	ToMs   int64  // before this time; 0: all
	Rect   *board.Rect
	Scale  int    // png and gif: the side of a tile in pixels; 0 means 1
	Names  bool   // export real names instead of keyed hashes
	Key    []byte // the hash key; random if empty
	Public bool   // leave out what the public may not see; a gif always does
}

// Headers of an export.
const (
	headerPseudonymKey = "Placed-Pseudonym-Key" // hexadecimal; a request header, because URLs are logged
	headerPlacements   = "Placed-Placements"    // response trailer with the count; missing if the export was cut short
)

var exportTypes = map[string]string{"csv": "text/csv; charset=utf-8", "ndjson": "application/x-ndjson", "png": "image/png", "gif": "image/gif"}

// getExport answers GET /export?format=csv|ndjson|png|gif&from=MS&to=MS&rect=X,Y,WIDTH,HEIGHT&scale=N&names=1&public=1, as a stream.
// If it fails halfway, the stream ends without its trailer.
func (a *Exports) getExport(w http.ResponseWriter, r *http.Request) error {
	if a.Exporter == nil {
		return problem.New(problem.NotFound, "this node exports nothing")
	}
	query, err := parseExportQuery(r)
	if err != nil {
		return err
	}
	if !a.exporting.TryLock() {
		return problem.New(problem.Running, "another export is running. Try again when it has finished")
	}
	defer a.exporting.Unlock()
	w.Header().Set("Trailer", headerPlacements)
	out := newDownload(w, a.WriteTimeout, exportTypes[query.Format], query.Format)
	n, err := a.Exporter.Export(r.Context(), out, query)
	switch {
	case err == nil:
		a.Log.Info("exported", "by", cmp.Or(string(route.CallerOf(r).User), staff.OperatorName(r)), "format", query.Format, "placements", n, "names", query.Names)
		w.Header().Set(headerPlacements, strconv.FormatInt(n, 10))
	case !out.started:
		w.Header().Del("Trailer")
		return err
	default:
		a.Log.Warn("an export was aborted", "format", query.Format, "err", err)
		a.Problems.Count(board.CodeStore.String())
		panic(http.ErrAbortHandler) // tells the client that the response is incomplete
	}
	return nil
}

// parseExportQuery reads the parameters. It refuses unknown ones, because a misspelt name must not export everything.
func parseExportQuery(r *http.Request) (query ExportQuery, _ error) {
	bad := func(what string) (ExportQuery, error) { return query, problem.New(problem.BadRequest, what) }
	query.Format = "csv"
	for name, values := range r.URL.Query() {
		value := values[len(values)-1]
		var err error
		switch name {
		case "format":
			query.Format = value
		case "from":
			query.FromMs, err = strconv.ParseInt(value, 10, 64)
		case "to":
			query.ToMs, err = strconv.ParseInt(value, 10, 64)
		case "rect":
			rect, ok := picture.ParseRect(value)
			if query.Rect = &rect; !ok {
				err = strconv.ErrSyntax
			}
		case "scale":
			if query.Scale, err = strconv.Atoi(value); err != nil || query.Scale < 1 {
				return bad("scale is the side of a tile in pixels: use a whole number from 1")
			}
		case "names":
			query.Names, err = strconv.ParseBool(value)
		case "public":
			query.Public, err = strconv.ParseBool(value)
		default:
			return bad("unknown parameter " + strconv.Quote(name))
		}
		if err != nil {
			return bad(name + " is not valid. Send format as csv, ndjson, png or gif, from and to in Unix milliseconds, rect as X,Y,WIDTH,HEIGHT, and names and public as 1")
		}
	}
	if _, ok := exportTypes[query.Format]; !ok {
		return bad("format is csv, ndjson, png or gif")
	}
	if query.ToMs != 0 && query.ToMs <= query.FromMs {
		return bad("to is not after from")
	}
	key, err := hex.DecodeString(r.Header.Get(headerPseudonymKey))
	if err != nil {
		return bad(headerPseudonymKey + " is not hexadecimal")
	}
	query.Key = key
	return query, nil
}
