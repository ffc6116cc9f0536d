package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testcaptcha"
)

// usedBoard is a board with storedStates, and what the test remembers about them.
type usedBoard struct {
	*testNode
	archive string
	hooks   *hookServer
	captcha *testcaptcha.Server
	players map[string]visitor
	noted   map[string]string // IDs and values that the board has chosen
	outputs map[string]string // see output
}

func newUsedBoard(t *testing.T) *usedBoard {
	b := &usedBoard{
		testNode: &testNode{t: t}, archive: filepath.Join(t.TempDir(), "backup.tar"), hooks: startHookServer(t),
		players: map[string]visitor{}, noted: map[string]string{}, outputs: map[string]string{},
	}
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	t.Setenv("PLACED_WEBHOOKS", b.hooks.list("gone"))
	b.captcha = testcaptcha.Start(t)
	b.start("--width=50", "--height=50", "--cooldown=0s", "--backup-to", t.TempDir(),
		"--captcha-origin", b.captcha.URL, "--captcha-site-key", testcaptcha.SiteKey,
		"--captcha-secret-file", tempFile(t, "captcha-secret", testcaptcha.Secret))
	return b
}

func (b *usedBoard) start(flags ...string) {
	b.testNode = startServe(b.t, append(flags, "--trusted-proxies=127.0.0.1/32")...)
}

// do runs a command of placed ctl whose arguments have no spaces.
func (b *usedBoard) do(format string, a ...any) string {
	b.t.Helper()
	clear(b.outputs)
	return b.mustCtl(strings.Fields("-o json " + fmt.Sprintf(format, a...))...).stdout
}

// note runs a command, and remembers the ID that it prints.
func (b *usedBoard) note(key string, a age, format string, args ...any) {
	b.noted[key+a.String()] = decodeOutput[struct{ ID string }](b, b.do(format, args...)).ID
}

// output returns what a command prints, or has printed since the last change or round of checks.
func (b *usedBoard) output(command string) string {
	if b.outputs[command] == "" {
		b.outputs[command] = b.mustCtl(strings.Fields("-o json " + command)...).stdout
	}
	return b.outputs[command]
}

func decodeOutput[T any](b *usedBoard, text string) (value T) {
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		b.t.Fatalf("%v in %s", err, text)
	}
	return value
}

func listOf[T any](b *usedBoard, command string) []T { return decodeOutput[[]T](b, b.output(command)) }

func (b *usedBoard) lists(command, text string, a age) bool {
	return strings.Contains(b.output(command), `"`+text+a.String()+`"`)
}

// get reads a route of the operators.
func (b *usedBoard) get(path string) string {
	return string(b.operator().send("GET", "/admin/v1"+path, "").want(200).body)
}

func (b *usedBoard) operator() visitor {
	token := strings.TrimSpace(readText(b.t, filepath.Join(b.dir, "admin-token")))
	return visitor{t: b.t, url: b.admin, token: token}
}

// isListed reports whether a group is in the directory. An erasure removes groups in the background, so it may be gone.
func (b *usedBoard) isListed(id string) bool {
	return strings.Contains(string(b.operator().send("GET", "/admin/v1/groups/"+id, "").body), `"listed":true`)
}

// logs reports whether the moderators' log has an entry with a note.
func (b *usedBoard) logs(why string, a age) bool {
	if b.outputs["log"] == "" {
		b.outputs["log"] = string(b.player("Clerk", older).desk("GET", "/log", "").want(200).body)
	}
	return slices.ContainsFunc(listOf[moderation.LogEntry](b, "log"), func(e moderation.LogEntry) bool { return e.Why == why+a.String() })
}

func (b *usedBoard) status() board.Status { return decodeOutput[board.Status](b, b.output("status")) }

func (b *usedBoard) room() string { return decodeOutput[client.Room](b, b.output("room show")).Code }

func (b *usedBoard) shows(a age, y int) bool {
	tile := b.player("Clerk", older).send("GET", fmt.Sprintf("/api/v1/tiles/%d/%d", a, y), "").want(200)
	return decodeReply[board.TileDetails](tile).Colour != 0
}

// isBack reports whether a tile shows after an undo, unless the whole board is blank.
func (b *usedBoard) isBack(a age, y int) bool { return b.shows(a, y) == b.shows(older, rowOfBob) }

