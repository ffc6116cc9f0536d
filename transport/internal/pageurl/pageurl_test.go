package pageurl

import (
	"log/slog"
	"net"
	"net/http/httptest"
	"net/netip"
	"reflect"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/limit"
)

// TestForProjector: a projector on the laptop learns the laptop's address, and nobody else does.
func TestForProjector(t *testing.T) {
	const wifi, local, remote = "192.0.2.7:8080", "127.0.0.1:8080", "192.0.2.99:5000"
	const public = "https://board.example.org"
	for _, c := range []struct {
		name, listen, configured, host, client, header string
		want                                           []string
	}{
		{name: "the laptop", listen: wifi, host: local, client: local, want: []string{"http://" + wifi}},
		{name: "a public URL", listen: local, configured: public, host: local, client: remote, want: []string{public}},
		{name: "only loopback", listen: local, host: local, client: local},
		{name: "a page that knows its address", listen: wifi, host: wifi, client: local},
		{name: "another machine", listen: wifi, host: local, client: remote},
		{name: "through a proxy", listen: wifi, host: local, client: local, header: "X-Forwarded-For"},
	} {
		settings := func() board.SettingsRecord { return board.SettingsRecord{} }
		log := slog.New(slog.DiscardHandler)
		metrics := &counters.Set{Registry: prometheus.NewRegistry()}
		builder := Builder{
			Configured: c.configured,
			ListenAddr: func() net.Addr { return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.listen)) },
			Clients:    limit.NewClients(limit.Config{}, settings, nil, log, metrics),
		}
		r := httptest.NewRequest("GET", "http://"+c.host+"/api/v1/sign-in", nil)
		r.RemoteAddr = c.client
		if c.header != "" {
			r.Header.Set(c.header, "192.0.2.99")
		}
		if got := builder.ForProjector(r); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
