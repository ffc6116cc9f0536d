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

// ExportQuery says what is exported.
type ExportQuery struct {
	Format string      // csv, ndjson, png or gif
	FromMs int64       // placements at this time or later
	ToMs   int64       // before this time; 0: all
	Rect   *board.Rect // nil: the whole board
	Scale  int         // png and gif: the side of a tile in pixels; 0 means 1
	Names  bool        // export real names instead of pseudonyms, which are keyed hashes
	Key    []byte      // the key of those hashes; random if empty
	Public *bool       // leave out what the public may not see; nil: only from a png. A gif always leaves it out
}

const (
	// headerPseudonymKey carries ExportQuery.Key in hexadecimal. It is a header, because URLs are logged.
	headerPseudonymKey = "Placed-Pseudonym-Key"
	// trailerPlacements ends the response with the number of placements. It is missing if the export was cut short.
	trailerPlacements = "Placed-Placements"
)

// mediaTypes has the media type of each format.
var mediaTypes = map[string]string{
	"csv":    "text/csv; charset=utf-8",
	"ndjson": "application/x-ndjson",
	"png":    "image/png",
	"gif":    "image/gif",
}

// Exports sends the board's history as a file.
type Exports struct {
	Exporter     Exporter      // optional
	WriteTimeout time.Duration // of each write of the file
	Problems     *problem.Writer
	Log          *slog.Logger

	running sync.Mutex // held during an export; a second one is refused
}

// Routes returns the route of exports.
func (h *Exports) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/export", Role: route.Host, Timeout: downloadTimeout, Handle: h.getExport},
	}
}

// getExport streams the answer to GET /export. If it fails halfway, the stream ends without its trailer.
func (h *Exports) getExport(w http.ResponseWriter, r *http.Request) error {
	if h.Exporter == nil {
		return problem.New(problem.NotFound, "this node exports nothing")
	}
	query, err := parseExportQuery(r)
	if err != nil {
		return err
	}
	if !h.running.TryLock() {
		return problem.New(problem.Running, "another export is running. Try again when it has finished")
	}
	defer h.running.Unlock()

	w.Header().Set("Trailer", trailerPlacements)
	out := newDownload(w, h.WriteTimeout, mediaTypes[query.Format], query.Format)
	placements, err := h.Exporter.Export(r.Context(), out, query)
	if err != nil && !out.started {
		w.Header().Del("Trailer")
		return err
	}
	if err != nil {
		h.Log.Warn("an export was aborted", "format", query.Format, "err", err)
		h.Problems.Count(board.CodeStore.String()) // for the metrics; it is too late to send a problem
		panic(http.ErrAbortHandler)                // tells the client that the response is incomplete
	}
	by := cmp.Or(string(route.CallerOf(r).User), staff.OperatorName(r))
	h.Log.Info("exported", "by", by, "format", query.Format, "placements", placements, "names", query.Names)
	w.Header().Set(trailerPlacements, strconv.FormatInt(placements, 10))
	return nil
}

// parseExportQuery reads ?format=csv|ndjson|png|gif&from=MS&to=MS&rect=X,Y,WIDTH,HEIGHT&scale=N&names=1&public=1.
func parseExportQuery(r *http.Request) (ExportQuery, error) {
	query := ExportQuery{Format: "csv"}
	for name, values := range r.URL.Query() {
		last := values[len(values)-1]
		if err := query.set(name, last); err != nil {
			return query, err
		}
	}
	if _, known := mediaTypes[query.Format]; !known {
		return query, staff.BadRequestf("format is csv, ndjson, png or gif")
	}
	if query.ToMs != 0 && query.ToMs <= query.FromMs {
		return query, staff.BadRequestf("to is not after from")
	}
	key, err := hex.DecodeString(r.Header.Get(headerPseudonymKey))
	if err != nil {
		return query, staff.BadRequestf("%s is not hexadecimal", headerPseudonymKey)
	}
	query.Key = key
	return query, nil
}

// set parses one parameter. It refuses an unknown one, because a misspelt name must not export everything.
func (q *ExportQuery) set(name, value string) error {
	var err error
	switch name {
	case "format":
		q.Format = value
	case "from":
		q.FromMs, err = strconv.ParseInt(value, 10, 64)
	case "to":
		q.ToMs, err = strconv.ParseInt(value, 10, 64)
	case "rect":
		rect, ok := picture.ParseRect(value)
		if !ok {
			return invalidParameter(name)
		}
		q.Rect = &rect
	case "scale":
		q.Scale, err = strconv.Atoi(value)
		if err != nil || q.Scale < 1 {
			return staff.BadRequestf("scale is the side of a tile in pixels: use a whole number from 1")
		}
	case "names":
		q.Names, err = strconv.ParseBool(value)
	case "public":
		q.Public = new(bool)
		*q.Public, err = strconv.ParseBool(value)
	default:
		return staff.BadRequestf("unknown parameter %q", name)
	}
	if err != nil {
		return invalidParameter(name)
	}
	return nil
}

func invalidParameter(name string) error {
	return staff.BadRequestf("%s is not valid. Send format as csv, ndjson, png or gif, "+
		"from and to in Unix milliseconds, rect as X,Y,WIDTH,HEIGHT, and names and public as 1 or 0", name)
}
