//go:build integration && campaign && unix

package system

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// killedAction is an action during which the process gets killed.
type killedAction struct {
	name    string
	prepare []string // requests that come first, in the form that scene.send takes
	request string   // empty for the restore, which is a command
	// The action has taken effect when the readers show the text comes, and no longer the text goes. One of them may be empty.
	comes, goes string
}

const (
	endEvent    = `admin POST /next-event {"ends":1}`
	closeBoard  = `admin PUT /settings {"base":{version},"patch":{"frozen":true}}`
	removeAnn   = `admin POST /removals {"users":["Ann"],"since_ms":7,"dry_run":false}`
	removeGroup = `admin DELETE /groups/{group}`
)

var killedActions = []killedAction{
	{name: "next event", prepare: []string{closeBoard}, request: endEvent, comes: `"number":1`},
	{
		name: "correct an event", prepare: []string{closeBoard, endEvent},
		request: `admin POST /finished-events/1 {"title":"Spring"}`, comes: "Spring",
	},
	{
		name: "hide an event", prepare: []string{closeBoard, endEvent},
		request: `admin POST /finished-events/1 {"hidden":true}`, comes: `"hidden":true`,
	},
	{name: "clean an event", prepare: []string{closeBoard, endEvent}, request: removeAnn, goes: "Dot"},
	{name: "remove a player", request: removeAnn, goes: "Dot"},
	{name: "undo a removal", prepare: []string{removeAnn}, request: `admin POST /removals/{removal}/undo {"dry_run":false}`, comes: "Dot"},
	{name: "rename a group", request: `admin PUT /groups/{group}/name {"name":"Blue"}`, comes: "Blue"},
	{name: "delete a template", request: `admin DELETE /groups/{group}/templates/dot`, goes: "Dot"},
	{name: "restore a group", prepare: []string{removeGroup}, request: `admin POST /groups/{group}/restore {}`, comes: "Dot"},
	{
		name: "take over a group", prepare: []string{`Ann DELETE /groups/{group}/editors?name=Ann`},
		request: `Bob POST /groups/{group}/founder`, comes: `"editors":["Bob"]`,
	},
	{name: "erase a name", request: `admin POST /people/erase {"user":"Ann"}`, goes: "Ann"},
	{
		name: "invite again", prepare: []string{`admin POST /invites {"names":["Zoe"],"expires_ms":{soon}}`},
		request: `admin POST /invites {"names":["Zoe"]}`, comes: `"state":"open"`,
	},
	{name: "restore", prepare: []string{`Bob PUT /groups/{group}/templates/late ` + template("Late"), `admin POST /bans {"user":"Bob"}`}, goes: "Late"},
}

// killsPerAction is how often each action is interrupted. The last kill follows the answer at once, while background work is running.
const killsPerAction = 5

// TestKillDuringActions checks that kill -9 leaves each action either done or not begun, and done if it was answered.
// A run without a kill says what the readers show before and after the action, and how long it takes.
func TestKillDuringActions(t *testing.T) {
	stores := map[string]func(*testing.T) []string{
		"embedded":  func(*testing.T) []string { return nil },
		"cassandra": func(t *testing.T) []string { return keyspaceFlags(t, cassandratest.NewKeyspace()) },
	}
	for name, storeFlags := range stores {
		for _, action := range killedActions {
			if name == "cassandra" && action.request == "" {
				continue // a restore fills only a keyspace that has no board
			}
			t.Run(name+"/"+action.name, func(t *testing.T) {
				t.Parallel()
				before, after, took := action.rehearse(newScene(t, storeFlags(t), action.prepare))
				for i := range killsPerAction {
					delay := (took*time.Duration(i) + rand.N(took)) / (killsPerAction - 1)
					if i == killsPerAction-1 {
						delay = waitTimeout
					}
					s := newScene(t, storeFlags(t), action.prepare)
					answered, _ := action.run(s, delay)
					s.start()
					var got string
					if poll(waitTimeout, func() string {
						if got = s.read(); got == after || got == before && !answered {
							return ""
						}
						return got
					}) != "" {
						t.Fatalf("killed after %v, answered: %v. The readers show\n%s\nbefore:\n%s\nafter:\n%s", delay, answered, got, before, after)
					}
					t.Logf("killed after %v of %v: answered %v, done %v", min(delay, took), took, answered, got == after)
					s.verify()
					s.kill()
				}
			})
		}
	}
}

// rehearse runs the action to its end.
func (a killedAction) rehearse(s *scene) (before, after string, took time.Duration) {
	s.t.Helper()
	s.restart()
	before = s.read()
	if a.shownIn(before) {
		s.t.Fatalf("the readers show the action before it has begun:\n%s", before)
	}
	answered, took := a.run(s, waitTimeout)
	if !answered {
		s.t.Fatal("the action has failed")
	}
	s.start()
	eventually(s.t, waitTimeout, "the action to take effect", func() bool { return a.shownIn(s.read()) })
	s.restart()
	defer s.kill()
	return before, s.read(), took
}

func (a killedAction) shownIn(state string) bool {
	return strings.Contains(state, a.comes) && (a.goes == "" || !strings.Contains(state, a.goes))
}

// run starts the action, and kills its process after the delay or the answer, whichever comes first.
func (a killedAction) run(s *scene, delay time.Duration) (answered bool, took time.Duration) {
	s.t.Helper()
	process := s.process
	act := func() bool { return s.send(a.request) != nil }
	if a.request == "" {
		s.stop()
		args := slices.Concat([]string{"restore", s.backup, "--data-dir", s.dir, "--yes"}, s.storeFlags)
		restore := exec.Command(s.binary, args...)
		restore.Dir = filepath.Dir(s.backup)
		process = testprocess.Start(s.t, restore, syscall.SIGKILL)
		act = func() bool { return process.State().Success() }
	}
	began := time.Now()
	timer := time.AfterFunc(delay, func() { _ = process.Signal(syscall.SIGKILL) }) // it may be gone already
	answered = act()
	took = time.Since(began)
	timer.Stop()
	if err := process.Kill(); err != nil {
		s.t.Fatal(err)
	}
	return answered, took
}

func template(title string) string {
	return fmt.Sprintf(`{"title":%q,"x":1,"y":2,"picture":{"width":1,"height":1,"tiles":"AA==","palette":[16777215]}}`, title)
}
