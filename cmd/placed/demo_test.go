package main

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/demo"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/test/kit/testport"
)

// testDemo is placed demo in this process. Its addresses and its folder are those that it has printed.
type testDemo struct {
	*testNode
	hostLink string
	operator *client.Admin
}

var (
	demoOutput = regexp.MustCompile(
		`player +(http\S+)\n +host +(http\S+)\n.* ctl --admin (\S+) --data-dir '?(.*?)'? verify\nCtrl-C`)
	demoBoard = board.Rect{Width: demo.Width, Height: demo.Height}
)

// startDemo starts a demo on a free port, and waits until it is ready.
func startDemo(t *testing.T, flags ...string) *testDemo {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	s := &testNode{t: t, cancel: cancel, code: make(chan int, 1)}
	args := append([]string{"demo", "--listen", "127.0.0.1:0"}, flags...)
	go func() { s.code <- run(ctx, args, &s.stdout, &s.stderr) }()
	t.Cleanup(func() { s.stop() })
	var printed []string
	eventually(t, "the demo to be ready", func() bool {
		if len(s.code) > 0 {
			t.Fatalf("the demo has ended: %s", s.stderr.String())
		}
		printed = demoOutput.FindStringSubmatch(s.stdout.String())
		return printed != nil
	})
	s.board, s.admin, s.dir = printed[1], printed[3], printed[4]
	operator, err := ctl.NewAdmin(s.admin, s.dir, "test", ctl.AdminTrust{})
	if err != nil {
		t.Fatal(err)
	}
	return &testDemo{testNode: s, hostLink: printed[2], operator: operator}
}

// awaitOutput waits until the demo has printed a text.
func (d *testDemo) awaitOutput(text string) {
	d.t.Helper()
	eventually(d.t, "the demo to print "+text, func() bool { return strings.Contains(d.stdout.String(), text) })
}

// firstPicture returns the party of a reported tile.
func (d *testDemo) firstPicture(report string) moderation.Party {
	d.t.Helper()
	url := d.admin + "/admin/v1/parties?report=" + report
	request, _ := http.NewRequestWithContext(d.t.Context(), http.MethodGet, url, nil)
	request.Header.Set("Authorization", "Bearer "+d.operator.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		d.t.Fatal(err)
	}
	defer response.Body.Close()
	var found moderation.Parties
	if err := json.NewDecoder(response.Body).Decode(&found); err != nil || len(found.Parties) == 0 {
		d.t.Fatalf("got no picture: %s, %v", response.Status, err)
	}
	return found.Parties[0]
}

// removeTroll does what docs/demo.md says: it bans the people of a report's first picture. It returns their names.
func (d *testDemo) removeTroll(report string) (names []board.UserID) {
	d.t.Helper()
	ctx := d.t.Context()
	var scribble moderation.Party
	eventually(d.t, "the first picture to have the troll's names", func() bool {
		scribble = d.firstPicture(report)
		return scribble.Names == demo.TrollNames && scribble.Network != ""
	})
	members, err := d.operator.FindPainters(ctx, board.PaintersQuery{Rect: demoBoard, Network: scribble.Network})
	if err != nil {
		d.t.Fatal(err)
	}
	for _, p := range members.People {
		names = append(names, p.User)
	}
	_, err = d.operator.Remove(ctx, client.RemovalRequest{
		Users: scribble.Users, SinceMs: scribble.SinceMs,
		BanUntilMs: board.BannedForever, CloseNetwork: scribble.Network,
	})
	if err != nil {
		d.t.Fatal(err)
	}
	return names
}

