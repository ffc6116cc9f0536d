package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// These tests are not parallel, because a party probes ports that other tests may be about to use.

// newParty returns a party on loopback, whose browser works. deploy/packaging/ tests the command in a network.
func newParty(t *testing.T) party {
	free := func() uint16 { return netip.MustParseAddrPort(testport.Command.Free(t)).Port() }
	return party{
		dir: filepath.Join(t.TempDir(), "Zoë's data"), address: loopback4,
		firstPorts: partyPorts{Players: free(), Operators: free()}, openBrowser: func(string) error { return nil },
	}
}

// startParty runs a party until it has tried the browser. It returns the link that the browser was led to.
func startParty(t *testing.T, p party) (_ *testNode, opened string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	s := &testNode{t: t, dir: p.dir, cancel: cancel, code: make(chan int, 1)}
	links, browser := make(chan string, 1), p.openBrowser
	p.openBrowser = func(url string) error {
		links <- redirectOf(t, url)
		return browser(url)
	}
	go func() {
		if err := p.run(ctx, terminal.NewStreams(&s.stdout, &s.stderr)); err != nil {
			t.Error(err)
		}
		s.code <- 0
	}()
	t.Cleanup(func() { s.stop() })
	eventually(t, "the browser to open", func() bool { return len(links) > 0 || len(s.code) > 0 })
	if len(links) == 0 {
		t.Fatalf("the party has ended: %s", s.stderr.String())
	}
	urls := printedURL.FindAllString(s.stdout.String(), -1)
	s.admin, s.board = urls[0], urls[1]
	eventually(t, "the party to be ready", func() bool { return getStatus(s.board+"/readyz") == 200 })
	return s, <-links
}

// redirectOf returns where a URL leads, or "" if it does not redirect.
func redirectOf(t *testing.T, url string) string {
	stop := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, _, err := testrequest.Try(t.Context(), &http.Client{CheckRedirect: stop}, http.MethodGet, url, "")
	if err != nil {
		return ""
	}
	return response.Header.Get("Location")
}

// wantHostLink checks that a link signs in as the host Anna.
func wantHostLink(t *testing.T, s *testNode, link string) {
	t.Helper()
	host := &client.API{URL: s.board}
	if _, err := host.UseInvite(t.Context(), link, "Anna"); err != nil {
		t.Fatal(err)
	}
	me, err := host.Me(t.Context())
	if err != nil || me.Role != board.RoleHost || me.User != "Anna" || !strings.HasPrefix(link, s.board+"/#") {
		t.Errorf("%s signs in as %+v, %v", link, me, err)
	}
}

// TestPartyContinues: the next start has the same address, host, tiles and settings, and warns of nothing.
func TestPartyContinues(t *testing.T) {
	p := newParty(t)
	first, link := startParty(t, p)
	wantHostLink(t, first, link)
	got := first.settings("get")
	preset := fmt.Sprintf("party: { width: %d, height: %d, cooldown_ms: %d,", got.Width, got.Height, got.CooldownMs)
	wantContains(t, readText(t, "../../client/web/src/features/desk/size-and-pace.ts"), preset)
	place(t, first.login("Guest"), client.PostRequest{X: 3, Y: 4, Colour: 5})
	changed := first.settings("set", "--cooldown=9s", "--width=60")
	first.mustCtl("moderator", "add", "Ben", "--role=host")
	first.stop()

	p.firstPorts = newParty(t).firstPorts
	second, link := startParty(t, p)
	wantHostLink(t, second, link)
	if got := second.settings("get"); got.Version != changed.Version || got.Width != 60 || got.CooldownMs != 9000 {
		t.Errorf("the settings are %+v, want the host's", got)
	}
	guest := &client.API{URL: first.board}
	if tile, err := guest.Tile(t.Context(), 3, 4); err != nil || tile.Colour != 5 {
		t.Errorf("the old address has the tile %+v, %v", tile, err)
	}
	second.stop()
	printed := first.stdout.String() + first.stderr.String() + second.stdout.String() + second.stderr.String()
	for _, unwanted := range []string{"#", "WARNING", "already", "No browser", "no network", "new address", "NAME"} {
		if strings.Contains(printed, unwanted) {
			t.Errorf("the windows show %q:\n%s", unwanted, printed)
		}
	}
}

// TestPartyStartedTwice: a second double click leads to the running party. Without a browser, it prints the link.
func TestPartyStartedTwice(t *testing.T) {
	p := newParty(t)
	first, link := startParty(t, p)
	p.openBrowser = func(string) error { return errors.New("no browser") }
	for range 2 { // before and after the board has a host
		second, _ := startParty(t, p)
		eventually(t, "the second start to end", func() bool { return len(second.code) > 0 })
		wantContains(t, second.stdout.String(), "already running", "guests     "+first.board, "host       "+link+"\n")
		wantHostLink(t, first, link)
	}
}

