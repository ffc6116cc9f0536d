package main

import (
	"bytes"
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/test/kit/testport"
)

var otherSecret = cluster.Secret(bytes.Repeat([]byte{7}, 32)).Text()

// joinCommand waits for the node's join command, and returns what placed ctl prints.
func (s *testNode) joinCommand() string {
	s.t.Helper()
	eventually(s.t, "the join command", func() bool { return strings.Contains(s.stdout.String(), "\n  join ") })
	return s.mustCtl("cluster", "join-command").stdout
}

// TestJoinSecret follows a board that began alone: it gets an edge, and then a new secret. Its player stays signed in.
func TestJoinSecret(t *testing.T) {
	dir, remote := filepath.Join(t.TempDir(), "data"), testport.Command.Free(t)
	startOwner := func(flags ...string) *testNode {
		t.Setenv("PLACED_DATA_DIR", dir)
		defer os.Unsetenv("PLACED_DATA_DIR") // the edge has a directory of its own
		return startServe(t, append(flags, "--cooldown", "0s")...)
	}
	owner := startOwner()
	player := owner.login("ann")
	failsWith(t, owner.ctl("cluster", "join-command"), "--cluster-host")
	owner.stop()

	withEdges := []string{"--cluster-host", "127.0.0.1", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote}
	owner = startOwner(withEdges...)
	command := owner.joinCommand()
	if output := owner.stdout.String() + owner.stderr.String(); strings.Contains(output, "placed1_") {
		t.Errorf("the secret is in the log:\n%s", output)
	}
	file := tempFile(t, "join-secret", command)
	edge := startServe(t, "--edge-of", remote, "--join-secret-file", file)
	player.URL = edge.board
	place(t, player, client.PostRequest{X: 1, Y: 1, Colour: 3})

	owner.stop()
	if err := os.Remove(filepath.Join(dir, datadir.JoinKeyFile)); err != nil {
		t.Fatal(err)
	}
	owner = startOwner(withEdges...)
	eventually(t, "the edge with the old secret to exit", func() bool { return len(edge.code) > 0 })
	if code := edge.stop(); code != 1 {
		t.Errorf("the edge ended with code %d", code)
	}
	wantContains(t, edge.stderr.String(), "--edge-of "+remote+": that node has another join secret", "placed ctl cluster join-command")
	writeText(t, file, owner.joinCommand())
	edge = startServe(t, "--edge-of", remote, "--join-secret-file", file)
	defer edge.stop() // before its owner, or it waits to say that it leaves
	player.URL = edge.board
	place(t, player, client.PostRequest{X: 2, Y: 2, Colour: 3})
}

// TestJoinCommandRepeatsTheSetup: an edge serves the board as its owner does, or the operator learns what it still needs.
func TestJoinCommandRepeatsTheSetup(t *testing.T) {
	const jwtSecret = "a secret of the identity provider, long enough"
	t.Setenv("PLACED_JWT_SECRET", jwtSecret)
	t.Setenv("PLACED_BASE_PATH", "/board")
	remote, webhooks := testport.Command.Free(t), tempFile(t, "webhooks", "[]")
	owner := startServe(t, "--store", "mem", "--title", "Party", "--cluster-host", "127.0.0.1", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote,
		"--auth", "jwt", "--jwt-alg", "HS256", "--jwt-issuer", "our-provider", "--jwt-audience", "board", "--secure-cookies",
		"--trusted-proxies", "10.0.0.0/8,10.1.1.1", "--unlimited=", "--auth-recheck", "90s", "--webhooks-file", webhooks)
	command, notes, _ := strings.Cut(owner.joinCommand(), "\n")
	wantContains(t, command, " --base-path=/board", " --jwt-issuer=our-provider", " --secure-cookies=true", " --trusted-proxies=10.0.0.0/8,10.1.1.1/32", " --unlimited= ")
	wantContains(t, notes, "copy these files to that machine: "+webhooks, "variables, as on this node: PLACED_JWT_SECRET")
	if strings.Contains(command+notes, jwtSecret) {
		t.Errorf("another secret is in %s", command)
	}

	words := strings.Fields(command)
	variable, secret, _ := strings.Cut(words[0], "=")
	t.Setenv(variable, secret)
	t.Setenv("PLACED_BASE_PATH", "")
	edge := startPlaced(t, words[2:]...)
	defer edge.stop()
	if !strings.HasSuffix(edge.board, "/board") || getStatus(edge.board+"/api/v1/config") != http.StatusOK {
		t.Errorf("the edge does not serve the board at %s", edge.board)
	}
}

// TestListenersBetweenNodes: one address sets both listeners, and a node that joins with a secret needs none.
func TestListenersBetweenNodes(t *testing.T) {
	t.Setenv(serve.JoinSecretVariable, otherSecret)
	for flags, want := range map[string]string{
		"--cluster-host [::1]":                                 "[::1]:7946 [::1]:7947",
		"--cluster-host 127.0.0.2 --remote-listen 127.0.0.2:1": "127.0.0.2:7946 127.0.0.2:1",
		"--join " + testport.Command.Free(t):                   "127.0.0.1:7946 127.0.0.1:7947",
	} {
		var c serve.Command
		if _, err := kong.Must(&c).Parse(strings.Fields(flags)); err != nil { // only parses: nothing is started
			t.Fatal(err)
		}
		if got := c.GossipListen + " " + c.RemoteListen; got != want {
			t.Errorf("%s: got %s, want %s", flags, got, want)
		}
	}
}

// TestJoinMistakes: each mistake gets one line that says what to do.
func TestJoinMistakes(t *testing.T) {
	shared := tempFile(t, "shared", otherSecret)
	if err := os.Chmod(shared, 0o644); err != nil {
		t.Fatal(err)
	}
	edge := "--edge-of " + testport.Command.Free(t)
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout) // ends a node that starts
	defer cancel()
	for _, c := range []struct {
		secret, flags string
		code          int
		want          string
	}{
		{otherSecret[:60], edge, 1, "PLACED_JOIN_SECRET: the join secret is cut short"},
		{"", edge + " --join-secret-file " + tempFile(t, "empty", ""), 1, "not a join secret"},
		{"", edge + " --join-secret-file " + shared, 1, "chmod o="},
		{otherSecret, edge + " --insecure", 2, "leave out either"},
		{otherSecret, "--store cassandra --cassandra-hosts " + testport.Command.Free(t), 1, "PLACED_SESSION_KEY has another one"},
		{"", "--cluster-host 127.0.0.1:7947", 2, "write it like 10.0.0.1"},
		{"", "--store mem --gossip-listen 127.0.0.1:0 --advertise 127.0.0.1:17947", 2, "--advertise-remote-port"},
		{
			"", "--store mem --gossip-listen 127.0.0.1:0 --remote-listen 127.0.0.1:0 --advertise-gossip-port 17946",
			1, "give it a fixed port",
		},
	} {
		t.Setenv(serve.JoinSecretVariable, c.secret)
		args := slices.Concat(freePorts, []string{"--data-dir", t.TempDir()}, strings.Fields(c.flags))
		wantExit(t, runPlaced(ctx, args...), c.code, c.want)
	}
}
