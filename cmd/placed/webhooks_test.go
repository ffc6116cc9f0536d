package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

const hookKey = "a key of at least 24 bytes"

// hookServer takes signed JSON at /hush/json. At /hush/moved it redirects there, and elsewhere it answers 404.
type hookServer struct {
	url    string
	mu     sync.Mutex
	bodies []string
}

func startHookServer(t *testing.T) *hookServer {
	h, mux := &hookServer{}, http.NewServeMux()
	mux.Handle("/hush/moved", http.RedirectHandler("/hush/json", http.StatusTemporaryRedirect))
	mux.HandleFunc("POST /hush/json", func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mac := hmac.New(sha256.New, []byte(hookKey))
		io.WriteString(mac, r.Header.Get("webhook-id")+"."+r.Header.Get("webhook-timestamp")+"."+string(body))
		if user, password, _ := r.BasicAuth(); user+password != "botpw" || r.Header.Get("webhook-signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)) {
			t.Errorf("a wrong signature or password: %v %s", r.Header, body)
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.bodies = append(h.bodies, string(body))
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	h.url = strings.Replace(server.URL, "//", "//bot:pw@", 1)
	return h
}

// list returns a webhooks file with the working receiver, and one of Discord's kind at another path.
func (h *hookServer) list(otherPath string) string {
	return fmt.Sprintf(`[{"url": "%[1]s/hush/json", "secret": "whsec_%s"}, {"url": "%[1]s/hush/%[3]s", "service": "discord", "name": "mods"}]`,
		h.url, base64.StdEncoding.EncodeToString([]byte(hookKey)), otherPath)
}

// received returns the types of all messages, sorted, and their bodies.
func (h *hookServer) received() (types []string, bodies string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, body := range h.bodies {
		var m struct{ Type string }
		json.Unmarshal([]byte(body), &m)
		types = append(types, m.Type)
	}
	slices.Sort(types)
	return types, strings.Join(h.bodies, "\n")
}

// TestWebhooksOfTwoNodes: a channel hears of each event once, whichever node it came through, and not again after a restart.
func TestWebhooksOfTwoNodes(t *testing.T) {
	hooks, remote := startHookServer(t), testport.Command.Free(t)
	t.Setenv("PLACED_WEBHOOKS", hooks.list("gone"))
	t.Setenv("PLACED_PUBLIC_URL", "https://board.example.org/")
	owner := startServe(t, "--width", "100", "--height", "100", "--public-metrics", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	t.Setenv("PLACED_DATA_DIR", owner.dir) // the edge needs the owner's session key
	edge := startServe(t, "--public-metrics", "--edge-of", remote)
	place(t, owner.login("eve"), client.PostRequest{X: 1, Y: 1, Colour: 3})
	ann := (&deskNode{t: t, url: edge.board}).player("ann")
	eventually(t, "the edge to know the tile", func() bool {
		return ann.send("POST", "/api/v1/reports", `{"x":1,"y":1,"reason":"picture"}`).status == http.StatusAccepted
	})
	edge.mustCtl("settings", "set", "--title", "Spring")
	edge.planSoon("--frozen")
	eventually(t, "two messages", func() bool { types, _ := hooks.received(); return len(types) >= 2 })
	eventually(t, "the warning about the deleted webhook", func() bool {
		return strings.Contains(owner.mustCtl("status").stdout+edge.mustCtl("status").stdout, "the webhook mods failed: it answered 404")
	})
	shown := owner.metrics() + edge.metrics() + owner.stderr.String() + edge.stderr.String() + owner.stdout.String()
	if wantContains(t, shown, `placed_webhook_failing{webhook="mods"} 1`, "no longer exists"); strings.Contains(shown, "hush") {
		t.Errorf("a URL is shown: %s", shown)
	}
	edge.stop()
	owner.stop()

	again := startServe(t)
	again.mustCtl("settings", "set", "--no-frozen")
	again.stop() // sends what is left
	types, bodies := hooks.received()
	if want := []string{"board.closed", "board.opened", "reports.created"}; !slices.Equal(types, want) {
		t.Errorf("got %q, want %q", types, want)
	}
	wantContains(t, bodies, `"url":"https://board.example.org/?desk=reports"`, `"painter":"eve"`, `"title":"Spring"`)
}

func TestTestWebhooks(t *testing.T) {
	hooks := startHookServer(t)
	r := runPlaced(t.Context(), "test-webhooks", "--webhooks-file", tempFile(t, "webhooks.json", hooks.list("moved")))
	wantContains(t, r.stdout, "json-1: sent\n", "mods: failed: it answered 307")
	if types, _ := hooks.received(); r.code != 1 || !slices.Equal(types, []string{"webhook.test"}) {
		t.Errorf("got %+v and the messages %q", r, types)
	}
	wantExit(t, runPlaced(t.Context(), "test-webhooks"), 2, "no webhooks")
	t.Setenv("PLACED_WEBHOOKS", hooks.url)
	wantExit(t, runPlaced(canceled(t), slices.Concat(freePorts, []string{"--data-dir", t.TempDir()})...), 2, "webhook 1", "secret")
}
