// Package testacme runs a certificate authority and a DNS server on loopback. The authority is Pebble, the test server of Let's Encrypt.
package testacme

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"io"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// Authority is a Pebble process. It checks every challenge.
type Authority struct {
	Directory string         // URL
	RootFile  string         // the certificate of that URL, PEM
	Roots     *x509.CertPool // the same
	DNS       *DNS           // where it looks up names

	t          testing.TB
	config     string // path
	management string // URL
	client     *http.Client
	process    *testprocess.Process // the latest run
	log        testlog.Buffer       // of all runs
}

// Start runs an authority until the test ends. Its certificates are valid for lifetime. It sends its challenges to the port of the address plain.
func Start(t testing.TB, ports testport.Range, plain string, lifetime time.Duration) *Authority {
	t.Helper()
	dir, listen, management := t.TempDir(), ports.Free(t), ports.Free(t)
	pair := testcert.Written(t, dir)
	a := &Authority{
		Directory: "https://" + listen + "/dir", RootFile: pair.CertFile, Roots: pair.Trust().RootCAs, DNS: StartDNS(t),
		t: t, config: filepath.Join(dir, "pebble.json"), management: "https://" + management,
		client: &http.Client{Transport: &http.Transport{TLSClientConfig: pair.Trust(), DisableKeepAlives: true}},
	}
	config, err := json.Marshal(map[string]any{"pebble": map[string]any{
		"listenAddress": listen, "managementListenAddress": management, "certificate": pair.CertFile, "privateKey": pair.KeyFile,
		"httpPort": netip.MustParseAddrPort(plain).Port(),
		// Older versions read the first, newer ones the second.
		"certificateValidityPeriod": lifetime.Seconds(), "profiles": map[string]any{"default": map[string]any{"validityPeriod": lifetime.Seconds()}},
	}})
	if err == nil {
		err = os.WriteFile(a.config, config, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	a.launch()
	t.Cleanup(func() {
		a.Stop()
		if t.Failed() {
			t.Log(a.process.Report())
		}
	})
	a.awaitReady()
	return a
}

// Restart starts the authority at the same address. It has a new root then, and has forgotten all accounts.
func (a *Authority) Restart() {
	a.t.Helper()
	a.Stop()
	a.launch()
	a.awaitReady()
}

func (a *Authority) launch() {
	a.t.Helper()
	cmd := exec.Command("pebble", "-config", a.config, "-dnsserver", a.DNS.Address)
	cmd.Env = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=100"} // nothing is left to chance
	cmd.Stdout, cmd.Stderr = &a.log, &a.log
	process, err := testprocess.Launch(cmd)
	if err != nil {
		a.t.Fatalf("the ACME server Pebble is needed (%v): run `make deps`", err)
	}
	a.process = process
}

func (a *Authority) awaitReady() {
	a.t.Helper()
	err := a.process.Await(a.t.Context(), time.Minute, "Pebble to answer", func(context.Context) bool {
		return a.get(a.Directory) != nil && a.get(a.management+"/roots/0") != nil
	})
	if err != nil {
		a.t.Fatal(err)
	}
}

// Stop kills the authority, if it runs.
func (a *Authority) Stop() {
	if err := a.process.Kill(); err != nil {
		a.t.Error(err)
	}
}

// Orders returns the number of orders so far, including those before a restart.
func (a *Authority) Orders() int { return a.log.Count("Added order ") }

// Issuer returns the root of the certificates that the authority signs.
func (a *Authority) Issuer() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(a.get(a.management + "/roots/0"))
	return pool
}

// get returns the body at url, or nil.
func (a *Authority) get(url string) []byte {
	response, err := a.client.Get(url)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return body
}
