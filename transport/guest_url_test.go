package transport

import (
	"net"
	"net/http"
	"testing"
)

func TestGuestURL(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"http://192.0.2.7:8080":       nil,
		"http://192.0.2.7:8080/board": func(cfg *Config) { cfg.BasePath = "/board" },
		"https://place.example":       func(cfg *Config) { cfg.PublicURL = "https://place.example/" },
	} {
		s, _, _, _ := newServer(t, change)
		if got := s.guestURL(&http.Request{Host: "192.0.2.7:8080"}); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	s, _, _, _ := newServer(t, nil)
	s.publicLn = lanListener{}
	if got := s.guestURL(&http.Request{Host: "localhost:8080"}); got != "http://192.0.2.7:8080" {
		t.Errorf("a host on localhost hands out %s", got)
	}
}

// lanListener only claims an address; it opens no socket.
type lanListener struct{ net.Listener }

func (lanListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 8080} }
