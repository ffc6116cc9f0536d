package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/prometheus/client_golang/prometheus"
)

// Config holds the settings of a node's membership.
type Config struct {
	GossipListen string // host:port, UDP and TCP; port 0 takes a free one
	RemoteListen string // host:port of messages between nodes
	// Advertise is the host under which others reach both listeners; "" for the host that they listen on.
	Advertise string
	// AdvertiseGossipPort and AdvertiseRemotePort are the ports that are forwarded to the listeners; 0 for the ports that they listen on.
	AdvertiseGossipPort, AdvertiseRemotePort uint16
	// Join lists the gossip addresses (host:port) of other nodes. A DNS name stands for all its addresses and is looked up before every try.
	Join []string
	// Resolver looks up the names of Join; nil: net.DefaultResolver.
	Resolver Resolver

	Board       string // name of the board, at most boardBytesMax bytes; nodes with another one are refused
	Protocol    uint16 // version of the payloads; members with another one are refused
	Incarnation uint64 // a random ID of this process
	Version     string // of the program; other nodes see it in their views
	Format      int    // the newest format of boards that the program knows; unlike Protocol, it may differ between members
	FormatMin   int    // nodes with a lower Format are refused, and Start fails if it meets one

	// SoleOwner says that only this node can own keys. It accepts no members but its edges.
	SoleOwner bool
	// EdgeOf is the address of the sole owner, if this node is an edge. An edge never owns a key. It does not rejoin by itself: call Cluster.Join.
	EdgeOf string

	// Keys encrypt gossip. Each has 16, 24 or 32 bytes. The first one encrypts, all of them decrypt. Without keys, gossip is not encrypted.
	Keys [][]byte
	// KeysFixed says that no SetKeys will follow. The node is then LockedOut if the only nodes that answer have other keys.
	KeysFixed bool
	// TLS secures the messages between nodes. nil means no TLS.
	TLS *TLS
	// Insecure permits listeners off the loopback interface without Keys or TLS.
	Insecure bool

	ProbeInterval time.Duration // between probes of a random member; a missing answer makes it suspect
	ProbeTimeout  time.Duration // of one probe
	SuspicionMult int           // a suspect is declared dead after about this many ProbeIntervals
	RejoinEvery   time.Duration // between attempts to join missing nodes
	BatchFrom     int           // messages a second, to all nodes together, from which they wait to share packets
	PacketEvery   time.Duration // minimum time between two packets to the same node, from that rate on
	PeerBytesMax  int           // bytes that wait for one node; further messages are dropped and counted

	Logger  *slog.Logger
	Metrics prometheus.Registerer

	// Receive is called with each payload from another node, one at a time. It must not block or keep the payload.
	Receive func(from string, payload []byte)
	// Calls are the handlers that a Client can call, by name.
	Calls map[string]Handler
	// Changed is called with every new view, one at a time. It may be nil.
	Changed func(*View)
	// Paused is called after the process stood still for so long that other members may have taken over its keys.
	// It may be nil.
	Paused func()
}

// Resolver finds the addresses of a host. *net.Resolver is one.
type Resolver interface {
	LookupHost(ctx context.Context, host string) (addresses []string, err error)
}

// Limits and intervals that need no configuration.
const (
	boardBytesMax     = 64                    // length of a board's name
	addressBytesMax   = 128                   // length of a node's address
	joinMax           = 64                    // addresses to join
	joinTimeout       = 2 * time.Second       // for joining one address
	leaveTimeout      = 2 * time.Second       // for announcing a leave or a new state
	gossipEvery       = 50 * time.Millisecond // between rounds of gossip
	viewEvery         = 2 * time.Second       // how often the view is rebuilt without an event
	knownAddressesMax = 64                    // gossip addresses of members and former ones that are remembered
	retryDeadFor      = 24 * time.Hour        // how long a member that died is tried again
	gossipLogEvery    = time.Second           // between log lines about gossip errors
	joinLogEvery      = 30 * time.Second      // between log lines about failed joins
	messageBytesMax   = 64 << 20              // size of one gRPC message
	writerBatch       = 4                     // packets per gRPC message
	writerQueue       = 64                    // initial capacity of a send queue, in packets; it can grow to PeerBytesMax
	keepaliveEvery    = 5 * time.Second       // between pings on an idle connection
	keepaliveTimeout  = 3 * time.Second       // an unanswered ping closes the connection after this time
	gossipToDeadFor   = 30 * time.Second      // how long dead members still get gossip, so that a node that wakes up learns about it
	reclaimAfter      = time.Millisecond      // after this, a node that restarts at another address can use its old name
	pushPullEvery     = 10 * time.Second      // between full state exchanges with a random member
	redialMin         = 50 * time.Millisecond // between tries to connect to a node, doubling
	redialMax         = time.Second
)

