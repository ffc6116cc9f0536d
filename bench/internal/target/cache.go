package target

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/test/kit/testcache"
)

// Cache is a running nginx or Varnish in front of a board.
type Cache struct {
	URL string

	child    *measure.Child
	dir      string
	balancer *httptest.Server // only with several nodes
}

// StartCache runs "nginx" or "varnish" with its file from the folder configs. With several nodes, its requests go to each in turn.
func StartCache(ctx context.Context, name, configs string, nodes []*Node) (_ *Cache, err error) {
	c := &Cache{}
	var log strings.Builder
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close()) // the log is complete only after this
			err = fmt.Errorf("start %s: %w\n%s", name, err, &log)
		}
	}()
	program, prepare := "nginx", testcache.Nginx
	if name == "varnish" {
		program, prepare = "varnishd", testcache.Varnish
	}
	if program, err = testcache.Find(program); err != nil {
		return nil, err
	}
	if c.dir, err = os.MkdirTemp("", "bench-cache-"); err != nil {
		return nil, err
	}
	ports, err := freePorts(1)
	if err != nil {
		return nil, err
	}
	origin := nodes[0].URL
	if len(nodes) > 1 {
		c.balancer = httptest.NewServer(alternate(nodes))
		origin = c.balancer.URL
	}
	o := testcache.Options{Configs: configs, Dir: c.dir, Listen: "127.0.0.1:" + ports[0], Node: strings.TrimPrefix(origin, "http://"), Connections: cacheConnections}
	args, err := prepare(o)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program, args...)
	cmd.Stderr = &log
	if c.child, err = measure.StartChild(cmd); err != nil {
		return nil, err
	}
	c.URL = "http://" + o.Listen
	return c, awaitReady(ctx, c.URL, c.child.Done())
}

// cacheConnections is how many connections nginx accepts. Further watchers fail.
const cacheConnections = 16_000

// alternate sends each request to the next node. If that node is down, the request fails.
func alternate(nodes []*Node) http.Handler {
	var count atomic.Uint64
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL = &url.URL{
				Scheme: "http", Host: strings.TrimPrefix(nodes[count.Add(1)%uint64(len(nodes))].URL, "http://"), Path: r.In.URL.Path, RawQuery: r.In.URL.RawQuery,
			}
			r.SetXForwarded()
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
}

// CPU returns the processor time that the cache and its worker processes have used so far. It needs Linux.
func (c *Cache) CPU() (total time.Duration) {
	workers, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", c.child.PID()))
	for text := range strings.FieldsSeq(fmt.Sprintf("%d %s", c.child.PID(), workers)) {
		pid, _ := strconv.Atoi(text)
		used, _ := measure.ProcessCPU(pid)
		total += used
	}
	return total
}

// Close stops the cache and removes its folder.
func (c *Cache) Close() (err error) {
	if c.child != nil {
		err = c.child.Stop(syscall.SIGTERM)
	}
	if c.balancer != nil {
		c.balancer.Close()
	}
	return errors.Join(err, os.RemoveAll(c.dir))
}
