package setup

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// uploadTimeout is how long a file may take to arrive and be stored, since phones upload slowly. Then the request fails.
const uploadTimeout = 50 * time.Second

// Uploads handles the routes of this file.
type Uploads struct {
	Attachments  *attachment.Store
	Pictures     *staff.Pictures
	ParsePalette func(file []byte) ([]board.PaletteEntry, error)
}

// These routes take a file, and answer with a value for a later change of the settings. They change no setting themselves.
func (a *Uploads) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/attachments/{kind}", Role: route.Host, Timeout: uploadTimeout, Handle: a.postAttachment},
		{Method: "POST", Path: "/palette/parse", Role: route.Host, Timeout: uploadTimeout, Handle: a.postPaletteFile},
	}
}

// postAttachment answers POST /attachments/{kind} with the ID of the stored rules, links or logo.
func (a *Uploads) postAttachment(w http.ResponseWriter, r *http.Request) error {
	kind := board.Attachment(r.PathValue("kind"))
	var file []byte
	var err error
	if kind == board.AttachmentLogo {
		a.Pictures.Decoding.Lock() // before the body is read, so that waiting uploads take no memory
		defer a.Pictures.EndDecoding()
		file, err = a.readLogo(w, r)
	} else {
		file, err = readUpload(w, r, kind.BytesMax())
	}
	if err != nil {
		return err
	}
	id, err := a.Attachments.Put(r.Context(), kind, file)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, map[string]string{"id": id})
}

// readLogo returns the request's body, if the node has the memory to decode it.
func (a *Uploads) readLogo(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	budget := a.Pictures.Budget()
	file, err := readUpload(w, r, budget.FileBytesMax())
	if err != nil {
		return nil, a.Pictures.ExplainFileSize(err, budget)
	}
	return file, a.Pictures.CheckPicture(file, budget)
}

// paletteFileBytesMax is the size of the largest palette file. A larger one is refused.
const paletteFileBytesMax = 1 << 20

// postPaletteFile answers POST /palette/parse with the colours in a file.
func (a *Uploads) postPaletteFile(w http.ResponseWriter, r *http.Request) error {
	if a.ParsePalette == nil {
		return problem.New(problem.Refused, "this server cannot read palette files")
	}
	file, err := readUpload(w, r, paletteFileBytesMax)
	if err != nil {
		return err
	}
	palette, err := a.ParsePalette(file)
	if n := len(palette); n > board.PaletteMax {
		err = fmt.Errorf("the file has %d colours: remove all but %d", n, board.PaletteMax)
	}
	if err != nil {
		return problem.Faults(err)
	}
	return httpjson.Write(w, http.StatusOK, palette)
}

// readUpload returns the request's body. It reads nothing if the request announces more than bytesMax.
func readUpload(w http.ResponseWriter, r *http.Request, bytesMax int64) ([]byte, error) {
	tooLarge := problem.New(problem.TooLarge, fmt.Sprintf("choose a file of at most %d MB", bytesMax>>20))
	if r.ContentLength > bytesMax {
		return nil, tooLarge
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(uploadTimeout)) // if that fails, the server's shorter timeout applies
	file, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bytesMax))
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, tooLarge
	}
	if err != nil {
		return nil, problem.New(problem.BadRequest, "the file did not arrive completely: try again, or choose a smaller one")
	}
	return file, nil
}
