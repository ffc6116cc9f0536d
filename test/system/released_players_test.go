//go:build integration && unix

package system

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file checks what players find on the boards of released_test.go.

// asPage begins the header that a page sends. A program on loopback may use any name, but a page may not.
const asPage = "Origin: "

// checkNamesAreOwned checks that each personal link still signs its player in, that strangers cannot take their names, and that the
// password of old-bot still decides. links.txt has a link's secret and a name on each line.
func checkNamesAreOwned(n *node, dir string, _ bool) {
	n.t.Helper()
	for line := range strings.Lines(readFile(n.t, filepath.Join(dir, "links.txt"))) {
		secret, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		if who, err := n.api().UseInvite(n.t.Context(), secret, ""); err != nil || string(who.User) != name {
			n.t.Errorf("the link of %s signs in %q, %v", name, who.User, err)
		}
		if a := mustRequest(n.t, http.DefaultClient, http.MethodPost, n.url+"/api/login/"+url.PathEscape(name), "", asPage+n.url); a.status != http.StatusConflict {
			n.t.Errorf("a stranger who asks for the name %s gets %d %s", name, a.status, a.body)
		}
	}
	for password, accepted := range map[string]bool{"secret": true, "wrong": false} {
		a := mustRequest(n.t, http.DefaultClient, http.MethodPost, n.url+"/api/login/old-bot", "user=old-bot&api_type=json&passwd="+password,
			"Content-Type: application/x-www-form-urlencoded", asPage+n.url)
		if strings.Contains(string(a.body), `"errors":[]`) != accepted {
			n.t.Errorf("the password %q of old-bot gets %d %s", password, a.status, a.body)
		}
	}
	n.ctl(nil, "people", "rename", "old-bot", "new-bot")
	if a := mustRequest(n.t, http.DefaultClient, http.MethodPost, n.url+"/api/login/new-bot?passwd=secret", ""); !strings.Contains(string(a.body), `"user":"new-bot"`) {
		n.t.Errorf("after a rename, the password gets %d %s", a.status, a.body)
	}
}

// checkPublicAnswers repeats the recorded requests of players, resumes the event stream, and checks saved turns.
func checkPublicAnswers(n *node, dir string, restored bool) {
	n.t.Helper()
	checkRequests(n, dir, restored)
	checkStreamResumes(n, filepath.Join(dir, "public/stream.json"), restored)
	checkSavedTurns(n, filepath.Join(dir, "public/turns.json"))
}

// checkWithAndWithoutGuestList repeats the recorded requests of players. Then it turns the guest list off, and repeats
// the requests of newcomers. The guest list refuses all newcomers, which would hide the other reasons for a refusal.
func checkWithAndWithoutGuestList(n *node, dir string, restored bool) {
	n.t.Helper()
	checkRequests(n, dir, restored)
	n.set("--invites-only=false")
	eventually(n.t, waitTimeout, "a newcomer to be admitted", func() bool {
		status, _ := n.signInAsPage("/api/v1/anonymous", "")
		return status == http.StatusOK
	})
	repeatRequests(n, filepath.Join(dir, "public/newcomers.json"))
}

// checkDefences compares the protecting settings with the recorded ones, and repeats the requests of players.
// Unlike jsonDiff, it also fails if a setting was off, and so omitted, but is now on.
func checkDefences(n *node, dir string, restored bool) {
	n.t.Helper()
	want := readJSON[map[string]any](n.t, filepath.Join(dir, "settings.json"))
	var got map[string]any
	n.ctl(&got, "settings", "get")
	for _, name := range []string{"curtain", "projector_names_off", "invites_only", "newcomer_wait_ms", "protected"} {
		if !reflect.DeepEqual(got[name], want[name]) {
			n.t.Errorf("the setting %s is %v, it was %v", name, got[name], want[name])
		}
	}
	checkRequests(n, dir, restored)
}

// checkRequests repeats the recorded requests of players.
func checkRequests(n *node, dir string, _ bool) {
	n.t.Helper()
	repeatRequests(n, filepath.Join(dir, "public/requests.json"))
}

