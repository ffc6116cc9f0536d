package cluster

import (
	"bytes"
	"context"
	"crypto/rand"
	"net"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testport"
)

// dial opens a stream to a node as protoactor does.
func dial(t testing.TB, address string, creds credentials.TransportCredentials) remote.Remoting_ReceiveClient {
	t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(creds), grpc.WithNoProxy())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	t.Cleanup(cancel)
	stream, err := remote.NewRemotingClient(conn).Receive(ctx)
	if err != nil {
		return nil
	}
	return stream
}

func batch(target *actor.PID, typeName string, data []byte, change func(*remote.MessageEnvelope)) *remote.RemoteMessage {
	e := &remote.MessageEnvelope{MessageData: data}
	if change != nil {
		change(e)
	}
	return &remote.RemoteMessage{MessageType: &remote.RemoteMessage_MessageBatch{MessageBatch: &remote.MessageBatch{
		TypeNames: []string{typeName}, Targets: []*actor.PID{target}, Envelopes: []*remote.MessageEnvelope{e},
	}}}
}

// sendRaw sends bytes to a node's receiver without encryption.
func sendRaw(t testing.TB, address string, b []byte) {
	t.Helper()
	data, err := proto.Marshal(wrapperspb.Bytes(b))
	if err != nil {
		t.Fatal(err)
	}
	if err := dial(t, address, insecure.NewCredentials()).Send(batch(actor.NewPID(address, receiverName), packetType, data, nil)); err != nil {
		t.Fatal(err)
	}
}

