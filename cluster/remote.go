package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	grpcpeer "google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// receiverName is the only actor that other nodes may address, and packetType the only type that they may send. protoactor does not
// authenticate senders, and a message of an unknown type would end the process.
const (
	receiverName = "gate" // part of the protocol between nodes: do not rename
	packetType   = "google.protobuf.BytesValue"
)

// windowBytes is gRPC's flow-control window. It is fixed, because gRPC tunes a dynamic one with a ping for nearly every packet. That would triple
// the writes between nodes.
const windowBytes = 1 << 20

// portAttempts is how many times a node asks the system for a free port. Another socket can take that port before protoactor opens it.
const portAttempts = 5

// startRemote opens the listener for messages and sets the node's address.
func (c *Cluster) startRemote() error {
	err := c.tryStartRemote()
	for i := 1; err != nil && i < portAttempts && strings.HasSuffix(c.config.RemoteListen, ":0"); i++ {
		err = c.tryStartRemote()
	}
	return err
}

// tryStartRemote makes one attempt of startRemote.
func (c *Cluster) tryStartRemote() (err error) {
	defer func() {
		if r := recover(); r != nil { // protoactor panics if it cannot listen
			err = fmt.Errorf("cluster: listen for messages on %s: %v", c.config.RemoteListen, r)
		}
	}()
	host, portText, err := net.SplitHostPort(c.config.RemoteListen)
	if err != nil {
		return err
	}
	port, err := strconv.Atoi(portText)
	if err != nil {
		return err
	}
	if port == 0 { // the address has to be known before protoactor starts
		if port, err = freePort(host); err != nil {
			return err
		}
	}
	address := net.JoinHostPort(cmp.Or(c.config.Advertise, host), strconv.Itoa(cmp.Or(int(c.config.AdvertiseRemotePort), port)))
	if len(address) > addressBytesMax {
		return fmt.Errorf("cluster: address %s is longer than %d bytes", address, addressBytesMax)
	}
	c.address, c.links = address, newLinks(address)
	// This actor system has a single receiver, so that other nodes can reach nothing else.
	log := slog.New(warningsOnly{c.config.Logger.Handler()})
	c.system = actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return log }))
	if _, err := c.system.Root.SpawnNamed(actor.PropsFromFunc(c.receive), receiverName); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	c.system.EventStream.Subscribe(func(event any) {
		if ended, ok := event.(*remote.EndpointTerminatedEvent); ok {
			c.disconnected(ended.Address)
		}
	})
	dial := append(dialOptions(c.config.TLS), grpc.WithStreamInterceptor(openMessageStream))
	config := remote.Configure(bracketIPv6(host), port,
		remote.WithAdvertisedHost(address), remote.WithEndpointWriterQueueSize(writerQueue), remote.WithEndpointWriterBatchSize(writerBatch),
		remote.WithEndpointManagerQueueSize(writerQueue), remote.WithServerOptions(c.serverOptions()...), remote.WithDialOptions(dial...))
	config.MaxRetryCount = 1 // every further retry leaks a connection
	c.remote = remote.NewRemote(c.system, config)
	c.remote.Start()
	return nil
}

// bracketIPv6 puts an IPv6 address in brackets, as protoactor requires.
func bracketIPv6(host string) string {
	if ip := net.ParseIP(host); ip != nil && ip.To4() == nil {
		return "[" + host + "]"
	}
	return host
}

// freePort returns a port that is free now. Tests replace it.
var freePort = func(host string) (int, error) {
	l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return 0, fmt.Errorf("cluster: %w", err)
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port, nil
}

func (c *Cluster) serverOptions() []grpc.ServerOption {
	options := []grpc.ServerOption{
		grpc.MaxRecvMsgSize(messageBytesMax), grpc.StaticStreamWindowSize(windowBytes), grpc.StaticConnWindowSize(windowBytes),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveEvery, Timeout: keepaliveTimeout}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: keepaliveEvery / 2, PermitWithoutStream: true}),
		grpc.ConnectionTimeout(linkTimeout), // a node that stops waits for unfinished handshakes, by default for 2 minutes
		grpc.StreamInterceptor(c.checkStream), grpc.UnaryInterceptor(c.refuseUnaryCall), grpc.UnknownServiceHandler(c.handleCall),
	}
	if c.config.TLS != nil {
		options = append(options, grpc.Creds(&countedCredentials{c.config.TLS.server(), c}))
	}
	return options
}

func dialOptions(tls *TLS) []grpc.DialOption {
	creds := insecure.NewCredentials()
	if tls != nil {
		creds = tls.client()
	}
	return []grpc.DialOption{
		grpc.WithTransportCredentials(creds), grpc.WithNoProxy(), grpc.WithStaticStreamWindowSize(windowBytes), grpc.WithStaticConnWindowSize(windowBytes),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveEvery, Timeout: keepaliveTimeout}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: redialMin, Multiplier: 2, MaxDelay: redialMax}, MinConnectTimeout: joinTimeout,
		}),
	}
}