// TestDemo walks through a newcomer's first minutes: they see pictures and rankings, paint, follow a group,
// and remove the troll.
func TestDemo(t *testing.T) {
	t.Parallel()
	d, ctx := startDemo(t, "--troll-after", "0s"), t.Context()
	newcomer := d.login("Newcomer")
	place(t, newcomer, client.PostRequest{X: demo.Width - 1, Y: demo.Height - 1, Colour: 5})
	host := &client.API{URL: d.board}
	if _, err := host.UseInvite(ctx, d.hostLink, ""); err != nil {
		t.Fatal(err)
	}
	if me, err := host.Me(ctx); err != nil || me.Role != board.RoleHost {
		t.Errorf("the host's link signs in as %+v, %v", me, err)
	}
	if strings.HasPrefix(d.hostLink, d.board) {
		t.Errorf("%s and %s would share their cookies", d.board, d.hostLink)
	}

	var rankings board.Rankings
	eventually(t, "rankings with players and all six groups", func() bool {
		rankings, _ = newcomer.Rankings(ctx)
		return len(rankings.Event.Standing.Players) > 50 && len(rankings.Event.Standing.Groups) == 6
	})
	watcher, err := client.Dial(ctx, d.board, client.Options{Whole: true, Mirror: true})
	if err != nil {
		t.Fatal(err)
	}
	defer watcher.Close()
	for _, ranked := range rankings.Event.Standing.Groups {
		if err := newcomer.Follow(ctx, ranked.ID); err != nil {
			t.Fatal(err)
		}
		eventually(t, "most of the picture of "+string(ranked.Name), func() bool {
			return paintedShare(t, watcher, ranked.ID) > 0.6
		})
	}
	eventually(t, "the cooldown", func() bool { return watcher.Settings().CooldownMs == demo.Cooldown.Milliseconds() })
	wantContains(t, watcher.Settings().Title, "simulated")

	d.mustCtl("settings", "set", "--cooldown", "0s") // speeds up the troll
	d.awaitOutput("was reported")
	reports, err := d.operator.Reports(ctx)
	if err != nil || len(reports) != 1 {
		t.Fatalf("got the reports %+v, %v, want one", reports, err)
	}
	removed := d.removeTroll(reports[0].ID)
	if !slices.Contains(removed, reports[0].User) {
		t.Errorf("the report is about %s, who is not among %v", reports[0].User, removed)
	}
	for _, name := range removed {
		wantContains(t, string(name), "Troll")
	}
	d.awaitOutput("will not come back")
	eventually(t, "the scribble to vanish", func() bool {
		colour, known := watcher.Tile(board.Point{X: reports[0].X, Y: reports[0].Y})
		return known && colour == 0
	})
	d.login("Latecomer") // the user's own network is still open
	d.verify()

	if code := d.stop(); code != 0 || d.stderr.String() != "" {
		t.Errorf("got exit code %d and %q, want a silent end", code, d.stderr.String())
	}
	if _, err := os.Stat(d.dir); !os.IsNotExist(err) {
		t.Errorf("%s is still there: %v", d.dir, err)
	}
}

// paintedShare returns how much of a group's template is on the board, from 0 to 1.
func paintedShare(t *testing.T, watcher *client.Session, id board.GroupID) float64 {
	t.Helper()
	group, err := watcher.HTTP().Group(t.Context(), board.GroupVersion{ID: id})
	if err != nil {
		t.Fatal(err)
	}
	tiles, err := watcher.HTTP().GroupTiles(t.Context(), &group, new(watcher.Settings()))
	if err != nil {
		return 0 // the founder has just replaced the picture
	}
	right := 0
	for at, want := range tiles {
		if colour, known := watcher.Tile(at); known && colour == want {
			right++
		}
	}
	return float64(right) / float64(len(tiles))
}

// useTempDir makes an empty folder the system's temporary folder, and returns it.
func useTempDir(t *testing.T) string {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir) // Windows
	return dir
}

func wantEmptyDir(t *testing.T, dir string) {
	t.Helper()
	if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
		t.Errorf("%s has %v, %v, want nothing", dir, entries, err)
	}
}

