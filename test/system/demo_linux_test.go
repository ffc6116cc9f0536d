//go:build integration

package system

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store/cassandra"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// demoTimeout only ends a demo that hangs.
const demoTimeout = 3 * time.Minute

// clusterDemo is a running placed demo with two nodes.
type clusterDemo struct {
	*testprocess.Process
	t       *testing.T
	temp    string // its TMPDIR and its working directory
	route   string // the URL of the counter and the buttons
	browser *http.Client
	admin   *client.Admin
}

func startClusterDemo(t *testing.T, flags ...string) *clusterDemo {
	jar, _ := cookiejar.New(nil)
	d := &clusterDemo{t: t, temp: t.TempDir(), browser: &http.Client{Jar: jar}}
	cmd := exec.Command(placedBinary, append([]string{"demo", "--nodes=2", "--listen=127.0.0.1:0"}, flags...)...)
	cmd.Dir, cmd.Env = d.temp, []string{"TMPDIR=" + d.temp}
	d.Process = testprocess.Start(t, cmd, syscall.SIGTERM)
	printed, err := d.AwaitOutput(t.Context(), demoTimeout, `(?s)operator +(\S+).*--admin (\S+) --data-dir (\S+) `)
	if err != nil {
		t.Fatal(err)
	}
	testrequest.Do(t, d.browser, "GET", printed[1], "")
	d.route = printed[2] + "/admin/v1/regions/map/demo"
	token := strings.TrimSpace(readFile(t, filepath.Join(printed[3], "admin-token")))
	d.admin = &client.Admin{URL: printed[2], Token: token}
	return d
}

func (d *clusterDemo) press(action string, number int) {
	d.t.Helper()
	request := fmt.Sprintf(`{"action": %q, "number": %d}`, action, number)
	response, body := testrequest.Do(d.t, d.browser, "POST", d.route, request)
	if response.StatusCode != http.StatusNoContent {
		d.t.Fatalf("%s: %s %s", request, response.Status, body)
	}
}

// awaitAccepted waits until the counter has risen by a number. No tile may be lost or extra.
func (d *clusterDemo) awaitAccepted(count int) {
	d.t.Helper()
	goal := 0
	eventually(d.t, demoTimeout, fmt.Sprint(count, " accepted tiles"), func() bool {
		var report struct {
			Tiles struct {
				Accepted, Lost, Extra int
				Current               bool
			}
		}
		_, body := testrequest.Do(d.t, d.browser, "GET", d.route, "")
		if err := json.Unmarshal(body, &report); err != nil || report.Tiles.Lost+report.Tiles.Extra > 0 {
			d.t.Fatalf("got %s, %v", body, err)
		}
		goal = cmp.Or(goal, report.Tiles.Accepted+count)
		return report.Tiles.Current && report.Tiles.Accepted >= goal
	})
}

// countProcesses counts the demo's live processes, which it recognises by their working directory.
func (d *clusterDemo) countProcesses() (count int) {
	links, _ := filepath.Glob("/proc/[0-9]*/cwd")
	for _, link := range links {
		if dir, _ := os.Readlink(link); dir == d.temp {
			count++
		}
	}
	return count
}

// interrupt presses Ctrl-C. The demo must end silently, and leave no process and no file.
func (d *clusterDemo) interrupt() {
	d.t.Helper()
	if err := d.Signal(syscall.SIGINT); err != nil {
		d.t.Fatal(err)
	}
	if code, err := d.AwaitExit(demoTimeout); code != 0 || err != nil || d.Stderr.String() != "" {
		d.t.Errorf("got the exit code %d, %v and %q, want a silent end", code, err, d.Stderr.String())
	}
	if files, _ := os.ReadDir(d.temp); len(files) > 0 || d.countProcesses() > 0 {
		d.t.Errorf("the demo has left %d processes and the files %v", d.countProcesses(), files)
	}
}

// TestClusterDemoCleansUp: Ctrl-C also ends a node that is frozen, and one that is starting.
func TestClusterDemoCleansUp(t *testing.T) {
	d := startClusterDemo(t)
	d.awaitAccepted(100)
	if got := d.countProcesses(); got != 3 {
		t.Errorf("got %d processes, want the demo and two nodes", got)
	}
	d.press("freeze", 1)
	d.press("add", 0)
	d.interrupt()
}

// TestKilledClusterDemoLeavesNoNode: the nodes do not outlive the demo.
func TestKilledClusterDemoLeavesNoNode(t *testing.T) {
	d := startClusterDemo(t)
	if err := d.Kill(); err != nil {
		t.Fatal(err)
	}
	eventually(t, demoTimeout, "the nodes to end", func() bool { return d.countProcesses() == 0 })
}

// TestClusterDemoOnCassandra: the demo runs in a keyspace of its own, and drops it at the end.
func TestClusterDemoOnCassandra(t *testing.T) {
	config := cassandra.DefaultConfig()
	config.Hosts = []string{cassandratest.SharedAddr(t)}
	d := startClusterDemo(t, "--cassandra-hosts", config.Hosts[0], "--cassandra-keyspace", "real")
	config.Keyspace = regexp.MustCompile(`real_demo_\w+`).FindString(d.Stdout.String())
	if status, err := d.admin.Status(t.Context()); err != nil || status.Store != "cassandra" {
		t.Errorf("got the status %+v, %v", status, err)
	}
	d.press("kill", 1)
	d.awaitAccepted(150)
	st, err := cassandra.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	st.Close()

	d.interrupt()
	if _, err := cassandra.Open(t.Context(), config); err == nil || !strings.Contains(err.Error(), "--create-schema") {
		t.Errorf("got %v, want a missing keyspace", err)
	}
}