// TestPartyKeepsTheLinkOffTheCommandLine: other users of the computer can read what the browser was started with.
// That must not make them the host.
func TestPartyKeepsTheLinkOffTheCommandLine(t *testing.T) {
	p := newParty(t)
	checked := make(chan struct{})
	p.openBrowser = func(url string) error { // startParty has fetched it once, as the host's browser would
		if again := redirectOf(t, url); again != "" || strings.Contains(url, "#") {
			t.Errorf("the browser was started with %s, which still leads to %q", url, again)
		}
		checked <- struct{}{}
		return nil
	}
	for range 2 { // a second double click too
		s, link := startParty(t, p)
		<-checked
		wantHostLink(t, s, link)
	}
}

// TestPartyOpensNobodyElsesLink: a host who has replaced their link gets the new one, and never that of another host.
func TestPartyOpensNobodyElsesLink(t *testing.T) {
	p := newParty(t)
	s, link := startParty(t, p)
	wantHostLink(t, s, link)
	s.mustCtl("moderator", "add", "Ben")
	s.mustCtl("people", "new-link", "Anna")
	_, link = startParty(t, p)
	wantHostLink(t, s, link)

	s.mustCtl("moderator", "add", "Ben", "--role=host", "--existing")
	second, link := startParty(t, p)
	if link != s.board+"/" {
		t.Errorf("the browser got %s, want the plain page", link)
	}
	wantContains(t, second.stdout.String(), "moderator link NAME")
}

// TestPartyAvoidsTakenPorts: the party starts beside other programs, and says so if its address has changed.
func TestPartyAvoidsTakenPorts(t *testing.T) {
	p := newParty(t)
	for _, hasRun := range []bool{false, true} {
		taken := p.firstPorts
		if hasRun {
			taken, _ = p.savedPorts()
		}
		for _, port := range []uint16{taken.Players, taken.Operators} {
			other, err := net.Listen("tcp", netip.AddrPortFrom(loopback4, port).String())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { other.Close() })
		}
		s, link := startParty(t, p)
		wantHostLink(t, s, link)
		s.stop()
		if told := s.stderr.Count("your guests need the new address") > 0; told != hasRun {
			t.Errorf("after an earlier run: %v; the party printed %q", hasRun, s.stderr.String())
		}
	}
}

// TestPartyReturnsToItsPort: one start beside another program does not end the guests' links for good.
func TestPartyReturnsToItsPort(t *testing.T) {
	p := newParty(t)
	choose := func() (partyPorts, string) {
		t.Helper()
		var said strings.Builder
		ports, err := p.choosePorts(&terminal.Streams{Err: &said})
		if err != nil {
			t.Fatal(err)
		}
		return ports, said.String()
	}
	if err := os.MkdirAll(p.launcherDir(), 0o700); err != nil {
		t.Fatal(err)
	}
	usual, _ := choose()

	var others []net.Listener
	for _, port := range []uint16{usual.Players, usual.Operators} {
		other, err := net.Listen("tcp", netip.AddrPortFrom(loopback4, port).String())
		if err != nil {
			t.Fatal(err)
		}
		others = append(others, other)
	}
	for range 2 {
		if moved, said := choose(); moved.Players == usual.Players || !strings.Contains(said, "the new address") {
			t.Errorf("beside another program, the party chose %+v and said %q", moved, said)
		}
	}
	for _, other := range others {
		other.Close()
	}
	if back, said := choose(); back != usual || !strings.Contains(said, "back on its usual port") {
		t.Errorf("afterwards, the party chose %+v and said %q, want %+v", back, said, usual)
	}
	if again, said := choose(); again != usual || said != "" {
		t.Errorf("at the next start, the party chose %+v and said %q, want %+v and nothing", again, said, usual)
	}
}

// TestPartyOnABoardInUse: the advice names no flag, because the party has none.
func TestPartyOnABoardInUse(t *testing.T) {
	p := newParty(t)
	startServe(t, "--data-dir", p.dir, "--width=10", "--height=10")
	var out testlog.Buffer
	err := p.run(t.Context(), terminal.NewStreams(&out, &out))
	wantContains(t, fmt.Sprint(err), p.dir+": stop it, and try again")
}

// TestPartyWithoutNetwork: the host gets advice, and no address that phones cannot reach.
func TestPartyWithoutNetwork(t *testing.T) {
	var out testlog.Buffer
	printGuestAddress(terminal.NewStreams(&out, &out), nil, 8080)
	if out.Count("Join your guests' Wi-Fi") != 1 || out.Count("http") > 0 {
		t.Errorf("got %q", out.String())
	}
}
