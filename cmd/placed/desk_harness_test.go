package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/apidoc"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/admin"
)

const (
	deskPath = "/api/v1/desk"
	// allowedOrigin may place tiles, but not moderate.
	allowedOrigin = "https://friend.example"
)

// deskNode is a whole node on a store in memory, which it may share with others.
type deskNode struct {
	system   *actors.System
	member   *join.Node
	store    store.Store
	dir      string
	t        *testing.T
	url      string
	operator visitor
}

// startDeskNodes starts a cluster whose board has no cooldown.
func startDeskNodes(t *testing.T, count int) []*deskNode {
	t.Helper()
	core := mem.NewData()
	var nodes []*deskNode
	for range count {
		nodes = append(nodes, startDeskNode(t, mem.NewShared(core), nodes...))
		awaitServing(t, nodes)
	}
	settings := nodes[0].system.Reader.Settings().Settings
	settings.CooldownMs = 0
	record, err := nodes[0].system.Operator.ChangeSettings(t.Context(), settings.Version, settings, "setup", "")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range nodes {
		eventually(t, "the node to be ready", func() bool {
			return m.system.Reader.Readiness().Ready && m.system.Reader.Settings().Version == record.Version
		})
	}
	return nodes
}

// awaitServing waits until the members agree that all of them serve. Until then shards move, and a job can get the answer "unknown".
func awaitServing(t *testing.T, members []*deskNode) {
	t.Helper()
	for _, m := range members {
		eventually(t, "all members to serve", func() bool {
			seen := m.system.Operator.Cluster(t.Context()).Members
			return len(seen) == len(members) && !slices.ContainsFunc(seen, func(n board.NodeReport) bool { return !n.Serving })
		})
	}
}

