//go:build integration

package browser

import (
	"context"
	"errors"
	"flag"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
)

var onCluster = flag.Bool("cluster", false, "replace each server by three nodes on Cassandra, behind a proxy")

const clusterNodes = 3

// cluster stands in for a server. Its proxy sends each request to the next node, so no request finds the memory of
// the node that has answered the one before.
type cluster struct {
	nodes []*server
	flags [][]string // of each node. They override the server's flags

	address string       // of the proxy
	proxy   *http.Server // nil while the cluster is stopped
	sent    atomic.Int64 // requests through the proxy
}

// newCluster returns a cluster that serves the URL of s. The first node has the folder and the admin listener of s.
func newCluster(t *testing.T, s *server) *cluster {
	t.Helper()
	c := &cluster{address: strings.TrimPrefix(s.url, "http://")}
	var gossip []string
	for range clusterNodes {
		gossip = append(gossip, testport.Browser.Free(t))
	}
	shared := []string{
		"--store=cassandra", "--cassandra-hosts", cassandratest.SharedAddr(t), "--create-schema",
		"--cassandra-keyspace", cassandratest.NewKeyspace(), "--join", strings.Join(gossip, ","),
	}
	for i := range clusterNodes {
		listen := testport.Browser.Free(t)
		node := &server{program: s.program, url: "http://" + listen, admin: s.admin, data: s.data, log: s.log}
		flags := []string{"--listen", listen, "--gossip-listen", gossip[i], "--remote-listen", testport.Browser.Free(t)}
		if i > 0 {
			node.data = t.TempDir()
			admin := testport.Browser.Free(t)
			node.admin = "http://" + admin
			flags = append(flags, "--data-dir", node.data, "--admin-listen", admin)
		}
		c.nodes = append(c.nodes, node)
		c.flags = append(c.flags, slices.Concat(shared, flags))
	}
	return c
}

// start runs the nodes with the server's flags, and then the proxy.
func (c *cluster) start(ctx context.Context, serverFlags []string) error {
	for i, node := range c.nodes {
		node.args = slices.Concat(serverFlags, c.flags[i])
		if i > 0 {
			if err := copySessionKey(c.nodes[0], node); err != nil {
				return err
			}
		}
		if err := node.start(ctx); err != nil {
			return err
		}
	}
	listener, err := net.Listen("tcp", c.address)
	if err != nil {
		return err
	}
	c.proxy = &http.Server{Handler: &httputil.ReverseProxy{Rewrite: c.toNextNode}}
	go c.proxy.Serve(listener)
	return nil
}

func copySessionKey(from, to *server) error {
	key, err := os.ReadFile(filepath.Join(from.data, "session-key"))
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(to.data, "session-key"), key, 0o600)
}

// toNextNode directs a request. It keeps the client's address as it is, because some scripts play a proxy themselves.
func (c *cluster) toNextNode(r *httputil.ProxyRequest) {
	node := c.nodes[c.sent.Add(1)%clusterNodes]
	r.Out.URL.Scheme, r.Out.URL.Host = "http", strings.TrimPrefix(node.url, "http://")
	r.Out.Header["X-Forwarded-For"] = r.In.Header["X-Forwarded-For"]
}

// end closes the proxy's port, and ends all nodes at the same time.
func (c *cluster) end(endProcess func(*testprocess.Process) error) (err error) {
	if c.proxy != nil {
		err = c.proxy.Close()
		c.proxy = nil
	}
	ended := make(chan error)
	for _, node := range c.nodes {
		go func() { ended <- node.end(endProcess) }()
	}
	for range c.nodes {
		err = errors.Join(err, <-ended)
	}
	return err
}
