package load

import (
	"context"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// pipeListener connects a server to its clients in memory, so that a test can run in virtual time.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	conn, open := <-l
	if !open {
		return nil, net.ErrClosed
	}
	return conn, nil
}

func (l pipeListener) Close() error {
	close(l)
	return nil
}

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// servePage answers a visitor as a node does. Each request needs a new connection.
func servePage(w http.ResponseWriter, r *http.Request) {
	if !websocket.IsWebSocketUpgrade(r) {
		w.Header().Set("Connection", "close")
		return
	}
	conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return
	}
	defer conn.Close()
	hello := &wire.Hello{Protocol: wire.Protocol, Settings: board.DefaultSettings()}
	for _, m := range []wire.ServerMessage{hello, &wire.Base{}} {
		_ = conn.WriteMessage(websocket.BinaryMessage, wire.AppendServer(nil, m))
		_, _, _ = conn.ReadMessage() // the subscription, and then the end
	}
}

// A visitor without a board must be the node's fault, and each fault of the node must count.
func TestOnlyAVisitorWhoWasLateAsksAgain(t *testing.T) {
	const late = nodeHeaderTimeout + time.Second
	hangUp := func(http.ResponseWriter, *http.Request) {
		time.Sleep(late)
		panic(http.ErrAbortHandler)
	}
	refuse := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }
	for _, c := range []struct {
		name        string
		node        http.HandlerFunc
		lateOn      int           // the visitor waits for a processor after it has opened this connection, from 1
		acceptAfter time.Duration // how long the node takes to accept a connection
		wantBoard   bool
		wantResends int
	}{
		{name: "nobody is late", node: servePage, wantBoard: true},
		{name: "late for the style", node: servePage, lateOn: 2, wantBoard: true, wantResends: 1},
		{name: "late for the session", node: servePage, lateOn: 3, wantBoard: true, wantResends: 1},
		{name: "the node hangs up on a prompt request", node: hangUp},
		{name: "the node refuses a late request", node: refuse, lateOn: 1, acceptAfter: late},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				listener := make(pipeListener)
				node := &http.Server{Handler: c.node, ReadHeaderTimeout: nodeHeaderTimeout}
				go func() { _ = node.Serve(listener) }()
				defer node.Close()
				var v visitor
				opened := 0
				v.dialer.open = func(context.Context, string, string) (net.Conn, error) {
					near, far := net.Pipe()
					time.AfterFunc(c.acceptAfter, func() { listener <- far })
					opened++
					if opened == c.lateOn {
						time.Sleep(late)
					}
					return near, nil
				}
				err := v.visit(t.Context(), "http://127.0.0.1", []string{"/", "/assets/app.css"})
				if v.session != nil {
					_ = v.session.Close()
				}
				if (err == nil) != c.wantBoard || v.dialer.resends != c.wantResends {
					t.Errorf("the visit ended with %v after %d resends", err, v.dialer.resends)
				}
			})
		})
	}
}