// startDeskNode starts a node of a cluster. The store stands in for Cassandra.
func startDeskNode(t *testing.T, st store.Store, others ...*deskNode) *deskNode {
	t.Helper()
	args := []string{"--store cassandra --auth open --gossip-listen 127.0.0.1:0 --remote-listen 127.0.0.1:0"}
	args = append(args, "--allowed-origins", allowedOrigin)
	for _, other := range others {
		args = append(args, "--join", other.member.GossipAddress())
	}
	flags := parseServeFlags(t, strings.Join(append(args, freePorts...), " "))
	flags.DataDir = t.TempDir()
	log := slog.New(slog.DiscardHandler)
	config, err := flags.NodeConfig(log)
	if err != nil {
		t.Fatal(err)
	}
	config.Server.SessionKey = make([]byte, transport.SessionKeyBytes) // all nodes need the same
	config.Cassandra.Open = func(context.Context, *slog.Logger, prometheus.Registerer) (store.Store, error) {
		return st, nil
	}
	n, err := node.Start(t.Context(), config, node.Deps{Log: log}, &node.State{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	server := n.Server()
	// The server must stop after the node's context has ended. Otherwise the node keeps its port open for a restart,
	// and sessions that reconnect hang there.
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { server.Run(ctx) }) // unlike Serve, this ends without a drain
	t.Cleanup(func() { stop(); running.Wait() })
	return &deskNode{
		system: n.System(), member: n.Member(), store: st, dir: config.DataDir,
		t: t, url: "http://" + server.Addr().String(),
		operator: visitor{t: t, url: "http://" + server.AdminAddr().String(), token: config.Server.AdminToken},
	}
}

// visitor sends requests to one node as one person.
type visitor struct {
	t      *testing.T
	url    string
	token  string
	header http.Header
}

// at returns the same person on another node.
func (v visitor) at(n *deskNode) visitor {
	v.url = n.url
	return v
}

func (n *deskNode) signedOut() visitor { return visitor{t: n.t, url: n.url} }

func (n *deskNode) player(name string) visitor {
	n.t.Helper()
	v := n.signedOut()
	v.token = decodeReply[client.SignedIn](v.send("POST", "/api/login/"+name, "").want(200)).Token
	return v
}

// link gives a name a role and returns its new personal link.
func (n *deskNode) link(name string, role board.Role) string {
	n.t.Helper()
	body := fmt.Sprintf(`{"name":%q,"role":%q,"new_link":true,"by":"setup"}`, name, role)
	return decodeReply[client.Invitation](n.operator.send("POST", "/admin/v1/moderators", body).want(200)).Link
}

// useLink signs in with a personal link.
func (n *deskNode) useLink(link string) visitor {
	n.t.Helper()
	v := n.signedOut()
	v.token = decodeReply[client.SignedIn](v.send("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, link)).want(200)).Token
	return v
}

// staff gives a name a role, and signs in as that person.
func (n *deskNode) staff(name string, role board.Role) visitor {
	n.t.Helper()
	return n.useLink(n.link(name, role))
}

// reply is a response that was read to its end.
type reply struct {
	t       *testing.T
	request string
	status  int
	header  http.Header
	body    []byte
}

// send sends a request, and checks the response against docs/openapi.yaml if its path has no parameters. Any goroutine may call it.
func (v visitor) send(method, path, body string) reply {
	v.t.Helper()
	r := reply{t: v.t, request: method + " " + path + " " + body}
	req, _ := http.NewRequestWithContext(v.t.Context(), method, v.url+path, strings.NewReader(body))
	maps.Copy(req.Header, v.header)
	req.Header.Set("Content-Type", "application/json")
	if v.token != "" {
		req.Header.Set("Authorization", "Bearer "+v.token)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		v.t.Error(err)
		return r
	}
	defer res.Body.Close()
	r.status, r.header = res.StatusCode, res.Header
	if r.body, err = io.ReadAll(res.Body); err != nil {
		v.t.Error(err)
	}
	if operation := apiDocument(v.t).Operation(method + " " + req.URL.Path); operation != nil {
		if err := apidoc.CheckResponse(operation, res, r.body); err != nil {
			v.t.Errorf("%s: the response differs from docs/openapi.yaml: %v", r.request, err)
		}
	}
	return r
}

func apiDocument(t *testing.T) *apidoc.Document {
	return apidoc.Load(t, "../../docs/openapi.yaml")
}

// desk sends a request to a route of the desk.
func (v visitor) desk(method, path, body string) reply {
	v.t.Helper()
	return v.send(method, deskPath+path, body)
}

// want stops the test unless the reply has the status and contains the texts.
func (r reply) want(status int, texts ...string) reply {
	r.t.Helper()
	if r.status != status || slices.ContainsFunc(texts, func(text string) bool { return !bytes.Contains(r.body, []byte(text)) }) {
		r.t.Fatalf("%s: %d %.600s\nwant %d %q", r.request, r.status, r.body, status, texts)
	}
	return r
}

func decodeReply[T any](r reply) (v T) {
	r.t.Helper()
	if err := json.Unmarshal(r.body, &v); err != nil {
		r.t.Fatalf("%s: %v", r.request, err)
	}
	return v
}

// paint places a tile. It retries with the same key while the nodes hand over their partitions.
func (v visitor) paint(x, y, colour int) {
	v.t.Helper()
	v.header = http.Header{"Idempotency-Key": {rand.Text()}}
	eventually(v.t, "the tile to be placed", func() bool {
		return v.send("POST", "/api/v1/placements", fmt.Sprintf(`{"x":%d,"y":%d,"colour":%d}`, x, y, colour)).status == http.StatusOK
	})
}

func (v visitor) overview() admin.Overview {
	v.t.Helper()
	return decodeReply[admin.Overview](v.desk("GET", "/", "").want(200))
}

// change sends fields of a change of settings, based on the node's current version.
func (v visitor) change(fields string) reply {
	v.t.Helper()
	return v.desk("PUT", "/settings", fmt.Sprintf(`{"base":%d,%s}`, v.overview().Settings.Version, fields))
}

// log returns the log without the test's setup, oldest first, as "by what target".
func (v visitor) log() []string {
	v.t.Helper()
	var lines []string
	for _, e := range slices.Backward(decodeReply[[]moderation.LogEntry](v.desk("GET", "/log", "").want(200))) {
		if e.By != "setup" && e.Changes["sign_in"] == nil {
			lines = append(lines, e.By+" "+e.What+" "+e.Target+strings.Join(slices.Sorted(maps.Keys(e.Changes)), ","))
		}
	}
	return lines
}

// awaitRow waits until the tiles from (0, 0) to the right have the colours.
func (n *deskNode) awaitRow(colours ...board.Colour) {
	n.t.Helper()
	for x, colour := range colours {
		eventually(n.t, fmt.Sprintf("tile %d to have colour %d", x, colour), func() bool {
			tile, err := n.system.Reader.Tile(n.t.Context(), board.Point{X: x})
			return err == nil && tile.Colour == colour
		})
	}
}