// join signs a new player in, from a network of their own.
func (b *usedBoard) join(name string, a age) visitor {
	address := fmt.Sprintf("198.18.%d.7", len(b.players))
	v := visitor{t: b.t, url: b.board, header: http.Header{"X-Forwarded-For": {address}}}
	guest := decodeReply[client.SignedIn](v.send("POST", "/api/v1/anonymous", "").want(200))
	v.token = guest.Token
	v.token = decodeReply[client.SignedIn](v.send("POST", "/api/login/"+name+a.String(), "").want(200)).Token
	b.players[name+a.String()], b.noted[name+a.String()+"'s ID"] = v, string(guest.User)
	return v
}

// joinWithCaptcha turns the captcha on for one newcomer.
func (b *usedBoard) joinWithCaptcha() {
	newcomer := visitor{t: b.t, url: b.board, header: http.Header{"Placed-Captcha": {b.captcha.Token()}}}
	isOn := func() bool {
		return strings.Contains(string(newcomer.send("GET", "/api/v1/sign-in", "").body), testcaptcha.SiteKey)
	}
	b.do("settings set --captcha")
	eventually(b.t, "the captcha to be on", isOn)
	newcomer.send("POST", "/api/v1/anonymous", "").want(200)
	b.do("settings set --captcha=false")
	eventually(b.t, "the captcha to be off", func() bool { return !isOn() })
}

// hasClaim reports whether the store of the stopped node has a row of claims with this prefix.
func (b *usedBoard) hasClaim(prefix string) bool {
	st, err := datadir.OpenQuietly(b.dir, b.t.Output())
	if err != nil {
		b.t.Fatal(err)
	}
	defer st.Close()
	for n := range 256 {
		for row, err := range st.Rows(b.t.Context(), store.Claims(uint8(n)), prefix) {
			if err == nil && strings.HasPrefix(row.Key, prefix) {
				return true
			}
		}
	}
	return false
}

func (b *usedBoard) player(name string, a age) visitor {
	v := b.players[name+a.String()]
	v.t, v.url = b.t, b.board
	return v
}

func (b *usedBoard) report(reporter string, a age, y int) {
	b.player(reporter, a).send("POST", "/api/v1/reports", fmt.Sprintf(`{"x":%d,"y":%d,"reason":"picture"}`, a, y)).want(202)
}

func (b *usedBoard) reportOf(a age, y int) board.Report {
	for _, report := range listOf[board.Report](b, "reports") {
		if report.X == int(a) && report.Y == y {
			return report
		}
	}
	return board.Report{}
}

// found lets a moderator found a listed group with a template.
func (b *usedBoard) found(founder string, a age, name string) {
	v := b.player(founder, a)
	id := decodeReply[board.Group](v.send("POST", "/api/v1/groups", fmt.Sprintf(`{"name":"%s%v"}`, name, a)).want(200)).ID
	const template = `{"version":0,"title":"","x":1,"y":2,"picture":{"width":1,"height":1,"tiles":"AA==","palette":[16777215]}}`
	v.send("PUT", fmt.Sprintf("/api/v1/groups/%s/templates/t", id), template).want(200)
	v.send("PUT", fmt.Sprintf("/api/v1/groups/%s/listed", id), `{"listed":true}`).want(200)
	b.noted[name+a.String()] = string(id)
}

func (b *usedBoard) hasGroup(name string, a age, templates int) bool {
	return slices.ContainsFunc(listOf[board.GroupSummary](b, "groups list"), func(g board.GroupSummary) bool {
		return string(g.Name) == name+a.String() && g.Templates == templates
	})
}

// pauseWasSentOnce reports whether the webhook has heard of the pause of an age, and of no pause twice.
func (b *usedBoard) pauseWasSentOnce(a age) bool {
	_, bodies := b.hooks.received()
	pauses := strings.Count(bodies, `"board.paused"`)
	return pauses > int(a) && pauses <= int(newer)+1
}

// countPlans returns how many planned changes set a setting.
func countPlans(s board.SettingsRecord, setting string) (count int) {
	field, _ := board.SettingNamed(setting)
	for _, change := range s.Plan {
		if field.IsPatched(&change.Patch) {
			count++
		}
	}
	return count
}
