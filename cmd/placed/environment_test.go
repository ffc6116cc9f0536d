package main

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/cmdline"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// TestVariablesFromEnvFiles starts a board with variables as env files, compose and Windows editors leave them.
func TestVariablesFromEnvFiles(t *testing.T) {
	for name, value := range map[string]string{
		"PLACED_LISTEN": "127.0.0.1:0\r", "PLACED_ADMIN_LISTEN": "'127.0.0.1:0'", "PLACED_STORE": "mem", "PLACED_WIDTH": "0500\r\n", "PLACED_HEIGHT": "",
		"PLACED_COOLDOWN": `"30 s"`, "PLACED_TRUSTED_PROXIES": "10.0.0.1,10.0.0.2", "PLACED_ALLOWED_ORIGINS": "https://A.example/,https://b.example:443",
		"PLACED_PUBLIC_METRICS": "yes", "PLACED_DRAIN_NOTICE": "  ", "PLACED_ADMIN_TOKEN": `"` + strings.Repeat("t", 32) + `"`,

		"PLACED_COOLDOWNN": "5s", "PLACED_PORT": "80", "PLACED_TOKEN": "x", "PLACED_SOMETHING_ELSE": "x", "PLACED_SERVICE_HOST": "10.0.0.9",
		"PLACED_PORT_8080_TCP_ADDR": "10.0.0.9",
	} {
		t.Setenv(name, value)
	}
	s := startPlaced(t)
	// ctl would warn about these too. t.Setenv above restores them.
	os.Unsetenv("PLACED_COOLDOWNN")
	os.Unsetenv("PLACED_TOKEN")
	record := s.settings("get")
	if record.Width != 500 || record.Height != 1000 || record.CooldownMs != 30_000 {
		t.Errorf("got %+v, want 500x1000 and a cooldown of 30 s", record)
	}
	record = s.settings("set", "--width", "0600", "--cooldown", "1 min")
	if record.Width != 600 || record.CooldownMs != 60_000 {
		t.Errorf("flags: got %+v, want width 600 and a cooldown of 60 s", record)
	}
	if code := getStatus(s.board + "/metrics"); code != 200 {
		t.Errorf("/metrics: got status %d, want 200", code)
	}
	stderr := s.stderr.String()
	wantContains(t, stderr,
		"PLACED_COOLDOWNN does nothing. Did you mean PLACED_COOLDOWN?", "PLACED_TOKEN does nothing. Did you mean PLACED_ADMIN_TOKEN?",
		"PLACED_SOMETHING_ELSE does nothing.",
	)
	if strings.Contains(stderr, "SERVICE_HOST") || strings.Contains(stderr, "8080_TCP") {
		t.Errorf("got a warning about the variables that containers inject: %s", stderr)
	}
}

// TestEmptyVariables: an empty variable counts as unset, unless it means something. Secrets of other systems stay as they are.
func TestEmptyVariables(t *testing.T) {
	for name, value := range map[string]string{
		"PLACED_ADMIN_LISTEN": `""`, "PLACED_UNLIMITED": "", "PLACED_COOLDOWN": "", "PLACED_ADMIN_TOKEN": " ", cassandraflags.PasswordVariable: " a\"\r\n", "PLACED_JWT_SECRET": `"b"`,
	} {
		t.Setenv(name, value)
	}
	parser, err := newParser(t.Context(), terminal.NewStreams(io.Discard, io.Discard))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cmdline.NormaliseEnvironment(parser.Model); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"PLACED_ADMIN_LISTEN": "", "PLACED_UNLIMITED": "", cassandraflags.PasswordVariable: ` a"`, "PLACED_JWT_SECRET": `"b"`} {
		if value, ok := os.LookupEnv(name); !ok || value != want {
			t.Errorf("%s is %q (set: %v), want %q", name, value, ok, want)
		}
	}
	for _, name := range []string{"PLACED_COOLDOWN", "PLACED_ADMIN_TOKEN"} {
		if value, ok := os.LookupEnv(name); ok {
			t.Errorf("%s counts as set, to %q", name, value)
		}
	}
}

// TestSecretsAreKnown: no variable that placed reads is reported as unknown.
func TestSecretsAreKnown(t *testing.T) {
	for _, name := range secretVariables(t) {
		t.Setenv(name, strings.Repeat("x", 32))
	}
	parser, err := newParser(t.Context(), terminal.NewStreams(io.Discard, io.Discard))
	if err != nil {
		t.Fatal(err)
	}
	if unknown, err := cmdline.NormaliseEnvironment(parser.Model); err != nil || len(unknown) > 0 {
		t.Errorf("got unknown variables %v, %v: add secrets to secretNames", unknown, err)
	}
}