// DefaultConfig returns a Config with the default values (docs/adr/0011-use-memberlist-and-our-own-packets.md).
func DefaultConfig() Config {
	return Config{
		GossipListen: "127.0.0.1:7946", RemoteListen: "127.0.0.1:7947",
		ProbeInterval: 500 * time.Millisecond, ProbeTimeout: 350 * time.Millisecond, SuspicionMult: 8,
		RejoinEvery: 2 * time.Second, BatchFrom: 1000, PacketEvery: 15 * time.Millisecond, PeerBytesMax: 8 << 20,
	}
}

// Validate returns an error for every missing, invalid or unsafe value.
func (c *Config) Validate() error {
	var errs []error
	failIf := func(invalid bool, format string, args ...any) {
		if invalid {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	failIf(c.Logger == nil || c.Metrics == nil || c.Receive == nil, "logger, metrics and receive must be set")
	failIf(c.Board == "" || len(c.Board) > boardBytesMax, "the board's name must have 1..%d bytes", boardBytesMax)
	failIf(c.Protocol == 0 || c.Incarnation == 0, "protocol and incarnation must not be 0")
	failIf(c.SoleOwner && c.EdgeOf != "", "a node cannot be both the sole owner and an edge")
	failIf(len(c.Join) > joinMax, "%d addresses to join, at most %d", len(c.Join), joinMax)
	for _, address := range c.Join {
		if err := CheckAddress(address); err != nil {
			errs = append(errs, fmt.Errorf("join %q: %w", address, err))
		}
	}
	for _, key := range c.Keys {
		failIf(memberlist.ValidateKey(key) != nil, "a gossip key of %d bytes: 16, 24 or 32", len(key))
	}
	failIf(c.ProbeInterval < 10*time.Millisecond || c.ProbeTimeout <= 0 || c.ProbeTimeout > c.ProbeInterval,
		"probe interval %v must be at least 10ms, and the probe timeout %v within it", c.ProbeInterval, c.ProbeTimeout)
	failIf(c.SuspicionMult < 1 || c.SuspicionMult > 20, "suspicion multiplier %d is not within 1..20", c.SuspicionMult)
	failIf(c.RejoinEvery <= 0, "the rejoin interval must be positive")
	failIf(c.BatchFrom < 0 || c.PacketEvery < 0, "BatchFrom and PacketEvery must not be negative")
	const lowest, highest = 1 << 16, messageBytesMax/writerBatch - 1<<16 // a batch of full packets must fit in one gRPC message
	failIf(c.PeerBytesMax < lowest || c.PeerBytesMax > highest, "PeerBytesMax must be within %d..%d", lowest, highest)
	return errors.Join(append(errs, c.checkListeners()...)...)
}

func (c *Config) checkListeners() []error {
	var errs []error
	for _, l := range []struct {
		what, address string
		advertised    uint16
	}{{"gossip", c.GossipListen, c.AdvertiseGossipPort}, {"remote", c.RemoteListen, c.AdvertiseRemotePort}} {
		if err := CheckAddress(l.address); err != nil {
			errs = append(errs, fmt.Errorf("%s listener %q: %w", l.what, l.address, err))
			continue
		}
		host, port, _ := net.SplitHostPort(l.address)
		if l.advertised != 0 && port == "0" {
			errs = append(errs, fmt.Errorf("%s listener %q takes any free port, so port %d cannot be forwarded to it: give it a fixed port", l.what, l.address, l.advertised))
		}
		if IsLoopback(host) {
			continue
		}
		if ip := net.ParseIP(host); c.Advertise == "" && (host == "" || ip != nil && ip.IsUnspecified()) {
			errs = append(errs, fmt.Errorf("%s listener %q is on every interface: set the host at which other nodes reach it (advertise)", l.what, l.address))
		}
		if !c.Insecure && (len(c.Keys) == 0 || c.TLS == nil) {
			errs = append(errs, fmt.Errorf("%s listener %q is not on the loopback interface: it needs a gossip key and TLS for the messages between nodes, "+
				"or explicit permission to run without them (insecure)", l.what, l.address))
		}
	}
	return errs
}

// CheckAddress validates a host:port.
func CheckAddress(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return err
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		return fmt.Errorf("port %q is not within 0..65535", port)
	}
	if strings.Contains(address, " ") {
		return errors.New("separate addresses with commas, and no spaces")
	}
	if len(address) > addressBytesMax {
		return fmt.Errorf("longer than %d bytes", addressBytesMax)
	}
	return nil
}

// IsLoopback reports whether only this machine can reach a host.
func IsLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}
