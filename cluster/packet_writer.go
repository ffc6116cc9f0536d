package cluster

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// packetWriter collects the messages for each node in packets, because the cost of gRPC depends on the number of packets.
type packetWriter struct {
	cluster *Cluster
	load    messageRate

	mu     sync.Mutex // guards the fields below
	peers  map[string]*peer
	closed bool
}

// peer holds the messages that wait for one process of a node.
type peer struct {
	packetWriter *packetWriter
	member       Member
	pid          *actor.PID
	signal       chan struct{} // capacity 1: messages are waiting
	gone         chan struct{} // closed when the member is gone

	mu    sync.Mutex // guards buf and count
	buf   []byte     // encoded messages
	count int

	// queued counts the bytes that protoactor has not sent yet on the current connection. Its own queue has no limit.
	// Each connection gets a new counter, so packets that were lost with the old one do not count.
	queued atomic.Pointer[atomic.Int64]
}

func (p *peer) queuedBytes() int64 { return p.queued.Load().Load() }

// hasRoom reports whether n more bytes keep the queue within Config.PeerBytesMax.
func (p *peer) hasRoom(n int) bool {
	return p.queuedBytes()+int64(n) <= int64(p.packetWriter.cluster.config.PeerBytesMax)
}

func newPacketWriter(c *Cluster) *packetWriter {
	return &packetWriter{cluster: c, peers: map[string]*peer{}}
}

// send adds a message to the next packet for a node. It never blocks. It drops and counts messages that cannot be sent.
func (w *packetWriter) send(to string, message []byte) bool {
	p := w.peer(to)
	if p == nil {
		w.cluster.metrics.dropped.WithLabelValues(dropUnknown).Inc()
		return false
	}
	if w.cluster.route(to) == "" {
		w.cluster.metrics.dropped.WithLabelValues(dropUnreachable).Inc()
		return false
	}
	p.mu.Lock()
	if !p.hasRoom(len(p.buf) + len(message)) {
		p.mu.Unlock()
		w.cluster.metrics.dropped.WithLabelValues(dropFull).Inc()
		return false
	}
	p.buf = appendBytes(p.buf, message)
	p.count++
	first := p.count == 1
	p.mu.Unlock()
	if first {
		select {
		case p.signal <- struct{}{}:
		default:
		}
	}
	return true
}

// peer returns the peer at an address, or nil if there is no such member.
func (w *packetWriter) peer(address string) *peer {
	w.mu.Lock()
	defer w.mu.Unlock()
	if p := w.peers[address]; p != nil || w.closed {
		return p
	}
	member := w.cluster.View().Member(address)
	if member == nil || address == w.cluster.address {
		return nil
	}
	p := &peer{
		packetWriter: w, member: *member, pid: actor.NewPID(address, receiverName), signal: make(chan struct{}, 1), gone: make(chan struct{}),
	}
	p.queued.Store(new(atomic.Int64))
	w.peers[address] = p
	w.cluster.running.Go(p.run)
	return p
}

// viewChanged removes peers whose process has left or restarted.
func (w *packetWriter) viewChanged(v *View) {
	var left []string
	w.mu.Lock()
	for address, p := range w.peers {
		if m := v.Member(address); m == nil || m.Incarnation != p.member.Incarnation {
			delete(w.peers, address)
			close(p.gone)
			left = append(left, address)
		}
	}
	w.mu.Unlock()
	for _, address := range left { // closes the connection and drops its queue; disconnected is called
		w.cluster.system.EventStream.Publish(&remote.EndpointTerminatedEvent{Address: address})
	}
}

// disconnected handles the end of a connection. Everything that waited in it is lost.
func (w *packetWriter) disconnected(address string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if p := w.peers[address]; p != nil {
		p.queued.Store(new(atomic.Int64))
	}
}

// close stops sending.
func (w *packetWriter) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
	for address, p := range w.peers {
		delete(w.peers, address)
		close(p.gone)
	}
}