// TestMessagesFromOutside sends messages that protoactor would obey, forward or crash on. The node must refuse them.
func TestMessagesFromOutside(t *testing.T) {
	log := &testlog.Buffer{}
	a := startWith(t, logTo(log))
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	receiver := actor.NewPID(a.Address(), receiverName)
	for what, message := range map[string]*remote.RemoteMessage{
		"a type that nobody knows": batch(receiver, "evil.Message", nil, nil),
		"a system message":         batch(receiver, "actor.Stop", nil, nil),
		"another actor":            batch(actor.NewPID(a.Address(), "activator"), packetType, nil, nil),
		"another node":             batch(actor.NewPID(b.Address(), receiverName), packetType, nil, nil),
		"no such target":           batch(receiver, packetType, nil, func(e *remote.MessageEnvelope) { e.Target = 7 }),
		"no such type":             batch(receiver, packetType, nil, func(e *remote.MessageEnvelope) { e.TypeId = -1 }),
		"no such sender":           batch(receiver, packetType, nil, func(e *remote.MessageEnvelope) { e.Sender = 3 }),
		"another serializer":       batch(receiver, packetType, nil, func(e *remote.MessageEnvelope) { e.SerializerId = 1 }),
		"a header":                 batch(receiver, packetType, nil, func(e *remote.MessageEnvelope) { e.MessageHeader = &remote.MessageHeader{} }),
	} {
		before := a.metric(t, "placed_cluster_refused_total", "message")
		stream := dial(t, a.Address(), insecure.NewCredentials())
		if err := stream.Send(message); err != nil {
			t.Fatal(err)
		}
		if _, err := stream.Recv(); err == nil {
			t.Errorf("%s: the stream stays open", what)
		}
		if after := a.metric(t, "placed_cluster_refused_total", "message"); after != before+1 {
			t.Errorf("%s: %v refused contacts counted", what, after-before)
		}
	}
	conn, err := grpc.NewClient("passthrough:///"+a.Address(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := remote.NewRemotingClient(conn).ListProcesses(context.Background(), &remote.ListProcessesRequest{}); err == nil {
		t.Error("somebody outside the cluster may list processes")
	}
	if log.Count(`msg="refused a contact from outside the cluster" what=message error="127.0.0.1:`) == 0 {
		t.Error("the log does not say where the messages came from")
	}
	exchange(t, a, b)
}

// TestGossipFromOutside throws random bytes at the gossip listener.
func TestGossipFromOutside(t *testing.T) {
	a := startNode(t)
	for _, network := range []string{"udp", "tcp"} {
		conn, err := net.Dial(network, a.GossipAddress())
		if err != nil {
			t.Fatal(err)
		}
		junk := make([]byte, 1000)
		for range 50 {
			_, _ = rand.Read(junk)
			if _, err := conn.Write(junk); err != nil {
				break // closed by the node
			}
		}
		_ = conn.Close()
	}
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	exchange(t, a, b)
}

// TestGossipKeys keeps out nodes with another key or none, and rotates the key while the cluster runs.
func TestGossipKeys(t *testing.T) {
	old, next := make([]byte, 32), []byte("0123456789abcdef0123456789abcdef")
	keyed := func(join string, keys ...[]byte) func(*Config) {
		return func(c *Config) {
			c.Keys = keys
			if join != "" {
				c.Join = []string{join}
			}
		}
	}
	a := startWith(t, keyed("", old))
	b := startWith(t, keyed(a.GossipAddress(), old))
	awaitView(t, a, b)
	c := startWith(t, keyed(a.GossipAddress(), next))
	d := startWith(t, keyed(a.GossipAddress()))
	eventually(t, "the contacts to be noticed", func() bool { return a.metric(t, "placed_cluster_gossip_errors_total", "") > 0 })
	if len(a.View().Members) != 2 || len(c.View().Members) != 1 || len(d.View().Members) != 1 {
		t.Error("a node without the key became a member")
	}
	for _, keys := range [][][]byte{{old, next}, {next, old}, {next}} {
		for _, n := range []*testNode{a, b} {
			if err := n.SetKeys(keys); err != nil {
				t.Fatal(err)
			}
		}
	}
	awaitView(t, a, b, c) // it has had the new key from the start, and keeps trying
	if d.SetKeys([][]byte{next}) == nil {
		t.Error("SetKeys succeeded on a node that started without keys")
	}
}

// TestSetKeysRemovesAllOldKeys: a key that stayed installed would still admit whoever has it.
func TestSetKeysRemovesAllOldKeys(t *testing.T) {
	var keys [][]byte
	for i := range byte(4) {
		keys = append(keys, bytes.Repeat([]byte{i}, 16))
	}
	n := startWith(t, func(c *Config) { c.Keys = keys })
	if err := n.SetKeys(keys[:1]); err != nil {
		t.Fatal(err)
	}
	if got := n.keyring.GetKeys(); len(got) != 1 {
		t.Errorf("got keys %x, want only %x", got, keys[0])
	}
}

// TestGossipWithoutTheKey: gossip is counted and logged if it has a wrong key, no key, or a key where none is configured.
func TestGossipWithoutTheKey(t *testing.T) {
	ours, theirs := make([]byte, 32), []byte("0123456789abcdef0123456789abcdef")
	for what, c := range map[string]struct {
		own, others [][]byte
		wantLog     string
	}{
		"another key": {[][]byte{ours}, [][]byte{theirs}, "no installed keys could decrypt the message"},
		"no key":      {[][]byte{ours}, nil, "remote state is not encrypted"},
		"a key":       {nil, [][]byte{theirs}, "remote state is encrypted"},
	} {
		log := &testlog.Buffer{}
		a := startWith(t, func(config *Config) {
			logTo(log)(config)
			config.Keys = c.own
		})
		startWith(t, func(config *Config) { config.Keys, config.Join = c.others, []string{a.GossipAddress()} })
		eventually(t, what+" to be counted and named", func() bool {
			return a.metric(t, "placed_cluster_refused_total", "gossip") > 0 &&
				log.Count("refused a contact from outside the cluster") > 0 && log.Count(c.wantLog) > 0 && log.Count("from=127.0.0.1:") > 0
		})
	}
}

// TestMutualTLS lets only nodes with a certificate for the right name of the right authority talk.
func TestMutualTLS(t *testing.T) {
	ours, theirs := newAuthority(t), newAuthority(t)
	good, err := ours.load("placed")
	if err != nil {
		t.Fatal(err)
	}
	secured := func(n *TLS, join ...string) func(*Config) {
		return func(c *Config) { c.TLS, c.Join = n, join }
	}
	a := startWith(t, secured(good))
	b := startWith(t, secured(good, a.GossipAddress()))
	awaitView(t, a, b)
	exchange(t, a, b)

	if _, err := ours.load("elsewhere"); err == nil || !strings.Contains(err.Error(), "own certificate would be refused") {
		t.Errorf("a certificate for another name: %v", err)
	}
	foreign, err := theirs.load("placed")
	if err != nil {
		t.Fatal(err)
	}
	wrongName, err := loadTLS(filepath.Join(ours.Dir, "elsewhere.pem"), filepath.Join(ours.Dir, "elsewhere.key"), ours.File, "elsewhere")
	if err != nil {
		t.Fatal(err)
	}
	wrongName.check, foreign.check = good.check, good.check // they accept the node, so it is the node that must refuse
	for what, creds := range map[string]credentials.TransportCredentials{
		"plain text": insecure.NewCredentials(), "another authority": foreign.client(), "another name": wrongName.client(),
	} {
		before := a.metric(t, "placed_cluster_refused_total", "handshake")
		if stream := dial(t, a.Address(), creds); stream != nil {
			if _, err := stream.Recv(); err == nil {
				t.Errorf("%s: the node answers", what)
			}
		}
		eventually(t, what, func() bool {
			return a.metric(t, "placed_cluster_refused_total", "handshake") > before
		})
	}
	exchange(t, a, b)
}

// TestIntermediateCertificates: nodes accept certificates of an intermediate authority.
func TestIntermediateCertificates(t *testing.T) {
	root := newAuthority(t)
	cert, key := root.Intermediate().Sign("node", "placed")
	chained, err := loadTLS(cert, key, root.File, "placed")
	if err != nil {
		t.Fatal(err)
	}
	a := startWith(t, func(c *Config) { c.TLS = chained })
	b := startWith(t, func(c *Config) { c.TLS, c.Join = chained, []string{a.GossipAddress()} })
	awaitView(t, a, b)
	exchange(t, a, b)
}

func TestReadKeys(t *testing.T) {
	file := filepath.Join(t.TempDir(), "keys")
	write := func(text string) {
		testfile.Write(t, file, text)
	}
	write("\ufeff# the new one first\r\n000102030405060708090a0b0c0d0e0f\n\nAAECAwQFBgcICQoLDA0ODw==\n")
	keys, err := ReadKeys(file)
	if err != nil || len(keys) != 2 || string(keys[0]) != string(keys[1]) || keys[0][15] != 15 {
		t.Errorf("got %v, %v; want the same 16-byte key twice", keys, err)
	}
	for text, want := range map[string]string{"": "no gossip key", "\nabc\n": "line 2"} {
		write(text)
		if _, err := ReadKeys(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got error %v, want %q", text, err, want)
		}
	}
}

// TestDropsAreLogged floods a node with packets that it drops. It counts each, and logs each reason at a limited rate.
func TestDropsAreLogged(t *testing.T) {
	log := &testlog.Buffer{}
	a := startWith(t, logTo(log))
	own := a.identity()
	to := Member{Address: own.Address, Incarnation: own.Incarnation}
	from := func(change func(*Identity)) *Identity {
		i := *own
		i.Address, i.Incarnation = "127.0.0.1:1", 1
		change(&i)
		return &i
	}
	older := to
	older.Incarnation--
	whole := from(func(*Identity) {}).Pack(&to, []byte("message"))
	stream := dial(t, a.Address(), insecure.NewCredentials())
	const flood = 50
	for _, c := range []struct {
		packet          []byte
		reason, wantLog string
	}{
		{from(func(i *Identity) { i.Board = "board-2" }).Pack(&to), dropBoard, "is for another board"},
		{from(func(i *Identity) { i.Protocol = 9 }).Pack(&to), dropProtocol, "another version of the protocol"},
		{from(func(*Identity) {}).Pack(&older), dropIncarnation, "for another run of the process"},
		{whole[:len(whole)-1], dropMalformed, "cannot decode"},
	} {
		data, err := proto.Marshal(wrapperspb.Bytes(c.packet))
		if err != nil {
			t.Fatal(err)
		}
		for range flood {
			if err := stream.Send(batch(actor.NewPID(a.Address(), receiverName), packetType, data, nil)); err != nil {
				t.Fatal(err)
			}
		}
		eventually(t, c.reason, func() bool { return a.metric(t, "placed_cluster_dropped_total", c.reason) == flood })
		if n := log.Count(c.wantLog); n == 0 || n > flood/2 {
			t.Errorf("%s was logged %d times for %d packets, want a few", c.reason, n, flood)
		}
	}
}

// TestSameNameTwice starts a node that advertises the message address of another one.
func TestSameNameTwice(t *testing.T) {
	log := &testlog.Buffer{}
	a := startWith(t, logTo(log))
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	duplicate, err := tryStart(t, func(c *Config) {
		c.RemoteListen, c.Join = testport.Cluster.Free(t), []string{b.GossipAddress()}
		c.AdvertiseRemotePort = netip.MustParseAddrPort(a.Address()).Port()
	})
	if err != nil {
		t.Fatal(err)
	}
	if duplicate.Address() != a.Address() {
		t.Fatalf("the duplicate has address %s, want %s", duplicate.Address(), a.Address())
	}
	eventually(t, "the duplicate to be noticed", func() bool { return b.metric(t, "placed_cluster_refused_total", "gossip") > 0 })
	duplicate.close()
	awaitView(t, a, b)
	exchange(t, a, b)
}
