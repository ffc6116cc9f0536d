//go:build integration

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/client"
)

// startForStorm starts a node, and exports its admin token. It returns the arguments of a short storm without --admin.
func startForStorm(t *testing.T, flags ...string) (admin *client.Admin, args []string) {
	t.Helper()
	options := target.Options{Binary: os.Getenv("BENCH_PLACED"), Store: "mem", Width: 300, Height: 200, Flags: flags}
	node, err := target.Start(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close() })
	if admin, err = node.Admin(); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PLACED_ADMIN_TOKEN", admin.Token)
	return admin, []string{
		"storm", "--url", node.URL, "--users", "10", "--listeners", "2", "--doublers", "1",
		"--rate", "100", "--warmup", "0s", "--duration", "300ms", "--hot-rect", "100,0,200,200",
	}
}

// An operator can load a board with the event's sign-in. Afterwards, none of bench's invites lets anybody in.
func TestStormInvitesItsUsers(t *testing.T) {
	for name, flags := range map[string][]string{
		"accounts":  {"--auth", "accounts", "--public-url", "http://localhost"},
		"invite":    {"--auth", "invite"},
		"room code": {"--private"},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "accounts" { // nothing contacts this provider
				t.Setenv("PLACED_ACCOUNTS", `[{"provider": "discord", "client_id": "a", "client_secret": "b"}]`)
			}
			admin, storm := startForStorm(t, flags...)
			if code, _, stderr := bench(t, storm...); code != 1 || !strings.Contains(stderr, "Add --admin") {
				t.Errorf("without --admin: got exit code %d and %q, want 1 and advice", code, stderr)
			}

			report, _, _ := benchReport(t, append(storm, "--admin", admin.URL)...)
			wantFigures(t, report, "busiestShareRatio")
			invites, err := admin.Invites(t.Context())
			if err != nil || len(invites) != 12 {
				t.Fatalf("got %d invites and %v, want 12", len(invites), err)
			}
			for _, invite := range invites {
				if invite.State != "revoked" || invite.ExpiresMs == 0 {
					t.Errorf("%s is %s, and expires at %d", invite.Name, invite.State, invite.ExpiresMs)
				}
			}
		})
	}
}

// An open board needs no invites, and only --admin shows the shares.
func TestStormOnAnOpenBoard(t *testing.T) {
	admin, storm := startForStorm(t)
	report, stdout, _ := benchReport(t, storm...)
	if _, ok := report.Figures["busiestShareRatio"]; ok || strings.Contains(stdout, "even share") {
		t.Error("the report has shares without --admin")
	}

	report, _, _ = benchReport(t, append(storm, "--admin", admin.URL)...)
	if got := report.Figures["busiestShareRatio"]; got != 1 {
		t.Errorf("a single node has %v times an even share, want 1", got)
	}
	entries, err := admin.Invites(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if entry.Why == inviteReason {
			t.Errorf("bench has invited %s", entry.Name)
		}
	}

	code, _, stderr := bench(t, append(storm, "--hot-rect", "200,0,101,200")...)
	if code != 2 || !strings.Contains(stderr, "must lie on the board of 300x200") {
		t.Errorf("a rectangle beyond the board: got exit code %d and %q", code, stderr)
	}
}
