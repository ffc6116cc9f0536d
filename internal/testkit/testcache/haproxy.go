package testcache

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// BalancerOptions describe one HAProxy.
type BalancerOptions struct {
	Config      string   // the text of docs/proxy/haproxy.cfg
	Dir         string   // a folder for the changed file
	Bind        string   // the arguments of "bind": host:port, and those for TLS if it is wanted
	Nodes       []string // host:port of each
	Connections int      // that HAProxy accepts
}

// HAProxy writes the configuration, and returns the arguments for haproxy.
func HAProxy(o BalancerOptions) ([]string, error) {
	const exampleServers = "\tserver node1 10.0.0.1:8080\n\tserver node2 10.0.0.2:8080\n\tserver node3 10.0.0.3:8080\n"
	var servers strings.Builder
	for i, node := range o.Nodes {
		fmt.Fprintf(&servers, "\tserver node%d %s\n", i+1, node)
	}
	config, err := replaceEach("haproxy.cfg", o.Config, map[string]string{
		"\tuser haproxy\n\tgroup haproxy\n":      "",
		"log /dev/log":                           "log stderr",
		"maxconn 100000":                         fmt.Sprint("maxconn ", o.Connections),
		":443 ssl crt /etc/ssl/placed/board.pem": o.Bind,
		exampleServers:                           servers.String(),
	})
	if err != nil {
		return nil, err
	}
	path := filepath.Join(o.Dir, "haproxy.cfg")
	return []string{"-db", "-f", path}, os.WriteFile(path, []byte(config), 0o600)
}
