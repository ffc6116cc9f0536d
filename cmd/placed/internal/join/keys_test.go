package join

import (
	"encoding/hex"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testwait"
)

var eventually = testwait.Within(time.Minute)

// TestGossipKeysReloadOnSIGHUP rotates the gossip key of two nodes by SIGHUP, in the three steps of
// docs/cluster-reference.md.
// They stay connected, and end up with only the new key. A file without keys changes nothing.
func TestGossipKeysReloadOnSIGHUP(t *testing.T) {
	dir, core := t.TempDir(), mem.NewData()
	write := func(file string, keys ...string) string {
		path := filepath.Join(dir, file)
		testfile.Write(t, path, strings.Join(keys, "\n")+"\n")
		return path
	}
	var logs []*testlog.Buffer
	join := func(keys string, others ...*Node) *Node {
		flags := Config{GossipListen: "127.0.0.1:0", RemoteListen: "127.0.0.1:0", KeysFile: keys}
		for _, other := range others {
			flags.Join = append(flags.Join, other.GossipAddress())
		}
		log := &testlog.Buffer{}
		logs = append(logs, log)
		config := actors.DefaultConfig()
		config.Node.Incarnation = uint64(len(logs))
		config.Store, config.Logger, config.Metrics = mem.NewShared(core), slog.New(slog.NewTextHandler(log, nil)), prometheus.NewRegistry()
		n, err := Start(t.Context(), flags, &config)
		if err != nil {
			t.Fatal(err)
		}
		n.reloadOnHangup()
		t.Cleanup(n.Close)
		return n
	}
	awaitMembers := func(members int, nodes ...*Node) {
		t.Helper()
		eventually(t, "the nodes to see each other", func() bool {
			for _, n := range nodes {
				if len(n.View().Members) != members {
					return false
				}
			}
			return true
		})
	}
	hangup := func(line string, times int) {
		t.Helper()
		own, err := os.FindProcess(os.Getpid())
		if err == nil {
			err = own.Signal(syscall.SIGHUP)
		}
		if err != nil {
			t.Fatal(err)
		}
		eventually(t, line, func() bool {
			for _, log := range logs {
				if strings.Count(log.String(), line) != times {
					return false
				}
			}
			return true
		})
	}
	old, next := hex.EncodeToString(make([]byte, 32)), strings.Repeat("5a", 32)
	keys := write("keys", old)
	a := join(keys)
	b := join(keys, a)
	awaitMembers(2, a, b)
	for i, step := range [][]string{{old, next}, {next, old}, {next}} {
		write("keys", step...)
		hangup("reloaded the gossip keys", i+1)
		awaitMembers(2, a, b)
	}
	write("keys", "no key")
	hangup("cannot reload the gossip keys", 1)

	outdated := join(write("old", old), a)
	c := join(write("next", next), a)
	awaitMembers(3, a, b, c)
	if n := len(outdated.View().Members); n != 1 {
		t.Errorf("a node with the old key sees %d members, want only itself", n)
	}
}
