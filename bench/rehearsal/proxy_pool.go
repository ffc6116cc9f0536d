package rehearsal

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

// proxyPool sends the placements over HTTP, on connections that all players share as behind a proxy.
// It does the work of http.Transport on the caller's goroutine, which leaves more processor time for the node.
type proxyPool struct {
	address string        // host:port of the node
	inUse   chan struct{} // a semaphore of connectionsMax

	mu   sync.Mutex
	idle []*pooledConn // guarded by mu; the most recently used is last
}

type pooledConn struct {
	net.Conn
	reader *bufio.Reader
	usedAt time.Time
}

func newProxyPool(address string) *proxyPool {
	return &proxyPool{address: address, inUse: make(chan struct{}, connectionsMax)}
}

// exchange sends an encoded request once, and returns the body of the response. ctx must have a deadline.
func (p *proxyPool) exchange(ctx context.Context, request []byte) (body []byte, _ error) {
	select {
	case p.inUse <- struct{}{}:
		defer func() { <-p.inUse }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	conn, err := p.take(ctx)
	if err != nil {
		return nil, err
	}
	body, reusable, err := conn.exchange(ctx, request)
	if reusable {
		p.put(conn)
	} else {
		_ = conn.Close()
	}
	if err != nil {
		p.closeIdle() // the node was probably killed, so these are dead too
	}
	return body, err
}

func (c *pooledConn) exchange(ctx context.Context, request []byte) (body []byte, reusable bool, _ error) {
	deadline, _ := ctx.Deadline()
	if err := c.SetDeadline(deadline); err != nil {
		return nil, false, err
	}
	if _, err := c.Write(request); err != nil {
		return nil, false, err
	}
	response, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return nil, false, err
	}
	body, err = io.ReadAll(response.Body)
	return body, err == nil && !response.Close, err
}

// take returns an idle connection, or opens one.
func (p *proxyPool) take(ctx context.Context) (*pooledConn, error) {
	for conn := p.pop(); conn != nil; conn = p.pop() {
		if time.Since(conn.usedAt) < patience {
			return conn, nil
		}
		_ = conn.Close() // the node may have closed it
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	return &pooledConn{Conn: conn, reader: bufio.NewReader(conn)}, nil
}

// pop removes the most recently used connection from the idle ones. It returns nil if there is none.
func (p *proxyPool) pop() *pooledConn {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.idle) - 1
	if last < 0 {
		return nil
	}
	conn := p.idle[last]
	p.idle = p.idle[:last]
	return conn
}

func (p *proxyPool) put(conn *pooledConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	conn.usedAt = time.Now()
	p.idle = append(p.idle, conn)
}

func (p *proxyPool) closeIdle() {
	for conn := p.pop(); conn != nil; conn = p.pop() {
		_ = conn.Close()
	}
}
