//go:build integration

package system

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testacme"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestEventBehindCDN runs an event whose host learns only later that there is a CDN: certificate, sign-in, placing, upgrade and removal.
// It fails if strangers are offered as one troll without a warning, or if the CDN's cache breaks the page.
func TestEventBehindCDN(t *testing.T) {
	t.Parallel()
	plain := testport.System.Free(t)
	authority := testacme.Start(t, testport.System, plain, time.Hour)
	authority.DNS.PointTo(cdnAddress) // so the authority's challenge passes the CDN
	n := newNode(t, "--cooldown=0s", "--width=100", "--height=100", "--unlimited=127.0.0.1", "--domain", cdnName, "--http-listen", plain,
		"--backup-to=none", "--acme-directory", authority.Directory, "--acme-ca", authority.RootFile, "--domain-resolver", authority.DNS.Address)
	c := startCDN(t, "https://"+hostOf(n.url), &tls.Config{ServerName: cdnName, RootCAs: authority.Issuer()})
	c.forwardPlain(plain)
	n.launch()
	c.awaitOrigin()

	early := c.paintRow(0, "127.1.0.1", "127.2.0.1", "127.3.0.1")
	if groups := n.awaitNetworks(0).Groups; len(groups) != 1 || groups[0].Proxy != board.UnknownProxy {
		t.Errorf("got %+v, want one group that warns of a proxy", groups)
	}
	if warnings := fmt.Sprint(n.status().Warnings); !strings.Contains(warnings, "--trusted-proxies") {
		t.Errorf("the status does not name the remedy: %s", warnings)
	}

	// During an upgrade, a request for the new script can reach the old release. The CDN must not keep that answer.
	next := newNode(t, "--store=mem")
	next.binary = withOtherPage(t)
	next.start()
	script := "/" + regexp.MustCompile(`assets/\w+/app\.js`).FindString(string(next.fetch("GET", "/", "").body))
	want := string(next.fetch("GET", script, "").body)
	next.stop()
	if string(early[0].request("GET", script, "").body) == want {
		t.Fatal("both releases have the same page, so this test proves nothing")
	}
	n.stop()
	n.binary = next.binary
	n.setFlag("--trusted-proxies", cdnAddress)
	n.launch()
	c.awaitOrigin()
	if got := early[0].request("GET", script, "").body; string(got) != want {
		t.Errorf("after the upgrade, the script has %d bytes, want %d", len(got), len(want))
	}
	early[0].place(9, 0)

	// Now only the troll's names are a group. Its removal spares everybody else.
	c.paintRow(1, "127.4.0.1", "127.5.0.1", "127.6.0.1")
	c.paintRow(2, "127.7.0.1", "127.7.0.2", "127.7.0.3")
	strangers, trolls := n.awaitNetworks(1), n.awaitNetworks(2)
	if len(strangers.Groups) != 0 || len(trolls.Groups) != 1 || trolls.Groups[0].Proxy != "" {
		t.Fatalf("the strangers' groups are %+v, and the troll's are %+v", strangers.Groups, trolls.Groups)
	}
	watcher := early[1].watch()
	awaitTile(t, watcher, board.Point{X: 2, Y: 2}, cdnColour)
	remove := []string{"remove", "--since=1h", "--yes", "--wait", "--close-network", trolls.Groups[0].Network}
	for _, troll := range trolls.People {
		remove = append(remove, string(troll.ID))
	}
	n.ctl(nil, remove...)
	for x := range 3 {
		awaitTile(t, watcher, board.Point{X: x, Y: 2}, 0)
		awaitTile(t, watcher, board.Point{X: x, Y: 1}, cdnColour)
	}
	if a := c.visitor("127.7.0.4").request("POST", "/api/v1/anonymous", ""); a.problem() != "network" {
		t.Errorf("a newcomer from the closed network: %d %s", a.status, a.body)
	}
	c.paintRow(3, "127.8.0.1")
	if warnings := n.status().Warnings; len(warnings) > 0 || authority.Orders() != 1 {
		t.Errorf("got the warnings %q and %d orders of certificates, want none and 1", warnings, authority.Orders())
	}
}

// TestCDNBeforeNginx: through a CDN and each of our files for nginx, the node tells visitors apart.
func TestCDNBeforeNginx(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--cooldown=0s", "--width=100", "--height=100", "--public-url", cdnURL, "--unlimited=127.0.0.1",
		"--trusted-proxies=127.0.0.1,"+cdnAddress)
	p := startProxy(t, n, false)
	for y, origin := range []string{p.url(), startNginxCache(t, n, patientNginx).url} {
		startCDN(t, origin, p.trust).paintRow(y, "127.1.0.1", "127.2.0.1", "127.2.0.2", "127.2.0.3")
		if groups := n.awaitNetworks(y).Groups; len(groups) != 1 || groups[0].Names != 3 || groups[0].Proxy != "" {
			t.Errorf("%s: got %+v, want one group of three names, and no proxy", origin, groups)
		}
	}
}

// awaitNetworks returns the painters of a row, once all their networks are recorded.
func (n *node) awaitNetworks(y int) (list board.Painters) {
	n.t.Helper()
	eventually(n.t, waitTimeout, "the networks of the painters", func() bool {
		n.ctl(&list, "painters", fmt.Sprintf("0,%d,9,1", y))
		return len(list.People) > 0 && !slices.ContainsFunc(list.People, func(p board.Painter) bool { return p.Network == "" })
	})
	list = board.Painters{}
	n.ctl(&list, "painters", fmt.Sprintf("0,%d,9,1", y)) // the groups of an earlier answer may lack the last record
	return list
}

// withOtherPage returns a copy of the program whose page has another hash, as that of the next release would.
func withOtherPage(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "placed")
	program := strings.ReplaceAll(readFile(t, placedBinary), "<!doctype html>", "<!DOCTYPE html>")
	syscall.ForkLock.RLock() // if another test's child inherited the open file, Linux would refuse to run it
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(program), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}
