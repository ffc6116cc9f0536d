//go:build integration

package browser

import (
	"errors"
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/placed-board/placed/test/kit/testprocess"
)

// browser is a running Chromium (browser-server.mjs).
type browser struct {
	process *testprocess.Process
	url     string // where a script connects
}

// browserPool lets scripts reuse browsers. A browser serves one script at a time, because all its pages share one
// clipboard. So the pool holds at most as many browsers as tests run in parallel.
type browserPool struct {
	mu   sync.Mutex // guards idle
	idle []browser
}

// browsers is the pool of all tests. TestMain stops it.
var browsers browserPool

// borrow returns the address of a browser that is the test's own until the test ends. node and chromium are paths.
func (p *browserPool) borrow(t *testing.T, node, chromium string) string {
	t.Helper()
	b, ok := p.takeIdle()
	if !ok {
		b = startBrowser(t, node, chromium)
	}
	t.Cleanup(func() {
		if t.Failed() { // the browser may be the cause, and must not fail the next test too
			if err := b.process.Stop(stopTimeout); err != nil {
				t.Error(err)
			}
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.idle = append(p.idle, b)
	})
	return b.url
}

// takeIdle removes a browser from the pool, if there is one.
func (p *browserPool) takeIdle() (browser, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return browser{}, false
	}
	b := p.idle[0]
	p.idle = p.idle[1:]
	return b, true
}

// stop ends all browsers. Call it after the last test.
func (p *browserPool) stop() (err error) {
	for _, b := range p.idle {
		err = errors.Join(err, b.process.Stop(stopTimeout))
	}
	return err
}

// startBrowser starts a browser that outlives the test.
func startBrowser(t *testing.T, node, chromium string) browser {
	t.Helper()
	cmd := exec.Command(node, "browser-server.mjs")
	cmd.Env = append(os.Environ(), "PLACED_CHROMIUM="+chromium)
	process, err := testprocess.Launch(cmd)
	if err != nil {
		t.Fatal(err)
	}
	printed, err := process.AwaitOutput(t.Context(), readyTimeout, `(ws://\S+)\n`)
	if err != nil {
		t.Fatal(errors.Join(err, process.Kill()))
	}
	return browser{process: process, url: printed[1]}
}
