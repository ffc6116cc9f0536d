// Package testproxy is a TCP proxy for tests. It can hold or delay traffic in either direction, and cut connections.
package testproxy

import (
	"bytes"
	"net"
	"sync"
	"testing"
	"time"
)

// Direction is one of the two ways through a proxy.
type Direction int

// The directions.
const (
	ToServer Direction = iota
	ToClient
)

const (
	chunkBytes  = 64 << 10
	queueChunks = 256 // chunks queued per connection and direction; then the sender blocks
)

// Proxy passes TCP connections on to one server.
type Proxy struct {
	listener net.Listener
	target   string

	mu     sync.Mutex // guards what follows
	conns  []net.Conn
	gates  [2]chan struct{} // by direction; not nil: held until it is closed
	held   [2][]byte        // by direction: what has arrived since Hold
	delays [2]time.Duration // by direction
}

// New starts a proxy on a free port of 127.0.0.1, until the test ends.
func New(t testing.TB, target string) *Proxy {
	t.Helper()
	return NewAt(t, "127.0.0.1", target)
}

// NewAt is like New, but listens on another IPv4 address of this machine.
func NewAt(t testing.TB, host, target string) *Proxy {
	t.Helper()
	l, err := net.Listen("tcp4", net.JoinHostPort(host, "0"))
	if err != nil {
		t.Fatal(err)
	}
	p := &Proxy{listener: l, target: target}
	var accepting sync.WaitGroup
	accepting.Go(p.accept)
	t.Cleanup(func() {
		l.Close()
		accepting.Wait()
		p.Release(ToServer)
		p.Release(ToClient)
		p.Cut()
	})
	return p
}

// Addr is where the proxy listens, as "host:port".
func (p *Proxy) Addr() string { return p.listener.Addr().String() }

// Hold stops forwarding in one direction until Release.
func (p *Proxy) Hold(d Direction) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.gates[d] == nil {
		p.gates[d] = make(chan struct{})
	}
}

// Release forwards what was held, in order.
func (p *Proxy) Release(d Direction) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.gates[d] != nil {
		close(p.gates[d])
		p.gates[d], p.held[d] = nil, nil
	}
}

// Holds reports whether the traffic that is held in one direction contains these bytes.
func (p *Proxy) Holds(d Direction, part []byte) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return bytes.Contains(p.held[d], part)
}

// Delay adds latency in one direction. 0 removes it.
func (p *Proxy) Delay(d Direction, by time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.delays[d] = by
}

// Cut breaks all connections; what is held or delayed on them is lost. New ones are accepted.
func (p *Proxy) Cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.conns {
		c.Close()
	}
	p.conns = nil
}

func (p *Proxy) accept() {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp4", p.target)
		if err != nil {
			client.Close()
			continue
		}
		p.mu.Lock()
		p.conns = append(p.conns, client, server)
		p.mu.Unlock()
		go p.pump(server, client, ToServer)
		go p.pump(client, server, ToClient)
	}
}

// chunk is the data of one read, with its delivery time.
type chunk struct {
	bytes []byte
	due   time.Time
}

// pump copies one direction through a queue, so that a delay adds latency without limiting throughput.
func (p *Proxy) pump(to, from net.Conn, d Direction) {
	queue := make(chan chunk, queueChunks)
	go func() {
		defer to.Close()
		for c := range queue {
			<-time.After(time.Until(c.due))
			p.wait(d)
			if _, err := to.Write(c.bytes); err != nil {
				from.Close() // ends the reads; the queued chunks fail too
			}
		}
	}()
	defer close(queue)
	defer from.Close()
	for {
		b := make([]byte, chunkBytes)
		n, err := from.Read(b)
		if n > 0 {
			p.mu.Lock()
			due := time.Now().Add(p.delays[d])
			if p.gates[d] != nil {
				p.held[d] = append(p.held[d], b[:n]...)
			}
			p.mu.Unlock()
			queue <- chunk{b[:n], due}
		}
		if err != nil {
			return
		}
	}
}

func (p *Proxy) wait(d Direction) {
	p.mu.Lock()
	gate := p.gates[d]
	p.mu.Unlock()
	if gate != nil {
		<-gate
	}
}
