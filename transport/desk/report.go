package desk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of a report.
const (
	reportBytesMax = 4096 // of the request body
	reportCost     = 10   // requests that it counts as, for the limit of an address
	reportLookBack = 50   // placements searched for the painter of a restored tile; without a match, the report is refused
)

var reportReasons = []string{"picture", "text", "bot", "other"}

// postReport answers POST /api/v1/reports, by which any signed-in player reports a tile. The painter's name comes from the board.
func (d *Desk) postReport(w http.ResponseWriter, r *http.Request) {
	report, p := d.readReport(w, r)
	if p != nil {
		d.problems.Write(w, p)
		return
	}
	err := d.addReport(r.Context(), report)
	if rate, ok := errors.AsType[*board.ReportRateError](err); ok {
		p := problem.Rate(time.Duration(rate.WaitMs) * time.Millisecond)
		p.Detail = rate.Error()
		d.problems.Write(w, p)
		return
	}
	if err != nil {
		d.problems.WriteError(w, r, err)
		return
	}
	httpjson.Write(w, http.StatusAccepted, struct{}{})
}

// readReport checks the sender and the body.
func (d *Desk) readReport(w http.ResponseWriter, r *http.Request) (board.Report, *problem.Problem) {
	who, p := d.deps.Auth.Identify(r)
	if p != nil {
		return board.Report{}, p
	}
	if who.User == "" {
		return board.Report{}, problem.New(problem.Token, "sign in to report a tile")
	}
	if p := d.deps.Clients.TakeCost(r, reportCost); p != nil {
		return board.Report{}, p
	}
	var body struct {
		X      *int   `json:"x"`
		Y      *int   `json:"y"`
		Reason string `json:"reason"`
		Text   string `json:"text"`
	}
	if p := httpjson.Read(w, r, reportBytesMax, &body); p != nil {
		return board.Report{}, p
	}
	settings := d.deps.Board.Settings()
	switch fault := admin.TextFault(body.Text); {
	case body.X == nil || body.Y == nil || !slices.Contains(reportReasons, body.Reason):
		return board.Report{}, problem.New(problem.BadRequest, "send x, y and one of these reasons: "+strings.Join(reportReasons, ", "))
	case fault != "":
		return board.Report{}, problem.New(problem.BadRequest, fault)
	case !settings.Bounds().Contains(board.Point{X: *body.X, Y: *body.Y}):
		return board.Report{}, problem.Refusal(board.CodeBounds, 0)
	case d.banned(r.Context(), who.User):
		return board.Report{}, problem.Refusal(board.CodeBanned, 0)
	}
	return board.Report{X: *body.X, Y: *body.Y, Reason: body.Reason, Text: body.Text, Reporter: who.User}, nil
}

// addReport looks up the painter and stores the report.
func (d *Desk) addReport(ctx context.Context, report board.Report) error {
	ctx, cancel := context.WithTimeout(ctx, d.deps.Timeout)
	defer cancel()
	painter, err := d.painterOf(ctx, board.Point{X: report.X, Y: report.Y})
	if err != nil {
		return err
	}
	if painter == "" {
		return fmt.Errorf("%w: no player painted this tile. Choose another tile of the drawing", board.ErrRefused)
	}
	report.User = painter
	return d.deps.Records.AddReport(ctx, report)
}

// painterOf returns the last player who gave a tile the colour that it shows, or "" if there is none.
// It looks past rollbacks, because removing one troll's drawing may uncover another's.
func (d *Desk) painterOf(ctx context.Context, at board.Point) (board.UserID, error) {
	tile, err := d.deps.Board.Tile(ctx, at)
	switch {
	case err != nil || !tile.Placed || tile.Kind == board.KindClear.String():
		return "", err
	case byPlayer(tile.Kind):
		return tile.User, nil
	}
	history, _, err := d.deps.History.TileHistory(ctx, at, board.HistoryCursor{}, reportLookBack)
	if err != nil {
		return "", err
	}
	for _, p := range history {
		if byPlayer(p.Kind) && p.Colour == tile.Colour {
			return p.User, nil
		}
	}
	return "", nil
}
