package operate

import (
	"fmt"
	"net/http"
	"time"
)

// downloadTimeout bounds a download at the desk. One that takes longer is aborted.
const downloadTimeout = time.Hour

// download streams a file to the client. It sends the headers with the first bytes, so that earlier errors can still be
// answered as problems.
type download struct {
	w            http.ResponseWriter
	writeTimeout time.Duration // of each write
	started      bool          // the headers are sent
}

// newDownload sets the headers of a file whose name has the current time and the extension.
func newDownload(w http.ResponseWriter, writeTimeout time.Duration, mediaType, extension string) *download {
	now := time.Now().UTC().Format("20060102T150405Z")
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="placed-%s.%s"`, now, extension))
	// Remove the server's deadline, because the first bytes may take long. Write sets a new one.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Time{})
	return &download{w: w, writeTimeout: writeTimeout}
}

// Write implements io.Writer.
func (d *download) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	d.started = true
	control := http.NewResponseController(d.w)
	if err := control.SetWriteDeadline(time.Now().Add(d.writeTimeout)); err != nil {
		return 0, err
	}
	// The short deadline is only for this write. With HTTP/2, it would also end the stream in a pause before the next.
	defer control.SetWriteDeadline(time.Now().Add(downloadTimeout))
	return d.w.Write(p)
}
