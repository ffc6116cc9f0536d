//go:build integration && unix

package system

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
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// TestBotCommands runs the shell commands of docs/bots.md.
func TestBotCommands(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--cooldown", "1h")
	place, listen, _ := botCommands(t, n)
	shell := func(script string) *exec.Cmd { return example(t, []string{"sh", "-ec", script}, "", "") }
	listener := testprocess.Start(t, shell("exec "+listen), syscall.SIGKILL)
	awaitOutput(t, listener, "id: ")
	if out, err := shell(place).Output(); err != nil || !strings.Contains(string(out), `"verdict"`) {
		t.Fatalf("%v: %s", err, out)
	}
	awaitOutput(t, listener, `"x":1,"y":2,"colour":5,"user":"my-bot"`)
	if out, _ := shell(place).Output(); !strings.Contains(string(out), `"code":"cooldown"`) {
		t.Errorf("the same commands again: got %s, want the cooldown", out)
	}
}

// botCommands returns the blocks of shell commands in docs/bots.md, with the address of a node.
func botCommands(t *testing.T, n *node) (place, listen, generate string) {
	t.Helper()
	page := strings.ReplaceAll(readFile(t, "../../docs/bots.md"), "http://localhost:8080", n.url)
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(page, -1)
	if len(blocks) != 3 {
		t.Fatalf("found %d blocks of commands, want three: to place, to listen and to generate clients", len(blocks))
	}
	return blocks[0][1], blocks[1][1], blocks[2][1]
}

// TestPainters runs each painter through a proxy that loses one answer. Each tile of the heart must be placed once.
func TestPainters(t *testing.T) {
	t.Parallel()
	for language, command := range examples(t, "painter") {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			n := startNode(t, "--cooldown", "20ms")
			var answers atomic.Int32
			proxy := proxyTo(t, n, func(res *http.Response) error {
				if res.Request.Method == http.MethodPost && answers.Add(1) == 2 { // the Go client has tests of its own for the websocket
					return errors.New("the answer is lost")
				}
				return nil
			})
			me, err := n.api().Login(t.Context(), "painter")
			if err != nil {
				t.Fatal(err)
			}
			if out, err := example(t, command, proxy.URL, me.Token).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			awaitPlacements(t, n, "painter", 11)

			n.set("--frozen")
			eventually(t, waitTimeout, "the freeze", func() bool { return n.settings().Frozen })
			if out, err := example(t, command, proxy.URL, me.Token).CombinedOutput(); err == nil || !strings.Contains(string(out), "The board is frozen.") {
				t.Errorf("on a frozen board: %v: %s", err, out)
			}
		})
	}
}

// TestListeners cuts each listener off while a tile is placed. It must print every placement once.
func TestListeners(t *testing.T) {
	t.Parallel()
	for language, command := range examples(t, "listener") {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			n := startNode(t, "--cooldown", "0s")
			var connected, cut atomic.Bool
			proxy := proxyTo(t, n, func(res *http.Response) error {
				if cut.Load() {
					return errors.New("the listener is cut off")
				}
				connected.Store(res.StatusCode == http.StatusOK)
				return nil
			})
			ann, want := n.connect(client.Options{Name: "ann"}), ""
			place := func(x int) {
				if _, err := ann.Place(t.Context(), board.Point{X: x, Y: 2}, 5); err != nil {
					t.Fatal(err)
				}
				want += fmt.Sprintf("ann placed colour 5 at (%d,2)\n", x)
			}
			listener := testprocess.Start(t, example(t, command, proxy.URL, ""), syscall.SIGKILL)
			eventually(t, waitTimeout, "the listener to connect", connected.Load)
			place(1)
			awaitOutput(t, listener, want)

			cut.Store(true)
			proxy.CloseClientConnections()
			// Once this stream has the placement, a listener that does not resume has missed it.
			for _, err := range n.api().Events(t.Context(), client.EventOptions{OnPosition: func(string) { place(2) }}) {
				if err != nil {
					t.Fatal(err)
				}
				break
			}
			cut.Store(false)
			place(3)
			awaitOutput(t, listener, "(3,2)\n")
			if heard := listener.Stdout.String(); heard != want {
				t.Errorf("it printed\n%swant\n%s", heard, want)
			}
		})
	}
}

func awaitOutput(t *testing.T, listener *testprocess.Process, text string) {
	t.Helper()
	if _, err := listener.AwaitOutput(t.Context(), waitTimeout, regexp.QuoteMeta(text)); err != nil {
		t.Fatal(err)
	}
}

// examples returns the command line of an example in each language.
func examples(t *testing.T, name string) map[string][]string {
	t.Helper()
	built, err := testprogram.Build(filepath.Join(t.TempDir(), name), "github.com/placed-board/placed/examples/go/"+name)
	if err != nil {
		t.Fatal(err)
	}
	node, err := testprogram.Find("node")
	if err != nil {
		t.Fatalf("%v: run `make deps`", err)
	}
	return map[string][]string{
		"Python":     {findProgram(t, "python3"), "../../examples/python/" + name + ".py"},
		"JavaScript": {node, "../../examples/javascript/" + name + ".mjs"},
		"Go":         {built},
	}
}

// exampleTimeout only ends a program that hangs. On a busy machine, generating the Python client takes over two minutes.
const exampleTimeout = 10 * time.Minute

// example returns the command of an example. It is killed at the end of the test, or if it hangs.
func example(t *testing.T, command []string, boardURL, token string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), exampleTimeout)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	testprocess.SignalOnParentDeath(cmd, syscall.SIGKILL)
	cmd.Env = append(os.Environ(), "BOARD="+boardURL, "TOKEN="+token)
	return cmd
}

// proxyTo starts a proxy in front of a node. It answers 502 if the node fails, or if check returns an error.
func proxyTo(t *testing.T, n *node, check func(*http.Response) error) *httptest.Server {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: hostOf(n.url)})
	proxy.ModifyResponse = func(res *http.Response) error {
		if agent := res.Request.UserAgent(); !strings.HasPrefix(agent, "placed-") {
			t.Errorf("%s has the User-Agent %q, which CDNs may refuse", res.Request.URL.Path, agent)
		}
		return check(res)
	}
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server
}

// awaitPlacements waits until a user's history has the given number of tiles. None may appear twice.
func awaitPlacements(t *testing.T, n *node, user board.UserID, want int) {
	t.Helper()
	eventually(t, waitTimeout, "the placements of "+string(user), func() bool {
		page, err := n.api().UserHistory(t.Context(), user, "", 100)
		tiles := map[board.Point]bool{}
		for _, item := range page.Items {
			tiles[board.Point{X: item.X, Y: item.Y}] = true
		}
		if len(tiles) != len(page.Items) {
			t.Fatalf("a tile was placed twice: %+v", page.Items)
		}
		return err == nil && len(tiles) == want
	})
}
