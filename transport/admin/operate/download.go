package operate

import (
	"fmt"
	"net/http"
	"time"
)

// downloadTimeout is how long a download at the desk may take. Then it is aborted.
const downloadTimeout = time.Hour

// download streams a file to the client. It sends the headers with the first bytes, so that earlier errors can still be answered as
// problems. Each write has its own deadline.
type download struct {
	w       http.ResponseWriter
	timeout time.Duration
	started bool
}

func newDownload(w http.ResponseWriter, writeTimeout time.Duration, mediaType, extension string) *download {
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="placed-%s.%s"`, time.Now().UTC().Format("20060102T150405Z"), extension))
	_ = http.NewResponseController(w).SetWriteDeadline(time.Time{}) // the first bytes may take long, and set a new deadline
	return &download{w: w, timeout: writeTimeout}
}

// Write implements io.Writer.
func (d *download) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	d.started = true
	control := http.NewResponseController(d.w)
	if err := control.SetWriteDeadline(time.Now().Add(d.timeout)); err != nil {
		return 0, err
	}
	// With HTTP/2, the deadline would also end a pause between two writes.
	defer control.SetWriteDeadline(time.Now().Add(downloadTimeout))
	return d.w.Write(p)
}
