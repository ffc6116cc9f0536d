package limit

import (
	"math"
	"net/http"
	"net/netip"
	"sync"
	"time"
)

// This file bounds the memory that slow clients hold. A large response or websocket message stays in memory until its
// last reader has taken it, and a busy board has a new body ten times a second.
//
// A download is the sending of one body to one client. A body counts once, however many clients download it.
// No download is refused. Beyond Config.DownloadBytesMax, the downloads of other bodies are aborted.

const (
	// smallBodyBytes is the largest body that is not counted. The limit of connections bounds such bodies.
	smallBodyBytes = 32 << 10
	// downloadTime is how long a download should be able to last, even if new bodies keep coming. See ReuseTime.
	downloadTime = time.Minute
)

// downloads tracks the bodies that are being sent. It is safe for concurrent use.
type downloads struct {
	mu       sync.Mutex           // guards the fields below, and all of their heldBody and Download values
	bodies   map[*byte]*heldBody  // by the address of the first byte
	bytes    int                  // of all bodies
	bodiesOf map[netip.Prefix]int // how many bodies each client address downloads
	started  uint64               // counts the downloads
}

// heldBody is a body with at least one download.
type heldBody struct {
	first       *byte
	bytes       int
	lastStarted uint64 // the number of its newest download
	byClient    map[netip.Prefix]map[*Download]struct{}
}

// Download is the sending of one body to one client.
type Download struct {
	all    *downloads
	body   *heldBody // nil once the download has ended
	client netip.Prefix
	abort  func()
}

// StartDownload counts a body that the client has not taken yet. The caller must call End on the result.
//
// abort must make the sender give up the body soon. It must not block or call End, and is never called after End.
func (c *Conn) StartDownload(body []byte, abort func()) *Download {
	if cap(body) <= smallBodyBytes || len(body) == 0 {
		return nil
	}
	all, bytesMax := &c.clients.downloads, c.clients.cfg.DownloadBytesMax
	download := &Download{all: all, client: c.Prefix(), abort: abort}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.add(download, body)
	for all.bytes > bytesMax && len(all.bodies) > 1 {
		for client, aborted := range all.victim(download.body).byClient {
			for d := range aborted {
				d.abort()
				all.remove(d)
				c.clients.RecordRefusal(Downloads, bytesMax, client)
			}
		}
	}
	return download
}

// End says that the body is sent, or given up. d may be nil, and may have been aborted.
func (d *Download) End() {
	if d == nil {
		return
	}
	d.all.mu.Lock()
	defer d.all.mu.Unlock()
	if d.body != nil {
		d.all.remove(d)
	}
}

func (all *downloads) add(d *Download, body []byte) {
	held := all.bodies[&body[0]]
	if held == nil {
		held = &heldBody{first: &body[0], bytes: cap(body), byClient: map[netip.Prefix]map[*Download]struct{}{}}
		all.bodies[held.first] = held
		all.bytes += held.bytes
	}
	if held.byClient[d.client] == nil {
		held.byClient[d.client] = map[*Download]struct{}{}
		all.bodiesOf[d.client]++
	}
	held.byClient[d.client][d] = struct{}{}
	all.started++
	held.lastStarted = all.started
	d.body = held
}

func (all *downloads) remove(d *Download) {
	held := d.body
	d.body = nil
	delete(held.byClient[d.client], d)
	if len(held.byClient[d.client]) > 0 {
		return
	}
	delete(held.byClient, d.client)
	all.bodiesOf[d.client]--
	if all.bodiesOf[d.client] == 0 {
		delete(all.bodiesOf, d.client)
	}
	if len(held.byClient) == 0 {
		delete(all.bodies, held.first)
		all.bytes -= held.bytes
	}
}

// victim chooses a body other than spared to give up. It prefers one whose readers all hold many bodies, so that an
// address that hoards bodies loses only its own downloads. Among equals, it takes the least recently requested.
func (all *downloads) victim(spared *heldBody) (victim *heldBody) {
	most := 0
	for _, held := range all.bodies {
		if held == spared {
			continue
		}
		fewest := all.fewestBodiesOfAReader(held)
		if fewest > most || fewest == most && held.lastStarted < victim.lastStarted {
			victim, most = held, fewest
		}
	}
	return victim
}

// fewestBodiesOfAReader returns how many bodies the most modest reader of a body holds. That is at least 1.
func (all *downloads) fewestBodiesOfAReader(held *heldBody) int {
	fewest := math.MaxInt
	for client := range held.byClient {
		fewest = min(fewest, all.bodiesOf[client])
		if fewest == 1 { // a crowd is not visited
			break
		}
	}
	return fewest
}

// ReuseTime returns how long a handler should keep serving an outdated body of the given size, rather than make a new
// one. It is 0 while half of the memory for downloads is free. Otherwise it is so long that new bodies take
// downloadTime to fill that memory.
func (l *Clients) ReuseTime(bodyBytes int) time.Duration {
	l.downloads.mu.Lock()
	defer l.downloads.mu.Unlock()
	if l.downloads.bytes <= l.cfg.DownloadBytesMax/2 {
		return 0
	}
	share := float64(bodyBytes) / float64(l.cfg.DownloadBytesMax)
	return time.Duration(share * float64(downloadTime))
}

// CountDownloads returns a writer for the response to r that counts each large write as a download.
func (l *Clients) CountDownloads(w http.ResponseWriter, r *http.Request) http.ResponseWriter {
	return &downloadWriter{ResponseWriter: w, client: l.Of(r), isHTTP2: r.ProtoMajor > 1}
}

type downloadWriter struct {
	http.ResponseWriter
	client  *Conn
	isHTTP2 bool
}

// Write implements io.Writer.
func (w *downloadWriter) Write(p []byte) (int, error) {
	defer w.client.StartDownload(p, w.abort).End()
	return w.ResponseWriter.Write(p)
}

// abort makes a blocked Write fail.
func (w *downloadWriter) abort() {
	if w.isHTTP2 && !w.client.Proxied() {
		// A deadline would only queue a reset behind the data that the client does not read.
		_ = w.client.Close()
		return
	}
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Unix(1, 0)) // the client may have left
}

// Unwrap is for http.ResponseController.
func (w *downloadWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
