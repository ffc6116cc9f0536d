package atlas

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// indexName is the main page of an atlas.
	indexName = "index.html"
	// zipName is the name under which the whole atlas can be downloaded.
	zipName = "event.zip"
)

// audience says whom an atlas is served to.
type audience struct {
	isStaff      bool // the staff gets hidden events too, so that they can clean them
	cacheControl string
}

var (
	public = audience{cacheControl: respond.CacheSlow}
	staff  = audience{isStaff: true, cacheControl: httpjson.CacheNone}
)

// GetFile answers GET /archive/{event}/{file} with a file of an event's atlas.
// If the main page cannot be served, a browser gets a page that says why.
func (a *API) GetFile(w http.ResponseWriter, r *http.Request) error {
	err := a.serveFile(w, r, public)
	if err != nil && requestedFile(r) == indexName && page.OpensPage(r) {
		return a.explainFailure(w, r, err)
	}
	return err
}

// GetStaffFile answers GET /finished-events/{event}/{file}.
func (a *API) GetStaffFile(w http.ResponseWriter, r *http.Request) error {
	return a.serveFile(w, r, staff)
}

func requestedFile(r *http.Request) string { return cmp.Or(r.PathValue("file"), indexName) }

// serveFile answers with one file out of an event's ZIP file, or with all of it.
func (a *API) serveFile(w http.ResponseWriter, r *http.Request, to audience) error {
	file, err := a.openZIP(w, r, to)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return problem.Bug(err)
	}

	h := w.Header()
	name := requestedFile(r)
	content := io.NewSectionReader(file, 0, info.Size())
	if name == zipName {
		h.Set("Content-Disposition", `attachment; filename="event-`+r.PathValue("event")+`.zip"`)
	} else {
		content, err = findInZIP(content, name)
		if err != nil {
			return err
		}
	}
	h.Set("Cache-Control", to.cacheControl)
	h.Set("Content-Security-Policy", a.deps.Policy)
	version := filepath.Base(file.Name()) // it changes whenever the content does
	if name == indexName && a.serveCompressedIndex(w, r, version, content) {
		return nil
	}
	h.Set("ETag", strconv.Quote(version))
	h.Set("Content-Type", respond.MediaTypeOf(name))
	download := downloadWriter{ResponseWriter: w, timeout: a.deps.WriteTimeout}
	http.ServeContent(download, r, name, time.Time{}, content)
	return nil
}

// openZIP opens the ZIP file of the event in the path. While the file is being built, it tells browsers to retry.
func (a *API) openZIP(w http.ResponseWriter, r *http.Request, to audience) (*os.File, error) {
	number, ok := params.Int(r.PathValue("event"))
	if !ok {
		return nil, problem.New(problem.NotFound, "")
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	file, err := a.deps.Source.OpenEvent(ctx, number, to.isStaff)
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

// findInZIP returns the bytes of one file in an uncompressed ZIP file.
func findInZIP(zipFile *io.SectionReader, name string) (*io.SectionReader, error) {
	files, err := zip.NewReader(zipFile, zipFile.Size())
	if err != nil {
		return nil, problem.Bug(err)
	}
	for _, f := range files.File {
		if f.Name != name {
			continue
		}
		offset, err := f.DataOffset()
		if err == nil {
			return io.NewSectionReader(zipFile, offset, int64(f.CompressedSize64)), nil
		}
	}
	return nil, problem.New(problem.NotFound, "")
}

// serveCompressedIndex answers with the main page, as gzip if the client takes that. The page can have a megabyte.
// It returns false without an answer if it fails, or while another page is being compressed.
func (a *API) serveCompressedIndex(
	w http.ResponseWriter, r *http.Request, version string, index *io.SectionReader,
) (served bool) {
	read := func(context.Context) (slowcache.Response, error) {
		fromStart := io.NewSectionReader(index, 0, index.Size()) // the caller may still need to read index itself
		body, err := io.ReadAll(fromStart)
		return slowcache.Response{Body: body, Settled: true}, err
	}
	ctx := context.WithoutCancel(r.Context()) // Get must wait for read, because the caller then closes the file
	response, err := a.indexes.Get(ctx, version, read)
	if err != nil {
		return false
	}
	content := response.Content(respond.HTML)
	content.ETag = version
	respond.Write(w, r, content)
	return true
}

// downloadWriter gives each write its own deadline. So a download lasts as long as the client keeps reading.
type downloadWriter struct {
	http.ResponseWriter
	timeout time.Duration
}

// Write implements io.Writer.
func (w downloadWriter) Write(p []byte) (int, error) {
	// If this fails, the deadline of the whole response applies.
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(w.timeout))
	return w.ResponseWriter.Write(p)
}
