package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf16"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/test/kit/testlog"
)

// The URLs of these tests are never dialled: world answers their requests in memory, so that the tests can run on synctest's clock.
const (
	token      = "hush"
	discordURL = "https://discord.com/api/webhooks/1/" + token
	slackURL   = "https://hooks.slack.com/services/T1/B1/" + token
	secret     = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
	jsonList   = `[{"url": "https://bot.example/` + token + `", "secret": "` + secret + `"}]`
)

// world is a board with its store and its cluster, and the receivers of its messages.
type world struct {
	restoredMs int64 // for the nodes that start from now on

	t   *testing.T
	dir string
	log testlog.Buffer

	mu        sync.Mutex // guards the fields below
	settings  []board.SettingsRecord
	reports   []board.Report
	members   []board.NodeReport
	reason    string // why the members that are not ready are not
	claims    map[string]string
	storeDown bool
	backup    *board.BackupStatus
	answer    http.HandlerFunc // nil accepts each request
	requests  []request
}

type request struct {
	at     time.Time
	host   string
	header http.Header
	body   string
}

// inWorld runs a test on synctest's clock.
func inWorld(t *testing.T, test func(*testing.T, *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, dir: t.TempDir(), claims: map[string]string{}, reason: "store: down"}
		w.settings = []board.SettingsRecord{{Settings: board.Settings{Version: 1}}}
		test(t, w)
		if strings.Contains(w.log.String(), token) {
			t.Errorf("the log shows a URL: %s", w.log.String())
		}
	})
}

func locked[T any](w *world, f func() T) T {
	w.mu.Lock()
	defer w.mu.Unlock()
	return f()
}

// change changes the world, and then lets time pass.
func (w *world) change(f func(), then time.Duration) {
	w.mu.Lock()
	f()
	w.mu.Unlock()
	time.Sleep(then)
	synctest.Wait()
}

func (w *world) pass(d time.Duration) { w.change(func() {}, d) }

func (w *world) setState(frozen, paused bool) {
	w.change(func() {
		next := board.Settings{Version: uint64(len(w.settings) + 1), Frozen: frozen, Paused: paused}
		w.settings = append(w.settings, board.SettingsRecord{Settings: next, AtMs: time.Now().UnixMilli()})
	}, 0)
}

func (w *world) report(painter, text string) {
	w.change(func() {
		r := board.Report{ID: fmt.Sprint(len(w.reports)), X: 9999, Y: 9999, User: board.UserID(painter), Reason: "picture", Text: text, State: board.ReportOpen, AtMs: time.Now().UnixMilli()}
		w.reports = slices.Concat([]board.Report{r}, w.reports)
	}, 0)
}

func (w *world) setReady(address string, ready bool, then time.Duration) {
	w.change(func() {
		w.members[slices.IndexFunc(w.members, func(m board.NodeReport) bool { return m.Address == address })].Ready = ready
	}, then)
}

func (w *world) remove(address string, then time.Duration) {
	w.change(func() {
		w.members = slices.DeleteFunc(w.members, func(m board.NodeReport) bool { return m.Address == address })
	}, then)
}

func (w *world) join(address string) {
	w.change(func() {
		w.members = append(w.members, board.NodeReport{Address: address, Incarnation: fmt.Sprint(address, time.Now().Unix()), Ready: true})
	}, 0)
}

// node is a running Notifier.
type node struct {
	*Notifier
	stop func() // shuts down and leaves the cluster
}

func (w *world) start(address string, source Source) node {
	w.join(address)
	n := New(source, prometheus.NewRegistry())
	sender, err := n.Worker(Deps{
		PageURL: "https://board.example", Node: address, Dir: w.dir, Transport: w, Log: slog.New(slog.NewTextHandler(&w.log, nil)), Claim: w.claim,
		RestoredMs: w.restoredMs,
		Backup:     func() *board.BackupStatus { return locked(w, func() *board.BackupStatus { return w.backup }) },
		Settings: func() board.SettingsRecord {
			return locked(w, func() board.SettingsRecord { return w.settings[len(w.settings)-1] })
		},
		SettingsFrom: func(_ context.Context, version uint64) ([]board.SettingsRecord, error) {
			return locked(w, func() []board.SettingsRecord { return w.settings[version-1:] }), nil
		},
		Reports: func() []board.Report { return locked(w, func() []board.Report { return w.reports }) },
		NamesOf: func(_ context.Context, users []board.UserID) (map[board.UserID]board.Name, error) {
			return map[board.UserID]board.Name{users[0]: board.Name(users[0])}, nil
		},
		Cluster: func(context.Context) board.ClusterReport {
			return board.ClusterReport{Node: address, Members: locked(w, func() []board.NodeReport { return slices.Clone(w.members) })}
		},
		Status: func(context.Context) board.Status {
			return board.Status{Readiness: board.Readiness{Reasons: []string{locked(w, func() string { return w.reason })}}}
		},
	})
	if err != nil {
		w.t.Fatal(err)
	}
	stop := worker.NewGroup(slog.Default(), nil).Start(sender)
	w.t.Cleanup(stop)
	synctest.Wait()
	return node{n, func() {
		stop()
		w.remove(address, 0)
	}}
}

