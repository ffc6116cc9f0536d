package testproxy

import (
	"bufio"
	"io"
	"net"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testwait"
)

const waitTimeout = 10 * time.Second

// echo starts an echo server.
func echo(t *testing.T) string {
	t.Helper()
	l := testport.Listen(t)
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				_, _ = io.Copy(conn, conn)
			}()
		}
	}()
	return l.Addr().String()
}

// lineConn is one connection through the proxy. Received lines arrive in received, which is closed with the connection.
type lineConn struct {
	t        *testing.T
	conn     net.Conn
	received chan string
}

func dial(t *testing.T, p *Proxy) *lineConn {
	t.Helper()
	conn := testport.Dial(t, p.Addr())
	s := &lineConn{t, conn, make(chan string, 16)}
	go func() {
		defer close(s.received)
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			s.received <- lines.Text()
		}
	}()
	return s
}

func (s *lineConn) send(line string) {
	s.t.Helper()
	if _, err := s.conn.Write([]byte(line + "\n")); err != nil {
		s.t.Fatal(err)
	}
}

func (s *lineConn) expect(want string) {
	s.t.Helper()
	select {
	case line := <-s.received:
		if line != want {
			s.t.Fatalf("got %q, want %q", line, want)
		}
	case <-time.After(waitTimeout):
		s.t.Fatalf("nothing in %v, want %q", waitTimeout, want)
	}
}

// TestProxy: held data arrives later and in order, delayed data no sooner than the delay, and nothing after a cut.
func TestProxy(t *testing.T) {
	p := New(t, echo(t))
	a := dial(t, p)
	a.send("one")
	a.expect("one")
	for _, d := range []Direction{ToServer, ToClient} {
		p.Hold(d)
		a.send("two")
		a.send("three")
		testwait.Within(waitTimeout)(t, "the proxy to hold both lines", func() bool { return p.Holds(d, []byte("two\nthree\n")) })
		select {
		case line := <-a.received:
			t.Fatalf("got %q while traffic was held", line)
		default:
		}
		p.Release(d)
		a.expect("two")
		a.expect("three")

		const delay = 50 * time.Millisecond
		p.Delay(d, delay)
		began := time.Now()
		a.send("four")
		a.expect("four")
		if took := time.Since(began); took < delay {
			t.Errorf("direction %d: round trip took %v, with a delay of %v", d, took, delay)
		}
		p.Delay(d, 0)
	}
	p.Hold(ToServer)
	a.send("five")
	p.Cut()
	p.Release(ToServer)
	select {
	case line, more := <-a.received:
		if more {
			t.Errorf("%q came over a broken connection", line)
		}
	case <-time.After(waitTimeout):
		t.Error("the connection is not broken")
	}
	b := dial(t, p)
	b.send("six")
	b.expect("six")
}
