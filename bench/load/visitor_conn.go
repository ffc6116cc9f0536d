package load

import (
	"context"
	"net"
	"sync"
	"time"
)

// nodeHeaderTimeout is how long a node waits for the request on a new connection (headerTimeout in package transport).
const nodeHeaderTimeout = 5 * time.Second

// visitorDialer opens a visitor's connections, and notices when the visitor is too slow to use one.
//
// A browser sends its request as soon as it has connected. But thousands of visitors share one process, so one may
// wait for a processor until the node has closed its connection. That is no fault of the node. Chromium, too, resends
// a request if its connection lay unused and then closed without an answer.
type visitorDialer struct {
	open DialFunc

	mu      sync.Mutex // guards the fields below, and those of each visitorConn
	newest  *visitorConn
	resends int
}

// visitorConn is a connection of a visitorDialer.
type visitorConn struct {
	net.Conn
	dialer   *visitorDialer
	dialedAt time.Time
	prompt   bool // a request left within nodeHeaderTimeout
	answered bool
}

func (d *visitorDialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	dialedAt := time.Now()
	conn, err := d.open(ctx, network, address)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.newest = &visitorConn{Conn: conn, dialer: d, dialedAt: dialedAt}
	return d.newest, nil
}

// do runs a request. It runs it again if it failed on a connection that the visitor was too slow to use.
func (d *visitorDialer) do(ctx context.Context, request func() error) error {
	for {
		err := request()
		if err == nil || ctx.Err() != nil || !d.countResend() {
			return err
		}
	}
}

// countResend reports whether the newest connection lay unused for too long. It does so once for each connection.
func (d *visitorDialer) countResend() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := d.newest
	d.newest = nil
	if c == nil || c.prompt || c.answered || time.Since(c.dialedAt) < nodeHeaderTimeout {
		return false
	}
	d.resends++
	return true
}

func (c *visitorConn) Write(p []byte) (int, error) {
	c.dialer.mu.Lock()
	c.prompt = c.prompt || time.Since(c.dialedAt) < nodeHeaderTimeout
	c.dialer.mu.Unlock()
	return c.Conn.Write(p)
}

func (c *visitorConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.dialer.mu.Lock()
	defer c.dialer.mu.Unlock()
	c.answered = c.answered || n > 0
	return n, err
}