// A node whose timers fire more than lagIgnored late lacks processor time. Each further millisecond of lag puts
// spacingPerLag milliseconds between its packets, up to spacingMax.
const (
	lagIgnored    = 5 * time.Millisecond
	spacingPerLag = 8
	spacingMax    = 150 * time.Millisecond
)

// spacing returns the shortest time between two packets to the same node. It is 0 unless the node has many messages or
// little processor time. Waiting then pays, because a packet costs both nodes far more than a message in it.
func (w *packetWriter) spacing() time.Duration {
	var forLoad time.Duration
	if config := &w.cluster.config; w.load.perSecond(time.Now()) >= float64(config.BatchFrom) {
		forLoad = config.PacketEvery
	}
	lag := time.Duration(w.cluster.lag.Load())
	return max(forLoad, min((lag-lagIgnored)*spacingPerLag, spacingMax))
}

// run sends packets until the member has left.
func (p *peer) run() {
	sent := time.Now()
	for {
		select {
		case <-p.gone:
			return
		case <-p.signal:
		}
		if wait := p.packetWriter.spacing() - time.Since(sent); wait > 0 {
			select {
			case <-p.gone:
				return
			case <-time.After(wait):
			}
		}
		p.flush()
		sent = time.Now()
	}
}

// flush sends the waiting messages as one packet, to their node or to one that relays it.
func (p *peer) flush() {
	c := p.packetWriter.cluster
	p.mu.Lock()
	messages, count := p.buf, p.count
	p.buf, p.count = nil, 0
	p.mu.Unlock()
	if count == 0 {
		return
	}
	c.metrics.sentMessages.Add(float64(count))
	p.packetWriter.load.add(time.Now(), count)
	switch via := c.route(p.member.Address); via {
	case "":
		c.metrics.dropped.WithLabelValues(dropUnreachable).Add(float64(count))
	case p.member.Address:
		p.send(p.packet(packetMessages, messages))
	default:
		body := appendBytes(nil, p.member.Address)
		body = append(body, p.packet(packetRelayed, messages)...)
		if relay := p.packetWriter.peer(via); relay == nil || !relay.sendForRelay(body) {
			c.metrics.dropped.WithLabelValues(dropUnreachable).Add(float64(count))
		}
	}
}

// packet returns a packet for the peer.
func (p *peer) packet(kind packetKind, body []byte) []byte {
	return append(p.packetWriter.cluster.identity().header(kind, &p.member, len(body)), body...)
}

// send passes a packet to protoactor.
func (p *peer) send(b []byte) {
	c := p.packetWriter.cluster
	queued := p.queued.Load()
	queued.Add(int64(len(b)))
	c.metrics.sentPackets.Inc()
	c.metrics.sentBytes.Add(float64(len(b)))
	c.system.Root.Send(p.pid, &outgoing{bytes: b, queued: queued})
}

// sendForRelay asks the peer to relay a packet, unless too many bytes are waiting for it.
func (p *peer) sendForRelay(body []byte) bool {
	if !p.hasRoom(len(body)) {
		return false
	}
	p.send(p.packet(packetToRelay, body))
	return true
}

// outgoing is a packet in protoactor's queue. It is encoded when it leaves the queue.
type outgoing struct {
	bytes  []byte
	queued *atomic.Int64
}

// Serialize implements remote.RootSerializable.
func (o *outgoing) Serialize() (remote.RootSerialized, error) {
	o.queued.Add(-int64(len(o.bytes)))
	return wirePacket{wrapperspb.Bytes(o.bytes)}, nil
}

// wirePacket is a packet as protobuf: a well-known type, so that every node can decode it.
type wirePacket struct{ *wrapperspb.BytesValue }

// Deserialize implements remote.RootSerialized. Nothing calls it: what arrives is a plain BytesValue.
func (w wirePacket) Deserialize() (remote.RootSerializable, error) {
	return &outgoing{bytes: w.Value, queued: new(atomic.Int64)}, nil
}
