package atlas

import (
	"archive/zip"
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/problem"
)

// archiveZIP is the name under which an event's whole folder is served.
const archiveZIP = "event.zip"

// GetFile answers GET /archive/{event}/{file} with a file of a finished event's page.
func (a *API) GetFile(w http.ResponseWriter, r *http.Request) error {
	err := a.serveArchiveFile(w, r, false)
	if name := r.PathValue("file"); err != nil && (name == "" || name == indexName) && page.OpensPage(r) {
		return a.explainEventPage(w, r, err)
	}
	return err
}

// GetStaffFile answers GET /finished-events/{event}/{file}. It serves hidden events too, so that the staff can clean them.
func (a *API) GetStaffFile(w http.ResponseWriter, r *http.Request) error {
	return a.serveArchiveFile(w, r, true)
}

func (a *API) serveArchiveFile(w http.ResponseWriter, r *http.Request, forStaff bool) error {
	file, err := a.openEvent(w, r, forStaff)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return problem.Bug(err)
	}
	name, content := r.PathValue("file"), io.NewSectionReader(file, 0, info.Size())
	if name == "" {
		name = indexName
	}
	if name == archiveZIP {
		w.Header().Set("Content-Disposition", `attachment; filename="event-`+r.PathValue("event")+`.zip"`)
	} else if content, err = storedFile(content, name); err != nil {
		return err
	}
	h := w.Header()
	if forStaff {
		h.Set("Cache-Control", "private, no-store")
	} else {
		h.Set("Cache-Control", respond.CacheSlow)
	}
	h.Set("Content-Security-Policy", a.deps.Policy)
	version := filepath.Base(file.Name())
	if name == indexName && a.serveCompressedIndex(w, r, version, content) {
		return nil
	}
	h.Set("ETag", strconv.Quote(version))
	h.Set("Content-Type", respond.MediaTypes[path.Ext(name)])
	http.ServeContent(longResponse{w, a.deps.WriteTimeout}, r, name, time.Time{}, content)
	return nil
}

// serveCompressedIndex answers with an event's index, which has a megabyte if there are thousands of works.
// It returns false without an answer while another index is being compressed.
func (a *API) serveCompressedIndex(w http.ResponseWriter, r *http.Request, version string, content *io.SectionReader) bool {
	ctx := context.WithoutCancel(r.Context()) // the file must stay open until it has been read
	entry, err := a.atlases.Get(ctx, slowcache.Key{What: version}, func(context.Context) (slowcache.Response, error) {
		body, err := io.ReadAll(io.NewSectionReader(content, 0, content.Size()))
		return slowcache.Response{Body: body, Settled: true}, err
	})
	if err == nil {
		respond.Negotiated(w, r, respond.MediaTypes[".html"], version, entry.Body, entry.Gzip)
	}
	return err == nil
}

// longResponse gives each write its own deadline. So a download lasts as long as the client keeps reading.
type longResponse struct {
	http.ResponseWriter
	timeout time.Duration
}

// Write implements io.Writer.
func (w longResponse) Write(p []byte) (int, error) {
	// If this fails, the deadline of the whole response applies.
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(w.timeout))
	return w.ResponseWriter.Write(p)
}

// openEvent opens the ZIP file of the path's event. While the file is being built, it tells browsers to retry.
func (a *API) openEvent(w http.ResponseWriter, r *http.Request, forStaff bool) (*os.File, error) {
	number, ok := params.Int(r.PathValue("event"))
	if !ok {
		return nil, problem.New(problem.NotFound, "")
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	file, err := a.deps.Source.OpenEvent(ctx, number, forStaff)
	switch {
	case err == nil:
		return file, nil
	case errors.Is(err, os.ErrNotExist):
		return nil, problem.New(problem.NotFound, "no event with this number has a page")
	case ctx.Err() != nil:
		askToReload(w)
		busy := problem.Refusal(board.CodeBusy, slowcache.RetryMs)
		busy.Detail = "the node is making this event's picture and film. That can take a few minutes"
		return nil, busy
	}
	return nil, problem.Store(err)
}

// askToReload makes a browser request the same address again after a pause.
func askToReload(w http.ResponseWriter) {
	w.Header().Set("Refresh", strconv.Itoa(slowcache.RetryMs/1000))
}

// storedFile returns one entry of an uncompressed ZIP file.
func storedFile(folder *io.SectionReader, name string) (*io.SectionReader, error) {
	files, err := zip.NewReader(folder, folder.Size())
	if err != nil {
		return nil, problem.Bug(err)
	}
	for _, f := range files.File {
		if offset, err := f.DataOffset(); f.Name == name && err == nil {
			return io.NewSectionReader(folder, offset, int64(f.CompressedSize64)), nil
		}
	}
	return nil, problem.New(problem.NotFound, "")
}
