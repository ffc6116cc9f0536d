package testcache

import "fmt"

// BalancerNodesMax is how many nodes docs/proxy/haproxy.cfg takes.
const BalancerNodesMax = 9

// BalancerEnv returns the environment variables with which any user can run docs/proxy/haproxy.cfg.
// bind is host:port, followed by HAProxy's arguments for TLS if it is wanted.
// HAProxy connects from the IP address source to the nodes, each of which is host:port.
func BalancerEnv(bind, source string, nodes []string) []string {
	env := []string{"BALANCER_BIND=" + bind, "BALANCER_ADDRESS=" + source, "BALANCER_KEEP_USER=yes"}
	for i, node := range nodes {
		env = append(env, fmt.Sprintf("BALANCER_NODE%d=%s", i+1, node))
	}
	return env
}
