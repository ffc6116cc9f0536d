package transport

import (
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/admin"
)

func TestGuestURL(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"http://192.0.2.7:8080":       nil,
		"http://192.0.2.7:8080/board": func(cfg *Config) { cfg.BasePath = "/board" },
		"https://place.example":       func(cfg *Config) { cfg.PublicURL = "https://place.example/" },
	} {
		s := newHarness(t, change, nil)
		if got := s.urls.ForGuests(&http.Request{Host: "192.0.2.7:8080"}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	s := newHarness(t, nil, nil)
	s.listeners.setPublic(lanListener{})
	if got := s.urls.ForGuests(&http.Request{Host: "localhost:8080"}); got != "http://192.0.2.7:8080" {
		t.Errorf("a host on localhost hands out %s", got)
	}
}

// TestGuestAddresses: a host may choose among the machine's addresses, unless the page is known under another name.
func TestGuestAddresses(t *testing.T) {
	s := newHarness(t, nil, nil)
	s.listeners.setPublic(lanListener{})
	own := []admin.GuestAddress{{URL: "http://192.0.2.7:8080"}}
	for host, want := range map[string][]admin.GuestAddress{
		"localhost:8080": own, "[::1]:8080": own, "192.0.2.7:8080": own, "place.example": nil, "198.51.100.1:8080": nil,
	} {
		if got := s.urls.GuestAddresses(&http.Request{Host: host}); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", host, got, want)
		}
	}
}

// lanListener only claims an address; it opens no socket.
type lanListener struct{ net.Listener }

func (lanListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 8080} }

func TestBasePath(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.BasePath, cfg.Web = "/play/board", testPage() })
	for path, want := range map[string]int{
		"/play/board/": 200, "/play/board": http.StatusPermanentRedirect, "/play/board/api/v1/config": 200, "/play/board/app.js": 200,
		"/": 404, "/api/v1/config": 404, "/play/boards/": 404, "/play/board/nothing": 404, "/livez": 200, "/play/board/livez": 200,
		"/play%2fboard/": 404,
	} {
		if res := h.do("GET", path, ""); res.StatusCode != want {
			t.Errorf("%s: %d, want %d", path, res.StatusCode, want)
		}
	}
	for path, want := range map[string]string{
		"/play/board": "/play/board/", "/play/board//": "/play/board/", "/play/board//api/v1/config?a=1": "/play/board/api/v1/config?a=1",
		"/play/board/archive/1?a=1": "/play/board/archive/1/?a=1", "/play/board/api/v1/desk": "/play/board/api/v1/desk/",
	} {
		if got := h.do("GET", path, "").Header.Get("Location"); got != want {
			t.Errorf("%s redirects to %q, want %q", path, got, want)
		}
	}
	cookie := h.do("POST", "/play/board/api/login/ann", "").Header.Get("Set-Cookie")
	if !strings.Contains(cookie, "Path=/play/board/;") {
		t.Errorf("the cookie is %q", cookie)
	}
	for _, bad := range []string{"board", "/board/", "/", "//board", "/a b", "/a?b"} {
		if checkBasePath(bad) == nil {
			t.Errorf("base path %q was accepted", bad)
		}
	}
}
