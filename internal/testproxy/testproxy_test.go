package testproxy

import (
	"bufio"
	"io"
	"net"
	"testing"
	"time"
)

const settleMax = 10 * time.Second

// echo starts an echo server.
func echo(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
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

// speaker is one connection through the proxy. Received lines arrive in heard, which is closed with the connection.
type speaker struct {
	t     *testing.T
	conn  net.Conn
	heard chan string
}

func dial(t *testing.T, p *Proxy) *speaker {
	t.Helper()
	conn, err := net.Dial("tcp4", p.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	s := &speaker{t, conn, make(chan string, 16)}
	go func() {
		defer close(s.heard)
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			s.heard <- lines.Text()
		}
	}()
	return s
}

func (s *speaker) say(line string) {
	s.t.Helper()
	if _, err := s.conn.Write([]byte(line + "\n")); err != nil {
		s.t.Fatal(err)
	}
}

func (s *speaker) hears(want string) {
	s.t.Helper()
	select {
	case line := <-s.heard:
		if line != want {
			s.t.Fatalf("heard %q, want %q", line, want)
		}
	case <-time.After(settleMax):
		s.t.Fatalf("nothing in %v, want %q", settleMax, want)
	}
}

// TestProxy: held data arrives later and in order, delayed data no sooner than the delay, and nothing after a cut.
func TestProxy(t *testing.T) {
	p := New(t, echo(t))
	a := dial(t, p)
	a.say("one")
	a.hears("one")
	for _, d := range []Direction{ToServer, ToClient} {
		p.Hold(d)
		a.say("two")
		a.say("three")
		select {
		case line := <-a.heard:
			t.Fatalf("%q came through", line)
		case <-time.After(50 * time.Millisecond):
		}
		p.Release(d)
		a.hears("two")
		a.hears("three")

		const delay = 50 * time.Millisecond
		p.Delay(d, delay)
		began := time.Now()
		a.say("four")
		a.hears("four")
		if took := time.Since(began); took < delay {
			t.Errorf("direction %d: there and back in %v, with a delay of %v", d, took, delay)
		}
		p.Delay(d, 0)
	}
	p.Hold(ToServer)
	a.say("five")
	p.Cut()
	p.Release(ToServer)
	select {
	case line, more := <-a.heard:
		if more {
			t.Errorf("%q came over a broken connection", line)
		}
	case <-time.After(settleMax):
		t.Error("the connection is not broken")
	}
	b := dial(t, p)
	b.say("six")
	b.hears("six")
}
