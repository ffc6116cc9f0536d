//go:build integration && campaign && unix

package system

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// scene is a small board for TestKillDuringActions. Ann and Bob have painted, and edit a group that Ann has founded.
type scene struct {
	*node
	storeFlags     []string
	tokens         map[string]string // by player
	group, removal string            // IDs
	backup         string            // the path of a backup from before the action's own preparation
}

func newScene(t *testing.T, storeFlags, prepare []string) *scene {
	t.Helper()
	flags := append([]string{"--width", "200", "--height", "100", "--cooldown", "0s"}, storeFlags...)
	if len(storeFlags) > 0 {
		flags = append(flags, "--create-schema")
	}
	n := startNode(t, flags...)
	s := &scene{node: n, storeFlags: storeFlags, tokens: map[string]string{}, backup: filepath.Join(t.TempDir(), "board.tar")}
	for y, name := range []string{"Ann", "Bob"} {
		_, s.tokens[name] = n.claim(name, "")
		session := n.connect(client.Options{Token: s.tokens[name]})
		for x := range 5 { // a founder needs five tiles. These lie in several blocks
			placeUntil(t, session, board.Point{X: 40 * x, Y: y}, 3, board.CodeOK)
		}
		_ = session.Close()
	}
	s.group = s.mustSend(`Ann POST /groups {"name":"Ann and friends"}`)
	s.mustSend(`Ann PUT /groups/{group}/templates/dot ` + template("Dot"))
	s.mustSend(`Bob PUT /me/group {"group":"{group}"}`)
	s.mustSend(`Ann POST /groups/{group}/editors {"name":"Bob"}`)
	writeFile(t, s.backup, string(s.send("admin POST /backup").body))
	for _, request := range prepare {
		if id := s.mustSend(request); request == removeAnn {
			s.removal = id
		}
		s.awaitJobs()
		if request == endEvent {
			eventually(t, waitTimeout, "the event's page", func() bool { return n.fetch("GET", "/archive/1/", "").status == http.StatusOK })
		}
		if strings.Contains(request, "{soon}") {
			eventually(t, waitTimeout, "the invite to expire", func() bool { return strings.Contains(s.read(), "expired") })
		}
	}
	return s
}

// request sends a request of the form "caller METHOD path body". The caller is a player, or "admin".
func (s *scene) request(line string) (*httpResult, error) {
	if strings.Contains(line, "{version}") {
		line = strings.ReplaceAll(line, "{version}", fmt.Sprint(s.settings().Version))
	}
	soon := fmt.Sprint(time.Now().Add(2 * time.Second).UnixMilli())
	line = strings.NewReplacer("{group}", s.group, "{removal}", s.removal, "{soon}", soon).Replace(line)
	part := append(strings.SplitN(line, " ", 4), "")
	base, token := s.url+"/api/v1", s.tokens[part[0]]
	if part[0] == "admin" {
		base, token = s.adminURL+"/admin/v1", s.token()
	}
	return tryRequest(s.t.Context(), http.DefaultClient, part[1], base+part[2], part[3],
		"Authorization: Bearer "+token, "Content-Type: application/json")
}

// send returns the answer to a request, or nil if the node has died. A refusal fails the test.
func (s *scene) send(line string) *httpResult {
	s.t.Helper()
	answer, err := s.request(line)
	if err != nil {
		return nil
	}
	if answer.status/100 != 2 {
		s.t.Fatalf("%s: %d %s", line, answer.status, answer.body)
	}
	return answer
}

// mustSend returns the ID in the answer to a request, if it has one.
func (s *scene) mustSend(line string) string {
	s.t.Helper()
	answer := s.send(line)
	if answer == nil {
		s.t.Fatalf("%s: no answer", line)
	}
	var body struct{ ID string }
	_ = json.Unmarshal(answer.body, &body) // some answers are lists, or empty
	return body.ID
}

func (s *scene) awaitJobs() {
	s.t.Helper()
	eventually(s.t, waitTimeout, "the jobs to finish", func() bool {
		jobs, err := s.admin().Jobs(s.t.Context())
		return err == nil && !slices.ContainsFunc(jobs, func(job board.Job) bool { return !job.Done })
	})
}

// restart empties the node's caches.
func (s *scene) restart() {
	s.t.Helper()
	s.stop()
	s.start()
}

// sceneReaders are the requests that read a scene.
var sceneReaders = []string{
	"admin GET /finished-events", "admin GET /finished-events/1/board.png", "admin GET /groups", "admin GET /groups/{group}",
	"admin GET /bans", "admin GET /invites", "admin GET /people", "admin GET /log", "admin GET /jobs",
	"Bob GET /board.png", "Bob GET /tiles/0/0", "Bob GET /tiles/160/0/history", "Bob GET /groups/{group}", "Bob GET /me/group",
}

var (
	// stableFields matches the fields of an answer that are the same in every scene. IDs and times differ.
	stableFields = regexp.MustCompile(`"(name|named_by|user|title|colour|kind|state|number|hidden|editors|templates)":("[^"]*"|\[("[^"]*",?)*\]|\w+)`)
	// randomNames matches the names that the node makes up.
	randomNames = regexp.MustCompile(`(?i)(former player|group) \w+`)
)

// read waits until no job is running, and returns what the readers show.
func (s *scene) read() string {
	s.t.Helper()
	s.awaitJobs()
	var state strings.Builder
	for _, line := range sceneReaders {
		answer, err := s.request(line)
		if err != nil {
			s.t.Fatalf("%s: %v", line, err)
		}
		shown := strings.Join(stableFields.FindAllString(string(answer.body), -1), " ")
		if answer.header.Get("Content-Type") == "image/png" {
			shown = fmt.Sprintf("%.6x", sha256.Sum256(answer.body))
		}
		fmt.Fprintln(&state, line, answer.status, randomNames.ReplaceAllString(shown, "$1"))
	}
	var status int
	eventually(s.t, waitTimeout, "the event's page to be built, or to be missing", func() bool {
		status = s.fetch("GET", "/archive/1/", "").status
		return status != http.StatusServiceUnavailable
	})
	fmt.Fprintln(&state, "the event's page", status)
	return state.String()
}

// The tests of transport search the other routes, but have no real exporter.
func TestErasedNameIsInNoDownload(t *testing.T) {
	const marker = "Quuxley"
	s := newScene(t, nil, []string{`admin POST /people/rename {"user":"Ann","name":"` + marker + `"}`, closeBoard, endEvent})
	search := func() (found []string) {
		for _, path := range []string{"/export?names=1", "/export?names=1&format=ndjson", "/export?names=1&public=1", "/finished-events/1/event.zip"} {
			if strings.Contains(string(s.send("admin GET "+path).body), marker) {
				found = append(found, path)
			}
		}
		for _, path := range []string{"/archive/1/", "/archive/1/event.zip"} { // the ZIP file is not compressed
			if answer := s.fetch("GET", path, ""); answer.status != http.StatusOK || strings.Contains(string(answer.body), marker) {
				found = append(found, fmt.Sprint(path, " ", answer.status))
			}
		}
		return found
	}
	if found := search(); len(found) < 2 {
		t.Fatalf("before the erasure, the name is only in %q", found)
	}
	s.mustSend(`admin POST /people/erase {"user":"` + marker + `"}`)
	if found := search(); len(found) > 0 {
		t.Errorf("the erased name is in %q", found)
	}
}
