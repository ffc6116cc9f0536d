package admin

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// Exporter writes the board's history while placements continue.
type Exporter interface {
	// Export writes what is asked for and returns how many placements it has written; 0 for a picture.
	Export(ctx context.Context, w io.Writer, ask ExportQuery) (placements int64, err error)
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
}

// Headers of an export.
const (
	headerPseudonymKey = "Placed-Pseudonym-Key" // hexadecimal; a request header, because URLs are logged
	headerPlacements   = "Placed-Placements"    // response trailer with the count; missing if the export was cut short
)

var exportTypes = map[string]string{"csv": "text/csv; charset=utf-8", "ndjson": "application/x-ndjson", "png": "image/png", "gif": "image/gif"}

// getExport answers GET /admin/v1/export?format=csv|ndjson|png|gif&from=MS&to=MS&rect=X,Y,WIDTH,HEIGHT&scale=N&names=1, as a stream.
// If it fails halfway, the stream ends without its trailer.
func (a *API) getExport(w http.ResponseWriter, r *http.Request) {
	if a.deps.Exporter == nil {
		a.problems.Write(w, problem.New(problem.NotFound, "this node exports nothing"))
		return
	}
	ask, p := exportQuery(r)
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	if !a.exporting.TryLock() {
		a.problems.Write(w, problem.New(problem.Running, "another export is running. Try again when it has finished"))
		return
	}
	defer a.exporting.Unlock()
	w.Header().Set("Trailer", headerPlacements)
	out := a.newDownload(w, exportTypes[ask.Format], ask.Format)
	n, err := a.deps.Exporter.Export(r.Context(), out, ask)
	switch {
	case err == nil:
		a.log.Info("exported", "by", Operator(r), "format", ask.Format, "placements", n, "names", ask.Names)
		w.Header().Set(headerPlacements, strconv.FormatInt(n, 10))
	case !out.begun:
		w.Header().Del("Trailer")
		a.problems.WriteError(w, r, err)
	default:
		a.log.Warn("an export was cut off", "format", ask.Format, "err", err)
		a.problems.Count(board.CodeStore.String())
		panic(http.ErrAbortHandler) // tells the client that the response is incomplete
	}
}

// exportQuery reads the parameters. It refuses unknown ones, because a misspelt name must not export everything.
func exportQuery(r *http.Request) (ask ExportQuery, p *problem.Problem) {
	bad := func(what string) (ExportQuery, *problem.Problem) { return ask, problem.New(problem.BadRequest, what) }
	ask.Format = "csv"
	for name, values := range r.URL.Query() {
		value := values[len(values)-1]
		var err error
		switch name {
		case "format":
			ask.Format = value
		case "from":
			ask.FromMs, err = strconv.ParseInt(value, 10, 64)
		case "to":
			ask.ToMs, err = strconv.ParseInt(value, 10, 64)
		case "rect":
			ask.Rect, err = parseRect(value)
		case "scale":
			if ask.Scale, err = strconv.Atoi(value); err != nil || ask.Scale < 1 {
				return bad("scale is the side of a tile in pixels: use a whole number from 1")
			}
		case "names":
			ask.Names, err = strconv.ParseBool(value)
		default:
			return bad("unknown parameter " + strconv.Quote(name))
		}
		if err != nil {
			return bad(name + ": not a value like format=csv, from and to in Unix milliseconds, rect=X,Y,WIDTH,HEIGHT, names=1")
		}
	}
	if _, ok := exportTypes[ask.Format]; !ok {
		return bad("format is csv, ndjson, png or gif")
	}
	if ask.ToMs != 0 && ask.ToMs <= ask.FromMs {
		return bad("to is not after from")
	}
	key, err := hex.DecodeString(r.Header.Get(headerPseudonymKey))
	if err != nil {
		return bad(headerPseudonymKey + " is not hexadecimal")
	}
	ask.Key = key
	return ask, nil
}

func parseRect(text string) (*board.Rect, error) {
	parts := strings.Split(text, ",")
	var n [4]int
	if len(parts) != len(n) {
		return nil, errRect
	}
	for i, part := range parts {
		v, err := strconv.Atoi(part)
		if err != nil {
			return nil, errRect
		}
		n[i] = v
	}
	r := &board.Rect{X: n[0], Y: n[1], Width: n[2], Height: n[3]}
	if !r.Valid() {
		return nil, errRect
	}
	return r, nil
}

var errRect = errors.New("not a rectangle")
