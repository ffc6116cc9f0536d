//go:build integration && campaign && unix

package system_test

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/testkit/testcaptcha"
	"github.com/placed-board/placed/internal/testkit/testfile"
	"github.com/placed-board/placed/internal/testkit/testport"
)

// heldRelease is the newest release that lacks some features.
const heldRelease = "0.3.0"

var heldBoardFlags = []string{"--width", "100", "--height", "100", "--cooldown", "0s"}

// TestHeldBoardGoesBack upgrades a board with --hold-level, tries every feature that waits, and opens the board with
// the real earlier release again. Only the first node ever gets the flag, and people use the last one.
func TestHeldBoardGoesBack(t *testing.T) {
	earlier := releasedBinary(t, heldRelease)
	t.Run("one server", func(t *testing.T) {
		n := newNode(t, heldBoardFlags...)
		n.binary = earlier
		n.start()
		checkHeldBoardGoesBack(t, n)
	})
	t.Run("edge", func(t *testing.T) {
		o := newOwner(t, heldBoardFlags...)
		edge := newEdge(t, o.remote, "--remote-listen", testport.System.Free(t), "--gossip-listen", testport.System.Free(t))
		o.binary, edge.binary = earlier, earlier
		o.start()
		edge.start()
		checkHeldBoardGoesBack(t, o.node, edge)
	})
	t.Run("cassandra", func(t *testing.T) {
		c := startCluster(t, setup{nodes: 2, flags: heldBoardFlags, binary: func() (string, error) { return earlier, nil }})
		checkHeldBoardGoesBack(t, c.nodes...)
	})
}

// heldBoard is a board with the things that the waiting features act on.
type heldBoard struct {
	t             *testing.T
	nodes         []*node
	first, last   *node
	ann, bob      *client.API
	owls, removed board.GroupID
}

func checkHeldBoardGoesBack(t *testing.T, nodes ...*node) {
	b := &heldBoard{t: t, nodes: nodes, first: nodes[0], last: nodes[len(nodes)-1]}
	earlier := b.first.binary
	b.fill()

	b.upgrade("--hold-level", heldRelease)
	features := b.waitingFeatures()
	// The last one needs a board with another sign-in mode. TestSignOutsWaitForOlderNodes tries it.
	waiting := append(slices.Collect(maps.Keys(features)), "sign-outs of jwt and proxy users")
	waiting = append(waiting, "faster name lookups on Cassandra") // any new name would turn these on
	b.awaitWaiting(waiting)                                       // from now on, they wait for the hold and not for older nodes
	for name, try := range features {
		if refusal := try(); !strings.Contains(refusal, "upgrade") {
			t.Errorf("%s must say that they wait, got %q", name, refusal)
		}
	}
	b.useWhatDoesNotWait()
	want := b.describe()

	b.restartAll(earlier)
	if got := b.describe(); got != want {
		t.Errorf("%s shows %+v, want %+v", heldRelease, got, want)
	}
	b.paint(b.ann, 9)
	b.first.verify()

	b.upgrade()
	b.awaitWaiting(waiting)
	b.first.ctl(nil, "upgrade", "finish", "--yes")
	b.awaitWaiting(nil)
	for name, try := range features {
		if refusal := try(); refusal != "" {
			t.Errorf("%s must work now, got %q", name, refusal)
		}
	}
	for _, n := range nodes {
		n.awaitLog("oldest_release=0.7.0")
	}
	b.first.stop()
	b.first.binary = earlier
	b.first.checkStartFails("level")
}

// fill uses the board with the earlier release.
func (b *heldBoard) fill() {
	eventually(b.t, waitTimeout, "the earlier release to allow its features", func() bool {
		return !slices.ContainsFunc(b.nodes, func(n *node) bool { return len(upgradeOf(n).Waiting) > 0 })
	})
	b.ann, b.owls = b.foundGroup("Ann", "Owls", 0)
	b.bob, _ = b.foundGroup("Bob", "Bats", 1)
	_, b.removed = b.foundGroup("Cy", "Cats", 2)
	b.last.ctl(nil, "groups", "remove", string(b.removed), "--yes")
	b.nextEvent()
}

func upgradeOf(n *node) board.UpgradeReport {
	var report board.ClusterReport
	n.ctl(&report, "cluster", "status")
	return report.Upgrade
}

func (b *heldBoard) foundGroup(player, name string, row int) (*client.API, board.GroupID) {
	api := b.last.api()
	if _, err := api.Login(b.t.Context(), player); err != nil {
		b.t.Fatal(err)
	}
	b.paint(api, row)
	var group board.Group
	eventually(b.t, waitTimeout, "a new group", func() bool { // the node counts the tiles a moment later
		var err error
		group, err = api.FoundGroup(b.t.Context(), name)
		if err != nil && !strings.Contains(err.Error(), "placed tiles") {
			b.t.Fatal(err)
		}
		return err == nil
	})
	return api, group.ID
}

// paint places five tiles in a row.
func (b *heldBoard) paint(player *client.API, row int) {
	session := b.last.connect(client.Options{Token: player.Token()})
	defer session.Close()
	for x := range 5 {
		placeUntil(b.t, session, board.Point{X: x, Y: row}, 5, board.CodeOK)
	}
}