// repeatRequests sends the requests of a file in their order, and compares the answers.
func repeatRequests(n *node, path string) {
	n.t.Helper()
	for _, r := range readJSON[[]recordedRequest](n.t, path) {
		if strings.Contains(r.Path, "{epoch}") {
			r.Path = strings.ReplaceAll(r.Path, "{epoch}", fmt.Sprintf("%016x", n.board().Epoch))
		}
		why := r.diff(n)
		if why != "" && r.Method == http.MethodGet { // groups, rankings and finished events load in the background
			why = poll(waitTimeout, func() string {
				time.Sleep(scrapePause)
				return r.diff(n)
			})
		}
		if why != "" {
			n.t.Fatalf("%s (%s %s): %s", r.What, r.Method, r.Path, why)
		}
	}
}

// recordedRequest is a request of a page, and what a release answered.
type recordedRequest struct {
	What         string // for messages
	Method, Path string // {epoch} stands for the board's epoch, which a restore changes
	Body         json.RawMessage
	Token        string // empty for a stranger
	ProxyUser    string `json:"proxy_user"` // the user whom a proxy names, in place of a token
	Cookie       string // NAME=VALUE, or empty

	Status int
	Answer any    // the fields of a JSON answer that do not change with time; nil for other answers
	SHA256 string // of another answer; empty if its bytes may change
	Skip   int    // how many bytes at the start of the answer SHA256 leaves out
}

// diff sends the request, and says how the answer differs from the recorded one. It returns "" if they agree.
func (r recordedRequest) diff(n *node) string {
	n.t.Helper()
	header := []string{asPage + n.url, "Content-Type: application/json"}
	if r.Token != "" {
		header = append(header, "Authorization: Bearer "+r.Token)
	}
	if r.Cookie != "" {
		header = append(header, "Cookie: "+r.Cookie)
	}
	if r.ProxyUser != "" {
		header = append(header, "X-Forwarded-User: "+r.ProxyUser)
	}
	a := mustRequest(n.t, http.DefaultClient, r.Method, n.url+r.Path, string(r.Body), header...)
	if a.status != r.Status {
		return fmt.Sprintf("the status is %d, it was %d: %s", a.status, r.Status, a.body)
	}
	hashed := a.body[min(r.Skip, len(a.body)):]
	if r.SHA256 != "" && fmt.Sprintf("%x", sha256.Sum256(hashed)) != r.SHA256 {
		return "the answer has other bytes"
	}
	if r.Answer == nil {
		return ""
	}
	var got any
	if err := json.Unmarshal(a.body, &got); err != nil {
		return err.Error()
	}
	return jsonDiff(r.Answer, got)
}

// checkStreamResumes checks that an ID of the event stream still leads to the same events.
// After a restore, the listener has to learn that the ID is from another board.
func checkStreamResumes(n *node, path string, restored bool) {
	n.t.Helper()
	want := readJSON[struct {
		After  string
		Events []board.HistoryItem
	}](n.t, path)
	ctx, cancel := context.WithTimeout(n.t.Context(), waitTimeout)
	defer cancel()
	var got []board.HistoryItem
	for event, err := range n.api().Events(ctx, client.EventOptions{After: want.After}) {
		if problem, ok := errors.AsType[*client.Problem](err); ok && restored && problem.Code == "other_board" {
			return
		}
		if err != nil || restored {
			n.t.Fatalf("after %d events, the stream gives %+v, %v", len(got), event, err)
		}
		if got = append(got, event.HistoryItem); len(got) == len(want.Events) {
			break
		}
	}
	if !slices.Equal(got, want.Events) {
		n.t.Errorf("the stream has the events\n%+v\nit had\n%+v", got, want.Events)
	}
}

// checkSavedTurns checks a player who had spent some of their saved turns. They have gained one each cooldown since.
func checkSavedTurns(n *node, path string) {
	n.t.Helper()
	const (
		cooldown = 24 * time.Hour
		slack    = 5 * time.Minute // the player placed a little after the recorded time
	)
	saver := readJSON[struct {
		Token string
		Count int
		AtMs  int64 `json:"at_ms"`
	}](n.t, path)
	limit := n.settings().SavedTurns
	turnsAfter := func(d time.Duration) int { return min(limit, saver.Count+int(max(d, 0)/cooldown)) }
	api := n.api()
	api.SetToken(saver.Token)
	me, err := api.Me(n.t.Context())
	since := time.Since(time.UnixMilli(saver.AtMs))
	if err != nil || me.Turns.Count < turnsAfter(since-slack) || me.Turns.Count > turnsAfter(since) {
		n.t.Errorf("the player is %+v, want %d turns: %v", me, turnsAfter(since), err)
	}
}