// TestDemoIgnoresVariables: in a shell that is set up for a real board, the demo uses neither its data,
// nor its address, nor its secrets.
func TestDemoIgnoresVariables(t *testing.T) {
	realBoard, credentials, workDir := t.TempDir(), t.TempDir(), t.TempDir()
	token := strings.Repeat("x", 32)
	variables := map[string]string{
		"PLACED_DATA_DIR": realBoard, "PLACED_BACKUP_DIR": realBoard, "PLACED_ADMIN_LISTEN": "no address",
		"PLACED_STORE": "mem", "PLACED_AUTH": "invite", "PLACED_WIDTH": "wide",
		"PLACED_ADMIN_TOKEN": token, "PLACED_WEBHOOKS": "no list", "PLACED_CASSANDRA_SLOTS": "many",
	}
	for name, value := range variables {
		t.Setenv(name, value)
	}
	writeText(t, filepath.Join(credentials, "placed.tls-key"), "no key")
	t.Setenv("CREDENTIALS_DIRECTORY", credentials)
	t.Setenv("PLACED_TLS_KEY", "") // the credential sets it
	t.Chdir(workDir)

	d := startDemo(t)
	for name := range variables {
		wantContains(t, d.stderr.String(), name)
	}
	wantContains(t, d.stderr.String(), "ignores", "PLACED_TLS_KEY", "run placed serve")
	wantContains(t, d.stdout.String(), "PLACED_ADMIN_TOKEN= ")
	if _, err := (&client.Admin{URL: d.admin, Token: token}).Status(t.Context()); statusOf(err) != 401 {
		t.Errorf("the real board's token: got %v, want 401", err)
	}
	d.stop()
	wantEmptyDir(t, realBoard)
	wantEmptyDir(t, workDir)
}

// TestDemoFailsCleanly: a demo that cannot start says which flag to change, leaves no folder,
// and sends nothing to whoever has the port.
func TestDemoFailsCleanly(t *testing.T) {
	other := testport.Listen(t)
	taken, temp := other.Addr().String(), useTempDir(t)
	ctx := t.Context()
	failsWith(t, runPlaced(ctx, "demo", "--listen", taken), taken+" is in use", "with --listen")
	failsWith(t, runPlaced(ctx, "demo", "--listen", "127.0.0.1:0", "--admin-listen", taken),
		taken+" is in use", "with --admin-listen")
	wantExit(t, runPlaced(ctx, "demo", "--listen", "8080"), 2, "--listen")
	wantExit(t, runPlaced(ctx, "demo", "--admin-listen="), 2, "--admin-listen")
	wantExit(t, runPlaced(ctx, "demo", "--troll-after=-1s"), 2, "--troll-after")
	wantEmptyDir(t, temp)

	own := testport.Dial(t, taken)
	first, err := other.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	if first.RemoteAddr().String() != own.LocalAddr().String() {
		t.Errorf("the demo has connected to %s", taken)
	}
}

// TestDemoEndsWithItsTerminal: closing the terminal's window leaves no folder behind.
func TestDemoEndsWithItsTerminal(t *testing.T) {
	if signal.Ignored(syscall.SIGHUP) {
		t.Skip("the tests run under nohup")
	}
	temp := useTempDir(t)
	d := startDemo(t)
	self, err := os.FindProcess(os.Getpid())
	if err == nil {
		err = self.Signal(syscall.SIGHUP)
	}
	if err != nil {
		t.Skipf("this system cannot send SIGHUP: %v", err)
	}
	eventually(t, "the demo to end", func() bool { return len(d.code) > 0 })
	wantEmptyDir(t, temp)
}

// TestDemoPlayersCheckTheBoard: the simulated players do not join a board other than the one of their admin token.
func TestDemoPlayersCheckTheBoard(t *testing.T) {
	t.Parallel()
	d, other := startDemo(t), startServe(t)
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	_, err := demo.Start(ctx, other.board, d.operator)
	if err == nil || !strings.Contains(err.Error(), "another board") {
		t.Errorf("got %v, want a refusal", err)
	}
}
