package moderate

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"sort"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/imagefile"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// stampTimeout is how long a request for a stamp may take, since phones upload slowly. Then it fails.
const stampTimeout = 50 * time.Second

// Stamps handles the routes of this file.
type Stamps struct {
	Registry   *people.Service
	Moderation *moderation.Service
	Board      Board
	Pictures   *staff.Pictures
	Operations JobRunner
}

// Routes returns the table of routes.
func (a *Stamps) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/stamp", Role: route.Host, Timeout: stampTimeout, Handle: a.postStamp},
	}
}

// stampRequest is the body of POST /stamp.
type stampRequest struct {
	Picture []byte `json:"picture"` // a file
	X       int    `json:"x"`
	Y       int    `json:"y"`
	Width   int    `json:"width"` // in tiles; none: one tile per pixel
	Protect bool   `json:"protect"`
	staff.Confirmation
}

// stampPreview is the answer to a dry run.
type stampPreview struct {
	RollbackPreview
	OffPalette int `json:"off_palette"` // tiles that get the nearest colour instead of their own
}

// postStamp answers a dry run with 200 and what would happen; else it starts the job and answers 202 with it.
func (a *Stamps) postStamp(w http.ResponseWriter, r *http.Request) error {
	if !a.Pictures.Decoding.TryLock() {
		return problem.New(problem.Running, "the node is reading another picture. Try again in a moment")
	}
	defer a.Pictures.EndDecoding()
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(stampTimeout)) // if that fails, the server's shorter timeout applies
	var body stampRequest
	budget := a.Pictures.Budget()
	if err := staff.ReadChange(w, r, budget.FileBytesMax()*4/3+staff.BodyBytesMax, &body); err != nil {
		return a.Pictures.ExplainFileSize(err, budget)
	}
	if err := a.Pictures.CheckPicture(body.Picture, budget); err != nil {
		return err
	}
	settings := a.Board.Settings().Settings
	stamp, offPalette, err := body.stamp(&settings)
	if err != nil {
		return err
	}
	if *body.DryRun {
		if err := a.Registry.CheckFeature(feature.Stamps); err != nil {
			return err
		}
		preview := stampPreview{OffPalette: offPalette}
		if preview.RollbackPlan, err = a.Operations.PlanStamp(r.Context(), &stamp, body.By, body.Why); err != nil {
			return err
		}
		preview.Job = staff.WithNames(r.Context(), a.Registry, naming.Namer.Job, preview.Job)
		if preview.PNG, err = picture.PNG(preview.Picture, preview.Colours, settings.Palette); err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, preview)
	}
	job, err := a.Moderation.Stamp(r.Context(), &stamp, body.Protect, body.By, body.Why)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, staff.WithNames(r.Context(), a.Registry, naming.Namer.Job, job))
}

// stamp validates the request, and converts its picture.
func (b *stampRequest) stamp(s *board.Settings) (stamp board.Stamp, offPalette int, _ error) {
	if min(b.X, b.Y, b.Width) < 0 || max(b.X, b.Y, b.Width) > board.SideMax {
		return stamp, 0, staff.BadRequestf("x, y and width must be within 0..%d", board.SideMax)
	}
	decoded, err := imagefile.Decode(b.Picture, imagefile.NodeMemoryMax)
	if err != nil {
		return stamp, 0, problem.New(problem.BadRequest, err.Error())
	}
	width := cmp.Or(b.Width, decoded.Size().X)
	rect := board.Rect{X: b.X, Y: b.Y, Width: width, Height: imagefile.HeightAt(decoded, width)}
	if fault := fitFault(decoded, rect, s); fault != "" {
		return stamp, 0, problem.New(problem.Refused, fault)
	}
	stamp, offPalette = imagefile.Tiles(decoded, width, s.Palette)
	if !slices.ContainsFunc(stamp.Colours, func(c int16) bool { return c != board.Transparent }) {
		return stamp, 0, problem.New(problem.BadRequest, "the whole picture is transparent: choose another picture or width")
	}
	stamp.Rect = rect
	return stamp, offPalette, nil
}

// fitFault returns why a picture does not fit at a rectangle of the board, and what to do. It returns "" if it fits.
func fitFault(decoded *imagefile.Picture, r board.Rect, s *board.Settings) string {
	widthMax := sort.Search(s.Width, func(i int) bool {
		height := imagefile.HeightAt(decoded, i+1)
		return height > s.Height || (i+1)*height > board.StampTilesMax
	})
	size := fmt.Sprintf("the stamp has %dx%d tiles", r.Width, r.Height)
	switch {
	case widthMax == 0:
		return fmt.Sprintf("%s, and is too tall for the board at any width. Crop the picture", size)
	case r.Width > s.Width || r.Height > s.Height:
		return fmt.Sprintf("%s, but the board has only %dx%d. Choose a width of at most %d", size, s.Width, s.Height, widthMax)
	case r.Width > widthMax:
		return fmt.Sprintf("%s, but may have only %d. Choose a width of at most %d", size, board.StampTilesMax, widthMax)
	case r.X+r.Width > s.Width || r.Y+r.Height > s.Height:
		return fmt.Sprintf("%s, so at (%d,%d) it sticks out of the board. Move it to (%d,%d), or choose a smaller width",
			size, r.X, r.Y, min(r.X, s.Width-r.Width), min(r.Y, s.Height-r.Height))
	}
	return ""
}