func (w *world) claim(_ context.Context, key, claimant string) (bool, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.storeDown {
		return false, errors.New("down")
	}
	if w.claims[key] == "" {
		w.claims[key] = claimant
	}
	return w.claims[key] == claimant, nil
}

// RoundTrip is the receivers.
func (w *world) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body)
	answer := locked(w, func() http.HandlerFunc {
		w.requests = append(w.requests, request{time.Now(), r.URL.Host, r.Header, string(body)})
		return w.answer
	})
	check := map[string]func(*http.Request, []byte) error{"discord.com": checkDiscord, "hooks.slack.com": checkSlack}[r.URL.Host]
	if check != nil {
		if err := check(r, body); err != nil {
			w.t.Errorf("%s: %v in %s", r.URL.Host, err, body)
		}
	}
	recorder := httptest.NewRecorder()
	if answer != nil {
		answer(recorder, r)
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return recorder.Result(), nil
}

// take returns the requests since the last call.
func (w *world) take() (requests []request) {
	w.change(func() { requests, w.requests = w.requests, nil }, 0)
	return requests
}

// want checks that each request since the last call contains its text.
func (w *world) want(texts ...string) []request {
	w.t.Helper()
	got := w.take()
	if !slices.EqualFunc(got, texts, func(r request, text string) bool { return strings.Contains(r.body, text) }) {
		w.t.Fatalf("got %d requests %v, want %q", len(got), got, texts)
	}
	return got
}

func units(text string) int { return len(utf16.Encode([]rune(text))) }

var (
	codeSpan = regexp.MustCompile("`[^`\n]+`")
	ownLink  = regexp.MustCompile(`<https://board\.example/[\w?=]*(\|[\w ]+)?>$`)
)

// checkDiscord applies Discord's rules, and looks for anything that it would not show as it is.
func checkDiscord(r *http.Request, body []byte) error {
	var m struct {
		Content  string
		Flags    int
		Mentions struct{ Parse []string } `json:"allowed_mentions"`
	}
	err := json.Unmarshal(body, &m)
	switch outside := ownLink.ReplaceAllString(codeSpan.ReplaceAllString(m.Content, ""), ""); {
	case !strings.HasPrefix(r.UserAgent(), "DiscordBot (") || r.URL.Query().Get("wait") != "true":
		return errors.New("a wrong User-Agent or query")
	case m.Content == "" || units(m.Content) > 2000:
		return errors.New("a wrong length")
	case m.Mentions.Parse == nil || len(m.Mentions.Parse) > 0 || m.Flags != 4:
		return errors.New("mentions or embeds are allowed")
	case strings.ContainsAny(outside, "`*_~|<>[]@#/\\") || strings.ContainsAny(m.Content, "\r\u2028\u202e"):
		return errors.New("markup")
	}
	return err
}

var slackActive = regexp.MustCompile(`[<>\n]|://|\w\.\w`)

// checkSlack is like checkDiscord.
func checkSlack(_ *http.Request, body []byte) error {
	m := struct {
		Text        string
		Mrkdwn      bool
		UnfurlLinks bool `json:"unfurl_links"`
		UnfurlMedia bool `json:"unfurl_media"`
		Blocks      []struct{ Text struct{ Type, Text string } }
	}{Mrkdwn: true, UnfurlLinks: true, UnfurlMedia: true}
	err := json.Unmarshal(body, &m)
	if m.Text == "" || slackActive.MatchString(m.Text) || m.Mrkdwn || m.UnfurlLinks || m.UnfurlMedia || len(m.Blocks) > 50 {
		return errors.New("markup or previews are allowed")
	}
	for _, b := range m.Blocks {
		plain := b.Text.Type == "plain_text" && !slackActive.MatchString(b.Text.Text)
		if b.Text.Text == "" || units(b.Text.Text) > 3000 || !plain && ownLink.FindString(b.Text.Text) != b.Text.Text {
			return fmt.Errorf("the block %+v", b)
		}
	}
	return err
}
