//go:build integration

package cassandra

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gocql/gocql"
)

// Parts of Cassandra's native protocol.
const (
	frameOpcodeAt   = 4
	frameLengthAt   = 5
	frameHeaderSize = 9

	opcodeQuery    = 0x07
	opcodePrepare  = 0x09
	opcodeExecute  = 0x0a
	opcodeRegister = 0x0b
)

// fakeRing makes the shared Cassandra look like several hosts. Each is a proxy on its own loopback address, which
// redirects the driver's queries about the ring to two ordinary tables.
type fakeRing struct {
	direct Config // for the shared Cassandra itself
	admin  *gocql.Session
	hosts  atomic.Int32 // started so far
}

// fakeHost is one proxy of a fakeRing.
type fakeHost struct {
	number    int32 // its partition in the ring's tables
	id        gocql.UUID
	address   *net.TCPAddr
	advertise net.IP
	stop      func()

	frozen      atomic.Bool  // it drops all requests
	hidesAuth   atomic.Bool  // it denies that the keyspace system_auth exists
	isLossy     atomic.Bool  // it reads its settings from the table lossy_settings
	statements  atomic.Int64 // executed, without batches
	statusAsked atomic.Bool  // the driver wants to hear from it which hosts are down
}

func newFakeRing(t *testing.T) *fakeRing {
	t.Helper()
	r := &fakeRing{direct: freshSchema(t)}
	r.admin = rawSession(t, r.direct)
	const columns = "host int, host_id uuid, data_center text, rack text, release_version text, tokens set<text>, " +
		"schema_version uuid, rpc_address inet, "
	mustExec(t, r.admin, "CREATE TABLE self ("+columns+"key text, partitioner text, PRIMARY KEY (host, key))")
	mustExec(t, r.admin, "CREATE TABLE others ("+columns+"native_port int, PRIMARY KEY (host, host_id))")
	return r
}

// listen starts a host on 127.0.0.lastByte.
func (r *fakeRing) listen(t *testing.T, lastByte byte) *fakeHost {
	t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, lastByte)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	h := &fakeHost{number: r.hosts.Add(1), id: gocql.MustRandomUUID(), address: listener.Addr().(*net.TCPAddr)}
	h.advertise = h.address.IP
	h.stop = func() {
		listener.Close()
		cancel()
	}
	t.Cleanup(h.stop)
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			context.AfterFunc(ctx, func() { client.Close() })
			go r.forward(h, client)
		}
	}()
	return h
}

// introduce makes the hosts each other's peers. It returns a Config with them as contact points. Each host lists
// its peers with outdated schemas.
func (r *fakeRing) introduce(t *testing.T, hosts ...*fakeHost) Config {
	t.Helper()
	const insert = "INSERT INTO %s (host, host_id, rpc_address, tokens, schema_version, " +
		"data_center, rack, release_version, %s) VALUES (?, ?, ?, ?, ?, '" + testDC + "', 'rack1', '5.0.0', %v)"
	cfg, schema := r.direct, gocql.MustRandomUUID()
	cfg.Hosts = nil
	for i, h := range hosts {
		cfg.Hosts = append(cfg.Hosts, h.address.String())
		tokens := []string{fmt.Sprint(int64(i-1) * 6e18)}
		self := fmt.Sprintf(insert, "self", "key, partitioner", "'local', 'Murmur3Partitioner'")
		mustExec(t, r.admin, self, h.number, h.id, h.advertise, tokens, schema)
		for _, viewer := range hosts {
			if viewer != h {
				peer := fmt.Sprintf(insert, "others", "native_port", h.address.Port)
				mustExec(t, r.admin, peer, viewer.number, h.id, h.advertise, tokens, gocql.MustRandomUUID())
			}
		}
	}
	return cfg
}

func (r *fakeRing) forward(h *fakeHost, client net.Conn) {
	defer client.Close()
	server, err := net.Dial("tcp", r.direct.Hosts[0])
	if err != nil {
		return
	}
	defer server.Close()
	go func() { _, _ = io.Copy(client, server) }()
	for {
		header := make([]byte, frameHeaderSize)
		if _, err := io.ReadFull(client, header); err != nil {
			return
		}
		body := make([]byte, binary.BigEndian.Uint32(header[frameLengthAt:]))
		if _, err := io.ReadFull(client, body); err != nil {
			return
		}
		switch header[frameOpcodeAt] {
		case opcodeQuery, opcodePrepare:
			body = r.redirect(h, body)
		case opcodeExecute:
			h.statements.Add(1)
		case opcodeRegister:
			h.statusAsked.Store(bytes.Contains(body, []byte("STATUS_CHANGE")))
		}
		if !h.frozen.Load() {
			_, _ = server.Write(slices.Concat(header[:frameLengthAt], withLength(body)))
		}
	}
}

// redirect rewrites the statement with which a frame's body begins.
func (r *fakeRing) redirect(h *fakeHost, body []byte) []byte {
	end := 4 + binary.BigEndian.Uint32(body)
	stmt := strings.NewReplacer(
		"system.local WHERE", fmt.Sprintf("%s.self WHERE host = %d AND", r.direct.Keyspace, h.number),
		"system.peers_v2", fmt.Sprintf("%s.others WHERE host = %d", r.direct.Keyspace, h.number),
	).Replace(string(body[4:end]))
	if h.isLossy.Load() {
		stmt = strings.ReplaceAll(stmt, "system_views.settings", r.direct.Keyspace+".lossy_settings")
	}
	if h.hidesAuth.Load() {
		stmt = strings.ReplaceAll(stmt, "'system_auth'", "'hidden'")
	}
	return append(withLength([]byte(stmt)), body[end:]...)
}

func withLength(b []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...)
}
