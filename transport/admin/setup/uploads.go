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

const (
	// uploadTimeout is how long a file may take to arrive and be stored, since phones upload slowly.
	// A request that takes longer fails.
	uploadTimeout = 50 * time.Second
	// paletteFileBytesMax is the size of the largest palette file. A larger one is refused.
	paletteFileBytesMax = 1 << 20
)

// Uploads takes files, and answers with a value for a later change of the settings. It changes no setting itself.
type Uploads struct {
	Attachments  *attachment.Store
	Pictures     *staff.PictureGate
	ParsePalette func(file []byte) ([]board.PaletteEntry, error) // optional; without it, palette files are refused
}

// Routes returns the routes that take a file.
func (h *Uploads) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/attachments/{kind}", Role: route.Host, Timeout: uploadTimeout, Handle: h.postFile},
		{
			Method: "POST", Path: "/palette/parse", Role: route.Host, Timeout: uploadTimeout,
			StoresNothing: true, Handle: h.postPalette,
		},
	}
}

// postFile answers POST /attachments/{kind} with the ID of the stored attachment.
func (h *Uploads) postFile(w http.ResponseWriter, r *http.Request) error {
	kind := board.Attachment(r.PathValue("kind"))
	if kind == board.AttachmentLogo {
		return h.postLogo(w, r)
	}
	file, err := readUpload(w, r, kind.BytesMax())
	if err != nil {
		return err
	}
	return h.store(w, r, kind, file)
}

// postLogo stores the logo, if the node has the memory to decode it.
func (h *Uploads) postLogo(w http.ResponseWriter, r *http.Request) error {
	upload := h.Pictures.Admit(r)
	defer upload.Release()
	file, err := readUpload(w, r, upload.FileBytesMax())
	if err != nil {
		return upload.Explain(err)
	}
	if err := upload.Check(file); err != nil {
		return err
	}
	return h.store(w, r, board.AttachmentLogo, file)
}

// store stores an attachment, and answers with its ID.
func (h *Uploads) store(w http.ResponseWriter, r *http.Request, kind board.Attachment, file []byte) error {
	id, err := h.Attachments.Put(r.Context(), kind, file)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, map[string]string{"id": id})
}

// postPalette answers POST /palette/parse with the colours in a file.
func (h *Uploads) postPalette(w http.ResponseWriter, r *http.Request) error {
	if h.ParsePalette == nil {
		return problem.New(problem.Refused, "this server cannot read palette files")
	}
	file, err := readUpload(w, r, paletteFileBytesMax)
	if err != nil {
		return err
	}
	palette, err := h.ParsePalette(file)
	if len(palette) > board.PaletteMax {
		return problem.Faults(fmt.Errorf("the file has %d colours: remove all but %d", len(palette), board.PaletteMax))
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
	// Allow a slow upload. If the deadline cannot be set, the server's shorter one applies.
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(uploadTimeout))
	file, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bytesMax))
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, tooLarge
	}
	if err != nil {
		return nil, staff.BadRequestf("the file did not arrive completely: try again, or choose a smaller one")
	}
	return file, nil
}
