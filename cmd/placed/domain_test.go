package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestDomainChangesDefaults: --domain changes only what the user has not set, even if the user's value is the usual default. It only parses.
func TestDomainChangesDefaults(t *testing.T) {
	for _, c := range []struct{ variable, args, want string }{
		{"", "", "localhost:8080  false 2000 1000 500"},
		{"", "--domain https://Board.test/", ":443 https://board.test true 800 400 200"},
		{"PLACED_DOMAIN=board.test", "serve --base-path /b", ":443 https://board.test/b true 800 400 200"},
		{"PLACED_SIGN_INS_PER_HOUR=500", "--domain board.test --requests-per-second 1000", ":443 https://board.test true 800 1000 500"},
		{
			"PLACED_LISTEN=localhost:8080", "--domain board.test --public-url https://board.test:8443 --secure-cookies=no --connections-per-address 5",
			"localhost:8080 https://board.test:8443 false 5 400 200",
		},
	} {
		t.Run(c.variable+" "+c.args, func(t *testing.T) {
			if name, value, ok := strings.Cut(c.variable, "="); ok {
				t.Setenv(name, value)
			}
			s := parseServeFlags(t, c.args)
			if got := fmt.Sprintln(s.Listen, s.PublicURL, s.SecureCookies, s.ConnectionsPerAddress, s.RequestsPerSecond, s.SignInsPerHour); got != c.want+"\n" {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func parseServeFlags(t *testing.T, args string) serve.Command {
	t.Helper()
	parser, err := newParser(t.Context(), terminal.NewStreams(io.Discard, io.Discard))
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := parser.Parse(strings.Fields(args))
	if err != nil {
		t.Fatal(err)
	}
	return parsed.Selected().Target.Interface().(serve.Command)
}

// domainArgs returns flags that keep a node with --domain on loopback. Its authority and DNS server are a port that never answers.
func domainArgs(t *testing.T, dir string) (args []string, taken string) {
	t.Helper()
	ln := testport.Listen(t)
	taken = ln.Addr().String()
	return slices.Concat(freePorts, []string{
		"--data-dir", dir, "--domain", "board.test", "--http-listen", "127.0.0.1:0", "--acme-directory", "https://" + taken, "--domain-resolver", taken,
	}), taken
}

// TestWrongDomainUsage: flags that cannot work with --domain get a one-line reason, before anything is written.
func TestWrongDomainUsage(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	args, taken := domainArgs(t, dir)
	for flags, want := range map[string]string{
		"--domain 127.0.0.1":             "IP address",
		"--tls-cert c --tls-key k":       "gets its own certificate",
		"--edge-of " + taken:             "one node",
		"--public-url http://board.test": "https://",
		"--http-listen 80":               "--http-listen",
		"--acme-directory " + taken:      "--acme-directory",
		"--acme-ca " + os.DevNull:        "no certificate",
		"--domain-resolver somewhere":    "--domain-resolver",

		"--listen " + taken + " --http-listen " + taken:                            "both",
		"--store cassandra --gossip-listen 127.0.0.1:0 --cassandra-hosts " + taken: "one node",
	} {
		r := runPlaced(canceled(t), slices.Concat(args, strings.Fields(flags))...)
		if r.code != 2 || !isOneLine(r.stderr) || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: got %+v, want exit code 2 and one line with %q", flags, r, want)
		}
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the data directory was made")
	}
}

func TestDomainPortInUse(t *testing.T) {
	args, taken := domainArgs(t, t.TempDir())
	for _, flag := range []string{"--listen", "--http-listen"} {
		r := runPlaced(t.Context(), slices.Concat(args, []string{"--store", "mem", flag, taken})...)
		if r.code != 1 || !strings.Contains(r.stderr, "Stop the other web server") || !strings.Contains(r.stderr, flag) {
			t.Errorf("%s: got %+v", flag, r)
		}
	}
}
