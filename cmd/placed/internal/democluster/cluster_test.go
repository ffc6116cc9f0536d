package democluster

import (
	"context"
	"log"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testwait"
)

var eventually = testwait.Within(time.Minute)

// TestMain lets this program stand in for a node. cmd/placed tests the demo with real nodes.
func TestMain(m *testing.M) {
	switch os.Args[len(os.Args)-1] {
	case "failing-child":
		log.Fatal("the cause")
	case "child":
		log.Fatal(runChild(context.Background()))
	}
	m.Run()
}

func runChild(ctx context.Context) error {
	link, err := ConnectToDemo(ctx)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	if err := link.ReportListening(ctx, Addresses{Players: listener.Addr().String()}); err != nil {
		return err
	}
	return http.Serve(listener, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
}

func newTestCluster(t *testing.T, child string) (_ *Cluster, news chan string) {
	news = make(chan string, NodesMax)
	c := New(Config{Command: []string{os.Args[0], child}, Dir: t.TempDir(), Tell: func(text string) { news <- text }})
	t.Cleanup(c.Close)
	return c, news
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

// TestImpatientClicks: quick clicks neither overload the laptop, nor fill the page, nor raise a false report.
func TestImpatientClicks(t *testing.T) {
	c, news := newTestCluster(t, "child")
	for range NodesMax {
		if _, err := c.Add(); err != nil {
			t.Fatal(err)
		}
	}
	_, err := c.Add()
	wantError(t, err, "at most 9 nodes")
	for number := range NodesMax {
		if err := c.Kill(number + 1); err != nil {
			t.Fatal(err)
		}
	}
	started, err := c.Add()
	if err != nil || !<-started {
		t.Fatalf("the tenth node did not start: %v", err)
	}
	eventually(t, "a short list", func() bool { return len(c.Nodes()) == endedListedMax+1 })
	wantError(t, c.Kill(11), "there is no node 11")
	for range 2 {
		if err := c.Kill(10); err != nil {
			t.Errorf("a double click on Kill: %v", err)
		}
	}
	wantError(t, c.Resume(10), "node 10 is killed")

	c.Close()
	_, err = c.Add()
	wantError(t, err, "stopping")
	if len(news) > 0 {
		t.Errorf("the demo has reported: %s", <-news)
	}
}

// TestFailedStart: the user learns why a node did not start.
func TestFailedStart(t *testing.T) {
	c, news := newTestCluster(t, "failing-child")
	started, err := c.Add()
	if err != nil || <-started {
		t.Fatalf("got %v, want a start that fails later", err)
	}
	if got := <-news; !strings.Contains(got, "Node 1 has failed") || !strings.Contains(got, "the cause") {
		t.Errorf("the demo has reported %q", got)
	}
	if got := c.Nodes(); !slices.Equal(got, []Node{{Number: 1, State: Stopped}}) {
		t.Errorf("got the nodes %+v", got)
	}
}