// messageStream ends with io.EOF when this node closes its connection. protoactor treats any other error as a lost connection, and closes
// the current connection to that address. So a late error of an old connection would close its replacement, and that would repeat for ever.
type messageStream struct {
	grpc.ClientStream
	conn *grpc.ClientConn
	// sendFailed means that the connection is really lost. protoactor closes it then, but reconnects only after an error of RecvMsg.
	sendFailed atomic.Bool
}

func openMessageStream(
	ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer, options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	stream, err := open(ctx, desc, conn, method, options...)
	if err != nil {
		return nil, err
	}
	return &messageStream{ClientStream: stream, conn: conn}, nil
}

// SendMsg implements grpc.ClientStream.
func (s *messageStream) SendMsg(m any) error {
	err := s.ClientStream.SendMsg(m)
	if err != nil {
		s.sendFailed.Store(true)
	}
	return err
}

// RecvMsg implements grpc.ClientStream.
func (s *messageStream) RecvMsg(m any) error {
	err := s.ClientStream.RecvMsg(m)
	if err != nil && s.conn.GetState() == connectivity.Shutdown && !s.sendFailed.Load() {
		return io.EOF
	}
	return err
}

// checkStream accepts only messages that nodes of this version send. A panic of protoactor ends the stream, not the process.
func (c *Cluster) checkStream(srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, next grpc.StreamHandler) (err error) {
	defer func() {
		if r := recover(); r != nil {
			c.reportOutsider("message", fmt.Errorf("%s: %v", sender(stream.Context()), r))
			err = status.Error(codes.Internal, "the message could not be handled")
		}
	}()
	return next(srv, &checkedStream{ServerStream: stream, cluster: c})
}

// refuseUnaryCall refuses all unary calls. protoactor does not implement them yet.
func (c *Cluster) refuseUnaryCall(ctx context.Context, _ any, call *grpc.UnaryServerInfo, _ grpc.UnaryHandler) (any, error) {
	c.reportOutsider("message", fmt.Errorf("%s: a call of %s", sender(ctx), call.FullMethod))
	return nil, status.Error(codes.Unimplemented, "not served here")
}

// sender returns the address of the other end of a connection.
func sender(ctx context.Context) string {
	if p, ok := grpcpeer.FromContext(ctx); ok {
		return p.Addr.String()
	}
	return "an unknown address"
}

type checkedStream struct {
	grpc.ServerStream
	cluster *Cluster
}

// RecvMsg implements grpc.ServerStream.
func (s *checkedStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	message, ok := m.(*remote.RemoteMessage)
	if !ok {
		return nil
	}
	if err := s.cluster.checkBatch(message.GetMessageBatch()); err != nil {
		s.cluster.reportOutsider("message", fmt.Errorf("%s: %w", sender(s.Context()), err))
		return status.Error(codes.InvalidArgument, err.Error())
	}
	return nil
}

// checkBatch returns an error for anything that nodes of this version never send.
func (c *Cluster) checkBatch(batch *remote.MessageBatch) error {
	if batch == nil {
		return nil
	}
	for _, name := range batch.TypeNames {
		if name != packetType {
			return fmt.Errorf("a message of type %q", name)
		}
	}
	for _, target := range batch.Targets {
		if target == nil || target.Id != receiverName || target.Address != c.address || target.RequestId != 0 {
			return fmt.Errorf("a message for %v", target)
		}
	}
	for _, e := range batch.Envelopes {
		if e == nil || e.TypeId < 0 || int(e.TypeId) >= len(batch.TypeNames) || e.Target < 0 || int(e.Target) >= len(batch.Targets) ||
			e.Sender != 0 || e.SerializerId != 0 || e.MessageHeader != nil || e.TargetRequestId != 0 {
			return errors.New("an invalid envelope")
		}
	}
	return nil
}

// receive is the actor that receives packets.
func (c *Cluster) receive(ctx actor.Context) {
	value, ok := ctx.Message().(*wrapperspb.BytesValue)
	if !ok {
		return
	}
	p, reason, err := c.identity().decodeAndCheck(value.Value, c.View())
	if err != nil {
		c.drop(reason, err)
		return
	}
	if err := c.handlePacket(&p); err != nil {
		c.drop(dropMalformed, fmt.Errorf("cannot decode a packet from %q: %w", p.from, err))
	}
}

// identity returns this node's identity for packets.
func (c *Cluster) identity() *Identity {
	return &Identity{Board: c.config.Board, Protocol: c.config.Protocol, Address: c.address, Incarnation: c.config.Incarnation}
}

// handlePacket handles a packet for this process.
func (c *Cluster) handlePacket(p *packet) error {
	switch p.kind {
	case packetHeartbeat:
		faults, err := decodeFaults(p.body)
		if err != nil {
			return err
		}
		c.linksMu.Lock()
		defer c.linksMu.Unlock()
		c.links.heartbeatReceived(time.Now(), p.from, faults)
		return nil
	case packetToRelay:
		return c.relay(p.body)
	default:
		return p.eachMessage(func(message []byte) {
			c.metrics.received.Inc()
			c.config.Receive(p.from, message)
		})
	}
}
