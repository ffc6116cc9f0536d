package democluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"os/exec"

	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
)

// A child calls the demo by net/rpc, over its standard input and output. That link needs no port and no password,
// and each side notices at once when the other dies.

// Setup is what a child needs to know to start its node.
type Setup struct {
	Dir       string                // its data directory
	Join      []string              // the gossip addresses of the other nodes
	Cassandra *cassandraflags.Flags // nil if the node uses Link.Store
}

// Addresses says where a node listens. Each field is host:port.
type Addresses struct {
	Players, Operators string
	Gossip, Remote     string
}

// pipes joins two pipes into one connection.
type pipes struct {
	io.Reader
	io.WriteCloser
}

// pipesTo returns the demo's end of the link to a command that has not started yet.
func pipesTo(cmd *exec.Cmd) (pipes, error) {
	fromChild, err := cmd.StdoutPipe()
	if err != nil {
		return pipes{}, err
	}
	toChild, err := cmd.StdinPipe()
	return pipes{fromChild, toChild}, err
}

// serveLink answers a child's calls until the link closes.
func serveLink(link io.ReadWriteCloser, node *nodeService, store *storeService) {
	server := rpc.NewServer()
	if err := errors.Join(server.RegisterName("Node", node), server.RegisterName("Store", store)); err != nil {
		panic(err) // the methods of a service do not have the form that net/rpc needs
	}
	server.ServeConn(link)
}

// nodeService answers the calls that one child makes during its start.
type nodeService struct {
	setup     Setup
	listening chan Addresses // has room for one value
}

// Setup returns the child's setup.
func (s *nodeService) Setup(_ struct{}, reply *Setup) error {
	*reply = s.setup
	return nil
}

// Listening passes on the child's addresses.
func (s *nodeService) Listening(addresses Addresses, _ *struct{}) error {
	select {
	case s.listening <- addresses:
	default: // the node has restarted within its process, at the same addresses
	}
	return nil
}

// Link is a child's connection to the demo.
type Link struct {
	Setup  Setup
	client *rpc.Client
}

// ConnectToDemo connects a child to the demo that has started it. From then on, nothing else may use standard input
// and output. The process exits when the demo is gone.
func ConnectToDemo(ctx context.Context) (*Link, error) {
	return connect(ctx, pipes{exitAtEnd{os.Stdin}, os.Stdout})
}

func connect(ctx context.Context, connection io.ReadWriteCloser) (link *Link, err error) {
	link = &Link{client: rpc.NewClient(connection)}
	link.Setup, err = call[Setup](ctx, link, "Node.Setup", struct{}{})
	return link, err
}

// ReportListening tells the demo where the node listens.
func (l *Link) ReportListening(ctx context.Context, addresses Addresses) error {
	_, err := call[struct{}](ctx, l, "Node.Listening", addresses)
	return err
}

// call calls a method of the demo, and waits for the reply or the end of ctx.
func call[Reply any](ctx context.Context, link *Link, method string, argument any) (none Reply, _ error) {
	reply := new(Reply)
	select {
	case <-ctx.Done():
		return none, ctx.Err()
	case done := <-link.client.Go(method, argument, reply, make(chan *rpc.Call, 1)).Done:
		if done.Error != nil {
			return none, fmt.Errorf("call the demo: %w", done.Error)
		}
		return *reply, nil
	}
}

// exitAtEnd is a reader that ends the process when its input ends.
type exitAtEnd struct{ input io.Reader }

// Read implements io.Reader.
func (r exitAtEnd) Read(p []byte) (int, error) {
	n, err := r.input.Read(p)
	if err != nil {
		os.Exit(1)
	}
	return n, nil
}
