package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// A call is a request with one reply. Unlike a message, it needs no membership, so a node can call another one before it joins. Calls use
// the listener and the certificates of messages. They have their own connection, so a large reply delays no message.
const callPrefix = "/placed.Calls/"

// Handler answers a call. It may block until ctx ends. The caller gets only the text of an error.
type Handler func(ctx context.Context, request []byte) (reply []byte, err error)

// Errors of Client.Call.
var (
	// ErrNoConnection says that the request was not sent.
	ErrNoConnection = errors.New("no connection")
	// ErrHandshake comes with ErrNoConnection if something listens at the address, but is not a node or has other certificates.
	ErrHandshake = errors.New("the handshake failed")
	// ErrNoHandler says that the node does not offer the call.
	ErrNoHandler = errors.New("the node does not offer this call")
)

// Handle adds a handler to those of Config.Calls.
func (c *Cluster) Handle(name string, handler Handler) {
	c.callsMu.Lock()
	defer c.callsMu.Unlock()
	c.handlers[name] = handler
}

// Call is Client.Call for a member. It keeps one connection, so calling another member fails the calls that still run.
func (c *Cluster) Call(ctx context.Context, member, name string, request []byte) ([]byte, error) {
	client, err := c.clientOf(member)
	if err != nil {
		return nil, err
	}
	return client.Call(ctx, name, request)
}

// CallOnce is like Call, but opens a connection for this call alone. So it disturbs no other call.
func (c *Cluster) CallOnce(ctx context.Context, member, name string, request []byte) ([]byte, error) {
	client, err := NewClient(member, c.config.TLS)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	return client.Call(ctx, name, request)
}

func (c *Cluster) clientOf(member string) (*Client, error) {
	c.callsMu.Lock()
	defer c.callsMu.Unlock()
	if c.ctx.Err() != nil {
		return nil, ErrNoConnection
	}
	if c.client == nil || c.client.address != member {
		client, err := NewClient(member, c.config.TLS)
		if err != nil {
			return nil, err
		}
		if c.client != nil {
			c.client.Close()
		}
		c.client = client
	}
	return c.client, nil
}

// closeClient closes the connection of Call.
func (c *Cluster) closeClient() {
	c.callsMu.Lock()
	defer c.callsMu.Unlock()
	if c.client != nil {
		c.client.Close()
	}
}

// handleCall serves every gRPC method that is not protoactor's.
func (c *Cluster) handleCall(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	c.callsMu.Lock()
	handler := c.handlers[strings.TrimPrefix(method, callPrefix)]
	c.callsMu.Unlock()
	if handler == nil {
		return status.Error(codes.Unimplemented, "not served here")
	}
	var request wrapperspb.BytesValue
	if err := stream.RecvMsg(&request); err != nil {
		return err
	}
	reply, err := handler(stream.Context(), request.Value)
	if err != nil {
		return err
	}
	return stream.SendMsg(wrapperspb.Bytes(reply))
}

// Client calls the handlers (Config.Calls) of one node. It connects at the first call, and reconnects by itself.
type Client struct {
	address   string
	conn      *grpc.ClientConn
	localHost atomic.Pointer[string] // nil until a TCP connection has been opened
	rejected  atomic.Bool            // the peer accepted the last TCP connection but closed it quickly, so it probably refused the handshake
}

// NewClient returns a client for the node whose Config.RemoteListen is address. tls may be nil.
func NewClient(address string, tls *TLS) (*Client, error) {
	c := &Client{address: address}
	options := append(dialOptions(tls), grpc.WithContextDialer(c.dial), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(messageBytesMax)))
	var err error
	if c.conn, err = grpc.NewClient("passthrough:///"+address, options...); err != nil {
		return nil, fmt.Errorf("cluster: connect to %s: %w", address, err)
	}
	return c, nil
}

// dial opens a TCP connection and watches how it ends. gRPC reports an absent node, a slow node and a failed handshake all with one code.
func (c *Client) dial(ctx context.Context, address string) (net.Conn, error) {
	start := time.Now()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		c.rejected.Store(false)
		return nil, err
	}
	c.localHost.Store(new(conn.LocalAddr().(*net.TCPAddr).IP.String()))
	return &watchedConn{conn, func() { c.rejected.Store(time.Since(start) < joinTimeout/2) }}, nil
}

type watchedConn struct {
	net.Conn
	onClose func()
}

func (w *watchedConn) Close() error {
	w.onClose()
	return w.Conn.Close()
}

// LocalHost returns the IP address from which this machine reaches the node, or "" before the first connection.
func (c *Client) LocalHost() string {
	if host := c.localHost.Load(); host != nil {
		return *host
	}
	return ""
}

// Call sends a request to the named handler and waits for the reply. It fails at once while the node is known to be unreachable.
func (c *Client) Call(ctx context.Context, name string, request []byte) ([]byte, error) {
	stream, err := c.conn.NewStream(ctx, &grpc.StreamDesc{}, callPrefix+name)
	if err != nil {
		if strings.Contains(err.Error(), ErrOtherSecret.Error()) { // gRPC flattens errors to text
			return nil, fmt.Errorf("%w: %w", ErrNoConnection, ErrOtherSecret)
		}
		if c.rejected.Load() {
			return nil, fmt.Errorf("%w: %w: %s", ErrNoConnection, ErrHandshake, status.Convert(err).Message())
		}
		return nil, fmt.Errorf("%w: %s", ErrNoConnection, status.Convert(err).Message())
	}
	var reply wrapperspb.BytesValue
	if err = stream.SendMsg(wrapperspb.Bytes(request)); err == nil {
		err = stream.RecvMsg(&reply)
	}
	switch {
	case status.Code(err) == codes.Unimplemented:
		return nil, ErrNoHandler
	case err != nil:
		return nil, errors.New(status.Convert(err).Message())
	}
	return reply.Value, nil
}

// Close closes the connection. Running calls fail.
func (c *Client) Close() error { return c.conn.Close() }
