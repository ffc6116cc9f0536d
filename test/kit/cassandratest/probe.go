package cassandratest

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"
)

// The subset of the CQL binary protocol, version 4, that checks whether a node serves queries. Probes use no driver,
// so that reconnects and connection pools cannot affect the result.
const (
	cqlRequest  = 0x04
	cqlResponse = 0x84

	opError        = 0x00
	opStartup      = 0x01
	opReady        = 0x02
	opAuthenticate = 0x03
	opQuery        = 0x07
	opResult       = 0x08
	opAuthResponse = 0x0f
	opAuthSuccess  = 0x10

	consistencyOne = 0x0001
	consistencyAll = 0x0005
	unavailable    = 0x1000 // the error of a coordinator that sees too few replicas alive
	frameHeader    = 9
	frameMax       = 1 << 20
	probeWaitMax   = 5 * time.Second // for one whole probe
)

const (
	readyQuery = "SELECT release_version FROM system.local"
	// aliveQuery reads a partition that every ring of at least three nodes replicates three times. It may be empty.
	aliveQuery = "SELECT id FROM system_distributed.repair_history WHERE keyspace_name = 'a' AND columnfamily_name = 'b'"
)

// probe queries a node over a connection of its own.
type probe struct {
	addr  string
	login string // the response to a request for a password; "" if the node asks for none
	tls   *tls.Config
}

func (n *Node) probe() probe {
	p := probe{addr: n.Addr()}
	if n.opts.Password {
		p.login = "\x00" + n.user + "\x00" + n.password
	}
	if n.opts.TLS != nil {
		p.tls = n.opts.TLS.Probe
	}
	return p
}

// ready reads one row of a system table.
func (p probe) ready(ctx context.Context) error {
	return p.withConn(ctx, func(conn net.Conn) error {
		reply, err := query(conn, readyQuery, consistencyOne)
		if err == nil {
			err = reply.want(opResult)
		}
		return err
	})
}

// alive returns how many nodes of a three-node ring this node considers alive. It reads with consistency ALL; an
// Unavailable error contains the count.
func (p probe) alive(ctx context.Context) (nodes int, err error) {
	err = p.withConn(ctx, func(conn net.Conn) error {
		reply, err := query(conn, aliveQuery, consistencyAll)
		if err != nil {
			return err
		}
		nodes = RingNodes
		if reply.op == opResult {
			return nil
		}
		// An error has a code and a message. Unavailable adds the consistency, the replicas required and those alive.
		if len(reply.body) < 6 || reply.op != opError || binary.BigEndian.Uint32(reply.body) != unavailable {
			return reply.want(opResult)
		}
		rest := reply.body[6:]
		if text := int(binary.BigEndian.Uint16(reply.body[4:])); len(rest) >= text+10 {
			nodes = int(binary.BigEndian.Uint32(rest[text+6:]))
			return nil
		}
		return reply.want(opResult)
	})
	return nodes, err
}

// withConn opens a connection, starts the protocol, signs in, and calls f.
func (p probe) withConn(ctx context.Context, f func(net.Conn) error) error {
	ctx, cancel := context.WithTimeout(ctx, probeWaitMax)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp4", p.addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	if err := conn.SetDeadline(deadline); err != nil {
		return err
	}
	if p.tls != nil {
		conn = tls.Client(conn, p.tls)
	}
	if err := p.startup(conn); err != nil {
		return fmt.Errorf("startup: %w", err)
	}
	return f(conn)
}

func (p probe) startup(conn net.Conn) error {
	body := binary.BigEndian.AppendUint16(nil, 1) // a map of one entry
	body = appendShort(appendShort(body, "CQL_VERSION"), "3.0.0")
	reply, err := exchange(conn, opStartup, body)
	if err != nil {
		return err
	}
	if p.login == "" {
		return reply.want(opReady)
	}
	if err := reply.want(opAuthenticate); err != nil {
		return err
	}
	reply, err = exchange(conn, opAuthResponse, appendLong(nil, p.login))
	if err == nil {
		err = reply.want(opAuthSuccess)
	}
	return err
}

func query(conn net.Conn, text string, consistency uint16) (cqlReply, error) {
	body := binary.BigEndian.AppendUint16(appendLong(nil, text), consistency)
	body = append(body, 0) // no flags: no values, no paging
	return exchange(conn, opQuery, body)
}

// cqlReply is a frame from the node.
type cqlReply struct {
	op   byte
	body []byte
}

func (reply cqlReply) want(op byte) error {
	if reply.op == op {
		return nil
	}
	text := ""
	if len(reply.body) > 6 && reply.op == opError {
		text = fmt.Sprintf(": %q", reply.body[6:])
	}
	return fmt.Errorf("the answer is of kind %#x, want %#x%s", reply.op, op, text)
}

// exchange sends one request and reads its answer.
func exchange(conn net.Conn, op byte, body []byte) (cqlReply, error) {
	frame := []byte{cqlRequest, 0, 0, 0, op}
	frame = binary.BigEndian.AppendUint32(frame, uint32(len(body)))
	if _, err := conn.Write(append(frame, body...)); err != nil {
		return cqlReply{}, err
	}
	from := bufio.NewReader(conn) // the node sends only replies, so no buffered bytes are lost
	var header [frameHeader]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return cqlReply{}, err
	}
	size := binary.BigEndian.Uint32(header[5:])
	if header[0] != cqlResponse || size > frameMax {
		return cqlReply{}, fmt.Errorf("answer is version %#x, %d bytes; want version %#x", header[0], size, cqlResponse)
	}
	reply := cqlReply{op: header[4], body: make([]byte, size)}
	_, err := io.ReadFull(from, reply.body)
	return reply, err
}

func appendShort(b []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint16(b, uint16(len(s))), s...)
}

func appendLong(b []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(s))), s...)
}
