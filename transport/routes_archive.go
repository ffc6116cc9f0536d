package transport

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
	"github.com/placed-board/placed/transport/admin/setup"
	"github.com/placed-board/placed/transport/problem"
)

// Archive has the pages of finished events, and of the current one while it is closed (package archive/site).
type Archive interface {
	setup.EventArchive
	// OpenEvent returns a ZIP file with the folder of an event. Its name changes whenever its content does.
	// The error wraps os.ErrNotExist if the event has no page, or if it is hidden and forStaff is false.
	// If ctx ends before the file is made, the work goes on.
	OpenEvent(ctx context.Context, number int, forStaff bool) (*os.File, error)
	// HiddenAt reports whether the board may show a hidden event at a time in Unix milliseconds.
	HiddenAt(ctx context.Context, atMs int64) (bool, error)
}

// archiveZIP is the name under which an event's whole folder is served.
const archiveZIP = "event.zip"

// getArchiveFile answers GET /archive/{event}/{file} with a file of a finished event's page.
func (s *Server) getArchiveFile(w http.ResponseWriter, r *http.Request) error {
	err := s.serveArchiveFile(w, r, false)
	if name := r.PathValue("file"); err != nil && (name == "" || name == indexName) && opensPage(r) {
		return s.explainEventPage(w, r, err)
	}
	return err
}

// getStaffArchiveFile answers GET /finished-events/{event}/{file}. It serves hidden events too, so that the staff can clean them.
func (s *Server) getStaffArchiveFile(w http.ResponseWriter, r *http.Request) error {
	return s.serveArchiveFile(w, r, true)
}

func (s *Server) serveArchiveFile(w http.ResponseWriter, r *http.Request, forStaff bool) error {
	file, err := s.openEvent(w, r, forStaff)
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
		h.Set("Cache-Control", cacheSlow)
	}
	h.Set("Content-Security-Policy", s.policy)
	version := filepath.Base(file.Name())
	if name == indexName && s.serveCompressedIndex(w, r, version, content) {
		return nil
	}
	h.Set("ETag", strconv.Quote(version))
	h.Set("Content-Type", mediaTypes[path.Ext(name)])
	http.ServeContent(longResponse{w}, r, name, time.Time{}, content)
	return nil
}

// serveCompressedIndex answers with an event's index, which has a megabyte if there are thousands of works.
// It returns false without an answer while another index is being compressed.
func (s *Server) serveCompressedIndex(w http.ResponseWriter, r *http.Request, version string, content *io.SectionReader) bool {
	ctx := context.WithoutCancel(r.Context()) // the file must stay open until it has been read
	entry, err := s.atlases.get(ctx, slowKey{what: version}, func(context.Context) (slowResponse, error) {
		body, err := io.ReadAll(io.NewSectionReader(content, 0, content.Size()))
		return slowResponse{body: body, settled: true}, err
	})
	if err == nil {
		writeNegotiated(w, r, mediaTypes[".html"], version, entry.body, entry.gzip)
	}
	return err == nil
}

// longResponse gives each write its own deadline. So a download lasts as long as the client keeps reading.
type longResponse struct{ http.ResponseWriter }

// Write implements io.Writer.
func (w longResponse) Write(p []byte) (int, error) {
	// If this fails, the deadline of the whole response applies.
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(responseTimeout))
	return w.ResponseWriter.Write(p)
}

// openEvent opens the ZIP file of the path's event. While the file is being built, it tells browsers to retry.
func (s *Server) openEvent(w http.ResponseWriter, r *http.Request, forStaff bool) (*os.File, error) {
	number, ok := parseCanonicalInt(r.PathValue("event"))
	if !ok {
		return nil, problem.New(problem.NotFound, "")
	}
	ctx, cancel := s.readContext(r)
	defer cancel()
	file, err := s.deps.Archive.OpenEvent(ctx, number, forStaff)
	switch {
	case err == nil:
		return file, nil
	case errors.Is(err, os.ErrNotExist):
		return nil, problem.New(problem.NotFound, "no event with this number has a page")
	case ctx.Err() != nil:
		askToReload(w)
		busy := problem.Refusal(board.CodeBusy, pastRetryMs)
		busy.Detail = "the node is making this event's picture and film. That can take a few minutes"
		return nil, busy
	}
	return nil, problem.Store(err)
}

// askToReload makes a browser request the same address again after a pause.
func askToReload(w http.ResponseWriter) {
	w.Header().Set("Refresh", strconv.Itoa(pastRetryMs/1000))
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