func (b *heldBoard) nextEvent() {
	b.first.ctl(nil, "event", "next", "--yes", "--wait")
	b.first.set("--no-frozen")
}

// upgrade restarts all nodes with this build. Only the first gets the flags, and only once.
func (b *heldBoard) upgrade(flags ...string) {
	captcha := []string{"--captcha-site-key", testcaptcha.SiteKey, "--captcha-origin", testcaptcha.Start(b.t).URL}
	for _, n := range b.nodes {
		ownFlags, ownEnv := n.flags, n.env
		n.stop()
		n.binary = placedBinary
		n.flags = slices.Concat(ownFlags, captcha, flags)
		n.env = slices.Concat(ownEnv, []string{"PLACED_CAPTCHA_SECRET=" + testcaptcha.Secret})
		n.start()
		n.flags, n.env, flags = ownFlags, ownEnv, nil
	}
}

func (b *heldBoard) restartAll(binary string) {
	for _, n := range b.nodes {
		n.stop()
		n.binary = binary
		n.start()
	}
}

// awaitWaiting waits until exactly these features wait on every node.
func (b *heldBoard) awaitWaiting(names []string) {
	b.t.Helper()
	slices.Sort(names)
	for _, n := range b.nodes {
		why := poll(waitTimeout, func() string {
			report := n.status().Upgrade
			slices.Sort(report.Waiting)
			if !slices.Equal(report.Waiting, names) {
				return fmt.Sprintf("%+v", report)
			}
			return ""
		})
		if why != "" {
			b.t.Fatalf("want %q to wait, got %s", names, why)
		}
	}
}

// waitingFeatures returns a function for each feature that waits, under the name that the status gives it.
// The function tries the feature, and returns the refusal or "".
func (b *heldBoard) waitingFeatures() map[string]func() string {
	ctl := func(command string) func() string {
		return func() string {
			if _, stderr, code := b.last.tryCtl(strings.Fields(command)...); code != 0 {
				return stderr
			}
			return ""
		}
	}
	words := testfile.Temp(b.t, "words.txt", "rat")
	class := testfile.Temp(b.t, "class.txt", "Ian\nLan\n")
	return map[string]func() string{
		"listed groups": func() string {
			if _, err := b.ann.SetGroupListed(b.t.Context(), b.owls, true); err != nil {
				return err.Error()
			}
			return ""
		},
		"undos of the staff's decisions about groups": ctl("groups restore " + string(b.removed)),

		"private boards":                 ctl("settings set --private"),
		"projector switches":             ctl("settings set --curtain"),
		"guest lists":                    ctl("settings set --invites-only"),
		"similar names":                  ctl("invite create --url " + b.last.url + " --names-from " + class),
		"blocked words":                  ctl("settings set --blocked-words " + words),
		"captchas":                       ctl("settings set --captcha"),
		"open areas":                     ctl("settings plan add --at +1h --open-area 0,0,50,50"),
		"corrections of finished events": ctl("event hide 1"),
	}
}

// useWhatDoesNotWait plays and moderates, also in ways that are new since the earlier release.
func (b *heldBoard) useWhatDoesNotWait() {
	b.paint(b.bob, 2)
	b.nextEvent()
	b.paint(b.ann, 3)
	b.paint(b.bob, 4)
	if err := b.ann.Report(b.t.Context(), board.Point{Y: 4}, "picture", ""); err != nil {
		b.t.Fatal(err)
	}
	report := mustRequest(b.t, http.DefaultClient, http.MethodPost, b.last.url+"/api/v1/groups/"+string(b.owls)+"/reports", `{"reason":"text"}`,
		"Authorization: Bearer "+b.bob.Token(), "Content-Type: application/json")
	if report.status >= http.StatusMultipleChoices {
		b.t.Fatalf("a report about a group: %d %s", report.status, report.body)
	}
	b.last.ctl(nil, "groups", "rename", string(b.owls), "Night owls")
	b.first.ctl(nil, "people", "rename", "Ann", "Anna")
	b.first.ctl(nil, "remove", "Bob", "--since", "1h", "--yes", "--wait") // reaches into the finished events
	eventually(b.t, waitTimeout, "the last node to show all changes", func() bool {
		return b.describe() == heldFacts{Painter: "Anna", Group: "Night owls", Bans: 1, Events: 2}
	})
}

// heldFacts are what both releases must say about the board.
type heldFacts struct {
	Painter       board.UserID
	Group         string
	RemovedColour board.Colour
	Bans, Events  int
}

func (b *heldBoard) describe() heldFacts {
	b.t.Helper()
	painted, errPainted := b.ann.Tile(b.t.Context(), 0, 3)
	removed, errRemoved := b.ann.Tile(b.t.Context(), 0, 4)
	group, errGroup := b.ann.Group(b.t.Context(), board.GroupVersion{ID: b.owls})
	if err := errors.Join(errPainted, errRemoved, errGroup); err != nil {
		b.t.Fatal(err)
	}
	var bans, events []any
	b.first.ctl(&bans, "ban", "list")
	b.first.ctl(&events, "event", "list")
	return heldFacts{painted.User, string(group.Name), removed.Colour, len(bans), len(events)}
}
