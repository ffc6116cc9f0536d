package main

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestEdgeOfAnotherVersion: an edge that would misread its owner's messages exits, and names both versions.
func TestEdgeOfAnotherVersion(t *testing.T) {
	config := cluster.DefaultConfig()
	config.GossipListen, config.RemoteListen, config.Board, config.Protocol, config.Incarnation = "127.0.0.1:0", "127.0.0.1:0", "board", 99, 1
	config.Logger, config.Metrics, config.Receive = slog.New(slog.DiscardHandler), prometheus.NewRegistry(), func(string, []byte) {}
	config.Calls = map[string]cluster.Handler{"info": func(context.Context, []byte) ([]byte, error) {
		return []byte(`{"protocol": "99.1.2", "version": "v9.0.0", "added_later": true}`), nil
	}}
	owner, err := cluster.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer owner.Leave()
	var out testlog.Buffer
	code := run(t.Context(), []string{"--edge-of", owner.Address(), "--data-dir", t.TempDir(), "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"}, &out, &out)
	if code != 1 || !strings.Contains(out.String(), "the owner runs placed v9.0.0 (protocol 99.1.2), and this edge "+version()) {
		t.Errorf("exit code %d: %s", code, out.String())
	}
}

// TestEdgeStartsBeforeItsOwner: a waiting edge is alive, so that no supervisor kills it. It says what it waits for, and then serves.
func TestEdgeStartsBeforeItsOwner(t *testing.T) {
	dir, cert := t.TempDir(), testcert.Written(t, t.TempDir())
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	public, admin, remote := testport.Command.Free(t), testport.Command.Free(t), testport.Command.Free(t)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan result)
	go func() {
		ended <- runPlaced(ctx, "--edge-of", remote, "--data-dir", dir, "--listen", public, "--admin-listen", admin,
			"--tls-cert", cert.CertFile, "--tls-key", cert.KeyFile, "--base-path", "/board")
	}()
	defer func() {
		cancel()
		if r := <-ended; r.code != 0 {
			t.Errorf("the edge ended with %+v", r)
		}
	}()
	url := "https://" + public
	eventually(t, "the edge to be alive", func() bool { return getStatus(url+"/livez") == http.StatusOK })
	for path, want := range map[string]int{"/board/livez": 200, "/readyz": 503, "/board/api/v1/config": 503} {
		if got := getStatus(url + path); got != want {
			t.Errorf("%s: got status %d, want %d", path, got, want)
		}
	}
	failsWith(t, runPlaced(ctx, "ctl", "--admin", "http://"+admin, "--data-dir", dir, "status"), "waiting for its owner")
	startServe(t, "--store", "mem", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	eventually(t, "the edge to be ready", func() bool { return getStatus(url+"/readyz") == http.StatusOK })
}
