package testacme

import (
	"encoding/binary"
	"io"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/placed-board/placed/internal/neterr"
)

// DNS is a server that gives every name the same IPv4 address, at first 127.0.0.1.
type DNS struct {
	Address string // for UDP and TCP: Pebble's versions differ in which they use
	target  atomic.Value
}

// StartDNS runs a server until the test ends.
func StartDNS(t testing.TB) *DNS {
	t.Helper()
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { tcp.Close() })
	d := &DNS{Address: tcp.Addr().String()}
	udp, err := net.ListenPacket("udp", d.Address)
	if neterr.AddressInUse(err) {
		return StartDNS(t) // on another port
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { udp.Close() })
	d.PointTo("127.0.0.1")
	go d.serveUDP(udp)
	go d.serveTCP(tcp)
	return d
}

// PointTo sets the address of all names. With "", no name exists.
func (d *DNS) PointTo(address string) { d.target.Store(address) }

func (d *DNS) serveUDP(conn net.PacketConn) {
	query := make([]byte, 1500)
	for {
		n, from, err := conn.ReadFrom(query)
		if err != nil {
			return
		}
		conn.WriteTo(d.answer(query[:n]), from)
	}
}

func (d *DNS) serveTCP(ln net.Listener) {
	for {
		conn, err := ln.Accept()
		if err != nil {
			return
		}
		var length uint16
		binary.Read(conn, binary.BigEndian, &length)
		query, _ := io.ReadAll(io.LimitReader(conn, int64(length)))
		answer := d.answer(query)
		conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(answer))), answer...))
		conn.Close()
	}
}

func (d *DNS) answer(query []byte) []byte {
	var m dnsmessage.Message
	if m.Unpack(query) != nil || len(m.Questions) != 1 {
		return nil
	}
	m.Response, m.Authoritative, m.Additionals = true, true, nil
	if address, err := netip.ParseAddr(d.target.Load().(string)); err != nil {
		m.RCode = dnsmessage.RCodeNameError
	} else if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
		m.Answers = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{A: address.As4()}}}
	}
	answer, _ := m.Pack()
	return answer
}
