package limit

import (
	"log/slog"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
)

func TestBucket(t *testing.T) {
	var b Bucket
	now := time.Unix(1000, 0)
	const interval, burst = 50 * time.Millisecond, 20
	for i := range burst {
		if _, ok := b.Take(now, 1, interval, burst); !ok {
			t.Fatalf("token %d of a full bucket of %d refused", i+1, burst)
		}
	}
	wait, ok := b.Take(now, 1, interval, burst)
	if ok || wait != interval {
		t.Fatalf("an empty bucket: ok %v, wait %v, want %v", ok, wait, interval)
	}
	if _, ok := b.Take(now.Add(wait-1), 1, interval, burst); ok {
		t.Fatal("a token a nanosecond early")
	}
	if _, ok := b.Take(now.Add(wait), 1, interval, burst); !ok {
		t.Fatal("no token after the returned wait")
	}
	later := now.Add(time.Hour)
	for i := range burst {
		if _, ok := b.Take(later, 1, interval, burst); !ok {
			t.Fatalf("token %d after an hour refused", i+1)
		}
	}
	if _, ok := b.Take(later, 1, interval, burst); ok {
		t.Fatal("an idle hour gave more than the burst")
	}
}

// TestClientTableBounded fills the table: it never grows beyond its bound, makes room for newcomers, and limits them when it
// cannot.
func TestClientTableBounded(t *testing.T) {
	const clientsMax, window, burst = 100, 2 * time.Second, 2
	table := newClientTable(clientsMax, window)
	now := time.Unix(1000, 0)
	prefix := func(i int) netip.Prefix {
		return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}), 32)
	}
	for i := range clientsMax {
		if _, ok := table.take(prefix(i), now, 1, burst); !ok {
			t.Fatalf("newcomer %d refused", i)
		}
	}
	ok := 0
	for i := range 50 { // all entries are busy: these share one
		if _, taken := table.take(prefix(1000+i), now, 1, burst); taken {
			ok++
		}
	}
	if ok != burst {
		t.Errorf("%d of 50 beyond a full table, want %d", ok, burst)
	}
	if _, taken := table.take(prefix(0), now, 1, burst); !taken {
		t.Error("new addresses used up an existing address's tokens")
	}
	now = now.Add(time.Minute) // all buckets are full again
	for i := range 10_000 {
		now = now.Add(time.Minute)
		if _, taken := table.take(prefix(2000+i), now, 1, burst); !taken {
			t.Fatalf("newcomer %d refused though entries are stale", i)
		}
		if len(table.clients) > clientsMax {
			t.Fatalf("%d entries", len(table.clients))
		}
	}
	p, open := table.connect(prefix(99_999), now)
	if open != 1 {
		t.Errorf("%d connections, want 1", open)
	}
	for i := range 1000 {
		now = now.Add(time.Minute)
		table.take(prefix(200_000+i), now, 1, burst)
	}
	if table.clients[prefix(99_999)] != p {
		t.Error("an address with a connection was forgotten")
	}
	table.release(p, now)
	if _, there := table.clients[prefix(99_999)]; there {
		t.Error("an address without connections was not evicted")
	}
}

func TestPrefixOf(t *testing.T) {
	for _, c := range []struct{ addr, want string }{
		{"192.0.2.77", "192.0.2.77/32"},
		{"::ffff:192.0.2.77", "192.0.2.77/32"},
		{"2001:db8:1:2:3:4:5:6", "2001:db8:1:2::/64"},
		{"fe80::1%eth0", "fe80::/64"},
	} {
		if got := prefixOf(netip.MustParseAddr(c.addr), addressBits4, addressBits6).String(); got != c.want {
			t.Errorf("%s: %s, want %s", c.addr, got, c.want)
		}
	}
	if prefixOf(netip.Addr{}, 32, 64).IsValid() {
		t.Error("the zero address has a valid prefix")
	}
}

func TestRoundUp(t *testing.T) {
	for wait, want := range map[time.Duration]string{
		time.Millisecond: "1s", 36 * time.Second: "36s", 35*time.Second + 1: "36s", 119 * time.Second: "1m59s", 121 * time.Second: "3m0s", time.Hour: "1h0m0s",
	} {
		if got := roundUp(wait).String(); got != want {
			t.Errorf("%v: %s, want %s", wait, got, want)
		}
	}
}

// TestEverySessionHasAnAddress fills the table of addresses with as many sessions as the node takes: each counts for its own address.
func TestEverySessionHasAnAddress(t *testing.T) {
	cfg := Config{ConnectionsPerAddress: 1, SessionsMax: 100_000}
	settings := func() board.SettingsRecord { return board.SettingsRecord{} }
	l := NewClients(cfg, settings, nil, slog.New(slog.DiscardHandler), &counters.Set{Registry: prometheus.NewRegistry()})
	for i := range cfg.SessionsMax {
		addr := AddressOf(&net.TCPAddr{IP: net.IPv4(10, byte(i>>16), byte(i>>8), byte(i))})
		if _, used := l.connect(addr, time.Now()); used != withinLimit {
			t.Fatalf("session %d, the only one of its address, is turned away", i)
		}
	}
}
