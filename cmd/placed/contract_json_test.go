package main

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/contract"
	"github.com/placed-board/placed/test/kit/testfile"
)

// TestReleasedJSON: scripts that read what placed prints with -o json still find their fields.
// It runs every command that has this flag.
func TestReleasedJSON(t *testing.T) {
	s := startServe(t, "--width", "200", "--height", "200", "--cooldown", "0s", "--auth", "invite")
	r := &recorder{s: s}
	link := r.run("invite create", "2", "--valid-for", "24h", "--why", "guests").([]any)[0].(map[string]any)["link"].(string)
	guest := &client.API{URL: s.board}
	if _, err := guest.UseInvite(t.Context(), link, "Ann"); err != nil {
		t.Fatal(err)
	}
	for i := range 3 {
		place(t, guest, client.PostRequest{X: i, Y: 1, Colour: 3})
	}
	words := filepath.Join(t.TempDir(), "words.txt")
	testfile.Write(t, words, "rat\n")
	r.run("settings set", "--announcement", "Hello", "--announcement-until", "+1h", "--protect", "9,9,9,9", "--why", "a test",
		"--newcomer-wait", "1s", "--connections-per-address", "500", "--requests-per-second", "5000",
		"--sign-ins-per-hour", "5000", "--open-area", "0,0,150,150", "--private",
		"--curtain", "--projector-names-off", "--invites-only", "--blocked-words", words)
	plan := r.run("settings plan add", "--at", "+1h", "--frozen", "--why", "a test", "--curtain",
		"--projector-names-off", "--invites-only", "--blocked-words", words).(map[string]any)["plan"].([]any)
	r.run("settings get")
	r.run("settings history")
	r.run("settings plan list")
	r.run("settings plan remove", plan[0].(map[string]any)["id"].(string))
	r.run("ban add", "Ann", "--for", "24h", "--reason", "Too loud", "--why", "a test")
	r.run("ban list")
	r.run("unban", "Ann")
	r.run("painters", "0,0,10,10")
	r.runReports(visitor{t: t, url: s.board, token: guest.Token()})
	r.run("clear", "0,0,1,100", "--wait", "--why", "a test")
	picture := filepath.Join(t.TempDir(), "rollback.png")
	logo := writePicture(t, "rb", ".n")
	r.run("stamp", logo, "--at", "20,20", "--png", picture)
	r.run("stamp --yes", logo, "--at", "20,20", "--why", "a test", "--wait")
	r.run("rollback", "--user", "Ann", "--since", "1h", "--png", picture)
	job := r.run("rollback --yes", "--user", "Ann", "--since", "1h", "--why", "a test", "--wait").(map[string]any)
	r.run("rollback --yes", "--undo", job["id"].(string), "--why", "a test", "--wait")
	r.run("remove", "Ann", "--since", "1h", "--png", picture)
	removal := r.run("remove --yes", "Ann", "--since", "1h", "--for", "1h", "--reason", "Too loud", "--why", "a test", "--wait").(map[string]any)
	r.run("remove --yes", "--undo", removal["id"].(string), "--why", "a test", "--wait")
	r.run("jobs")
	r.run("status")
	r.run("verify")
	r.run("cluster status")
	// Some fields appear only with an edge, or with a faulty or stopped node. So take them from the type.
	r.lines = append(r.lines, contract.JSONFields[board.ClusterReport]("ctl cluster status")...)
	r.run("region list")
	r.run("region top")
	r.run("region size", "200", "--why", "a test")
	r.run("region split", "0,0")
	r.run("region merge", "0,0,200,200")
	r.run("region move", "0,0", "any")
	r.run("cluster balance")
	r.run("moderator add", "Mira", "--why", "a test")
	r.run("moderator link", "Mira")
	r.run("moderator list")
	r.run("moderator undo", "Mira", "--since", "1h")
	r.run("moderator remove", "Mira", "--why", "a test")
	r.run("invite list")
	r.run("invite revoke", "Ann", "--why", "a test")
	r.run("people list")
	r.run("people rename", "Mira", "Mia", "--why", "a test")
	r.run("people new-link", "Mia", "--why", "a test")
	r.run("people erase", "Mia", "--yes", "--why", "a test")
	_, group := s.foundGroup()
	r.run("groups list")
	r.run("groups show", string(group.ID))
	r.run("groups rename", string(group.ID), "Bars", "--why", "a test")
	r.run("groups hand-over", string(group.ID), "Founder", "--why", "a test")
	r.run("groups remove", string(group.ID), "--yes", "--why", "a test")
	r.run("groups restore", string(group.ID), "--why", "a test")
	r.run("groups delete-template", string(group.ID), group.Templates[0].ID, "--yes", "--why", "a test")
	r.run("event next", "--yes", "--why", "a test", "--wait")
	r.run("event list")
	r.run("event rename", "1", "Spring")
	r.run("event hide", "1")
	r.run("event show", "1")
	r.run("board reset", "--yes", "--backup", filepath.Join(t.TempDir(), "backup.tar"))
	r.run("settings set", "--paused")
	r.run("cluster drain")

	// A board with invites has no room code.
	r.s = startServe(t, "--store", "mem", "--cluster-host", "127.0.0.1", "--gossip-listen", "127.0.0.1:0", "--remote-listen", "127.0.0.1:0")
	r.s.joinCommand()
	r.run("cluster join-command")
	r.run("room new", "--why", "a test")
	r.run("room show")
	r.run("room off", "--why", "a test")

	r.runContinuousBackup()
	contract.Check(t, contractDir+"json.txt", r.lines)
	r.checkEveryCommandRan()
}

