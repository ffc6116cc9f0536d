package client

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/placed-board/placed/board"
)

// ExportQuery says what a node exports.
type ExportQuery struct {
	Format string      // csv (the format of the 2017 data set), ndjson or png
	FromMs int64       // placements at this time or later, Unix milliseconds
	ToMs   int64       // before this time; 0: all
	Rect   *board.Rect // nil: everywhere
	Scale  int         // for a picture: the side of a tile in pixels; 0 means 1
	Names  bool        // export real names instead of pseudonyms
	Key    []byte      // key for the pseudonyms; empty: the node picks a random one
	Public bool        // leave out hidden events, tiles that never opened, and what was rolled back
	Whole  bool        // keep those in a png too. Without Public, csv and ndjson always keep them
}

// Export streams an export to w and returns the number of placements (0 for a picture). After an error, the output may
// be incomplete.
func (a *Admin) Export(ctx context.Context, q ExportQuery, w io.Writer) (int64, error) {
	query := url.Values{"format": {q.Format}, "from": {strconv.FormatInt(q.FromMs, 10)}, "to": {strconv.FormatInt(q.ToMs, 10)}}
	if r := q.Rect; r != nil {
		query.Set("rect", board.FormatRect(*r))
	}
	if q.Scale != 0 {
		query.Set("scale", strconv.Itoa(q.Scale))
	}
	if q.Names {
		query.Set("names", "1")
	}
	if q.Public {
		query.Set("public", "1")
	} else if q.Whole {
		query.Set("public", "0")
	}
	header := a.header()
	if len(q.Key) > 0 {
		header.Set("Placed-Pseudonym-Key", hex.EncodeToString(q.Key))
	}
	resp, err := a.withoutTimeout().do(ctx, http.MethodGet, "/admin/v1/export?"+query.Encode(), header, nil)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	if _, err := io.Copy(w, resp.Body); err != nil {
		return 0, fmt.Errorf("client: export: %w", err)
	}
	n, err := strconv.ParseInt(resp.Trailer.Get("Placed-Placements"), 10, 64)
	if err != nil {
		return 0, errors.New("client: export: the response ended early")
	}
	return n, nil
}