// runReports reports a tile, lists the report and settles it.
func (r *recorder) runReports(reporter visitor) {
	r.s.t.Helper()
	reporter.send("POST", "/api/v1/reports", `{"x":1,"y":1,"reason":"picture","text":"rude"}`).want(202)
	var open []any
	eventually(r.s.t, "the report to be listed", func() bool {
		open = r.run("reports").([]any)
		return len(open) > 0
	})
	r.run("reports --settle", open[0].(map[string]any)["id"].(string))
}

// runContinuousBackup reads the status of a node with a continuous backup, and tests that backup.
func (r *recorder) runContinuousBackup() {
	t := r.s.t
	t.Helper()
	folder := filepath.Join(t.TempDir(), "copy")
	r.s = startServe(t, "--width", "20", "--height", "20", "--backup-to", folder)
	eventually(t, "the end of the first round", func() bool {
		return strings.Contains(r.s.mustCtl("status").stdout, sameDiskWarning)
	})
	r.run("status")
	place(t, r.s.login("Ann"), client.PostRequest{X: 1, Y: 1, Colour: 3})
	r.s.stop() // this sends the tile
	var report any
	decode(t, runPlaced(t.Context(), "test-backup", folder, "-o", "json", "--quiet"), &report)
	r.add("test-backup:", "", report)

	tooOld := runPlaced(t.Context(), "test-backup", folder, "-o", "json", "--quiet", "--max-age", "1ns")
	if err := json.Unmarshal([]byte(tooOld.stdout), &report); err != nil {
		t.Fatalf("%v in %+v", err, tooOld)
	}
	r.add("test-backup:", "", report)

	// Some fields appear only after a restore, or after minutes of failures. So take them from the type.
	type status struct {
		Backup board.BackupStatus `json:"backup"`
	}
	r.lines = append(r.lines, contract.JSONFields[status]("ctl status")...)
}

// checkEveryCommandRan fails for a command whose fields the list cannot hold, because the test does not run it.
func (r *recorder) checkEveryCommandRan() {
	r.s.t.Helper()
	for _, command := range commandModel(r.s.t).Leaves(true) {
		prefix := strings.TrimPrefix(command.FullPath(), "placed ") + ":"
		ran := slices.ContainsFunc(r.lines, func(line string) bool { return strings.HasPrefix(line, prefix) })
		if printsJSON(command) && !ran {
			r.s.t.Errorf("TestReleasedJSON does not run %s: add it", command.FullPath())
		}
	}
}

// printsJSON reports whether a command takes -o json.
func printsJSON(command *kong.Node) bool {
	flags := slices.Concat(command.AllFlags(false)...)
	return slices.ContainsFunc(flags, func(flag *kong.Flag) bool { return flag.Short == 'o' && flag.EnumMap()["json"] })
}

// recorder runs commands and collects the fields that they print.
type recorder struct {
	s     *testNode
	lines []string
}

func (r *recorder) run(command string, args ...string) any {
	r.s.t.Helper()
	var response any
	r.s.ctlJSON(&response, append(strings.Fields(command), args...)...)
	r.add("ctl "+command+":", "", response)
	return response
}

// add adds a JSON value with its type, and all that is in it. A null has no type.
func (r *recorder) add(command, path string, value any) {
	kind := ""
	switch v := value.(type) {
	case map[string]any:
		kind = " object"
		for name, field := range v {
			r.add(command, path+"."+name, field)
		}
	case []any:
		kind = " list"
		for _, element := range v {
			r.add(command, path+"[]", element)
		}
	case string:
		kind = " text"
	case float64:
		kind = " number"
	case bool:
		kind = " bool"
	}
	r.lines = append(r.lines, command+" "+cmp.Or(path, "all")+kind)
}
