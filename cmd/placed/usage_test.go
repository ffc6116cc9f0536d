package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/cluster"
)

// TestWrongUsage: an unknown flag or invalid value gets a one-line error that names it, exit code 2, and no side effects.
func TestWrongUsage(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	noColour := tempFile(t, "palette.json", "[]")
	for _, c := range []struct {
		args  string
		names string // what the line must name
	}{
		{"--unknown", "--unknown"},
		{"serve --unknown", "--unknown"},
		{"serve --with 5", "--with"},
		{"paint", "paint"},
		{"serve paint", "paint"},
		{"serve --width 0", "width 0"},
		{"--width 0", "width 0"},
		{"serve --width -5", "width"},
		{"serve --width 10001", "width 10001"},
		{"serve --width wide", "--width"},
		{"serve --width 1e3", "--width"},
		{"serve --width 99999999999999999999", "--width"},
		{"serve --memory-limit 64MiB", "raise --memory-limit to at least 96 MiB"},
		{"serve --memory-limit 512", "like 512MiB"},
		{"serve --height 0", "height 0"},
		{"serve --height 10001", "height 10001"},
		{"serve --width 0 --height 0", "height 0"},
		{"serve --cooldown 8760h", "cooldown"},
		{"serve --cooldown 24h1ms", "cooldown"},
		{"serve --cooldown -1s", "cooldown"},
		{"serve --cooldown 5", "--cooldown"},
		{"serve --cooldown soon", "--cooldown"},
		{"serve --cooldown 30", `"30" has no unit: write 30s for seconds or 30m for minutes`},
		{"serve --cooldown 1us", "cooldown"},
		{"serve --saved-turns 0", "use 1 to 100"},
		{"serve --saved-turns 101", "use 1 to 100"},
		{"serve --region-size 150", "region size 150"},
		{"serve --region-size 0", "region size 0"},
		{"serve --region-size 10100", "region size 10100"},
		{"serve --store foo", "--store"},
		{"serve --store cassandra --cassandra-keyspace Board", "keyspace"},
		{"serve --store cassandra --cassandra-consistency ONE", "--cassandra-consistency"},
		{"serve --store cassandra --cassandra-serial-consistency QUORUM", "--cassandra-serial-consistency"},
		{"serve --store cassandra --cassandra-replication 0", "replication"},
		{"serve --store cassandra --cassandra-timeout 1h", "timeout"},
		{"serve --store cassandra --cassandra-user ann", "PLACED_CASSANDRA_PASSWORD"},
		{"serve --store cassandra --cassandra-password-file /nowhere", "--cassandra-user"},
		{"serve --store cassandra --cassandra-user ann --cassandra-password-file /dev/null", "empty"},
		{"serve --store cassandra --cassandra-cert cert", "must be given together"},
		{"serve --store cassandra --cassandra-server-name db", "TLS is off"},
		{"serve --cassandra-password secret", "--cassandra-password"},
		{"serve --auth password", "--auth"},
		{"serve --log-level loud", "--log-level"},
		{"serve --unlimited everybody", "--unlimited"},
		{"serve --unlimited 10.0.0.1/33", "--unlimited"},
		{"serve --connections-per-address 0", "connections per address"},
		{"serve --requests-per-second 0", "requests per second"},
		{"serve --sign-ins-per-hour=-1", "sign-ins per hour"},
		{"serve --messages-per-second 0", "messages per second"},
		{"serve --sessions-max 0", "sessions"},
		{"serve --allowed-origins example.org", "example.org"},
		{"serve --embed-origins example.org", "example.org"},
		{"serve --base-path board/", "board/"},
		{"ctl", "settings"},
		{"ctl dance", "dance"},
		{"ctl status --unknown", "--unknown"},
		{"ctl -o yaml status", "--output"},
		{"ctl --timeout 5 status", "--timeout"},
		{"ctl settings", "get"},
		{"ctl settings set", "nothing to change"},
		{"ctl settings set --width wide", "--width"},
		{"ctl settings set --frozen --no-frozen", "--no-frozen"},
		{"ctl settings set --frozen --frozen-until +1h", "--frozen-until"},
		{"ctl settings set --frozen-from soon", "soon"},
		{"ctl settings plan", "list"},
		{"ctl settings plan add --cooldown 5s", "--at"},
		{"ctl settings plan add --at +1h", "nothing to change"},
		{"ctl settings plan add --at +1h --frozen --no-frozen", "--no-frozen"},
		{"ctl settings plan remove", "<id>"},
		{"ctl settings set --protect 1,2,3", "1,2,3"},
		{"ctl settings set --protect 1,2,3,4,5", "1,2,3,4,5"},
		{"ctl settings set --protect 1,2,0,4", "1,2,0,4"},
		{"ctl settings set --palette-file /nowhere/palette.json", "/nowhere/palette.json"},
		{"ctl settings set --palette-file " + noColour, "no colour"},
		{"ctl ban", "<user>"},
		{"ctl ban somebody --for tomorrow", "--for"},
		{"ctl ban somebody --for -1h", "--for"},
		{"ctl ban somebody --for 1month", "24h"},
		{"ctl ban " + strings.Repeat("n", 49), "48"},
		{"ctl clear", "<rect>"},
		{"ctl clear everything", "everything"},
		{"ctl clear 1,2,3,-4", "1,2,3,-4"},
		{"ctl rollback", "--user"},
		{"ctl rollback --user ann", "--since"},
		{"ctl rollback --user ann --since yesterday", "yesterday"},
		{"ctl rollback --user ann --since -5m", "--since"},
		{"ctl rollback --user ann --since 2999-01-01T00:00:00Z", "past"},
		{"ctl rollback --rect 1,2,3 --since 5m", "1,2,3"},
		{"ctl rollback --user " + strings.Repeat("n", 49) + " --since 5m", "48"},
		{"ctl rollback --undo 17 --user ann", "--undo"},
		{"ctl verify thoroughly", "thoroughly"},
		{"restore", "<file>"},
		{"backup one two", "two"},
		{"ctl board", "reset"},
		{"version 2", "2"},
	} {
		t.Run(c.args, func(t *testing.T) {
			args := strings.Fields(c.args)
			if strings.HasPrefix(c.args, "serve") || strings.HasPrefix(c.args, "--") {
				args = append(args, "--data-dir", dir, "--listen", "127.0.0.1:0", "--admin-listen", "")
			}
			r := runPlaced(canceled(t), args...)
			wantExit(t, r, 2)
			if !strings.HasPrefix(r.stderr, "placed: ") || !strings.Contains(r.stderr, c.names) {
				t.Errorf("%q does not name %q", r.stderr, c.names)
			}
			if _, err := os.Stat(dir); !os.IsNotExist(err) {
				t.Errorf("the data directory was made: %v", err)
				_ = os.RemoveAll(dir)
			}
		})
	}
}

// TestWrongEnvironment: environment variables are parsed and validated like flags.
func TestWrongEnvironment(t *testing.T) {
	for variable, value := range map[string]string{
		"PLACED_WIDTH": "0", "PLACED_COOLDOWN": "8760h", "PLACED_REGION_SIZE": "150", "PLACED_STORE": "foo", "PLACED_HEIGHT": "high",
		"PLACED_CREATE_SCHEMA": "perhaps", "PLACED_LOG_LEVEL": "loud",
	} {
		t.Run(variable, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			t.Setenv(variable, value)
			t.Setenv("PLACED_DATA_DIR", dir)
			t.Setenv("PLACED_LISTEN", "127.0.0.1:0")
			t.Setenv("PLACED_ADMIN_LISTEN", "127.0.0.1:0")
			r := runPlaced(canceled(t))
			wantExit(t, r, 2)
			if _, err := os.Stat(dir); !os.IsNotExist(err) {
				t.Errorf("the data directory was made: %v", err)
			}
		})
	}
}

func TestHelpAndVersion(t *testing.T) {
	for args, words := range map[string][]string{
		"--help":              {"serve", "ctl", "version"},
		"serve --help":        {"--listen", "--admin-listen", "--store", "--width", "--cooldown", "--region-size", "--cassandra-hosts", "--data-dir", "PLACED_DATA_DIR"},
		"ctl --help":          {"settings", "ban", "unban", "clear", "status", "verify"},
		"ctl settings --help": {"get", "set", "history"},
	} {
		r := runPlaced(t.Context(), strings.Fields(args)...)
		if r.code != 0 || r.stderr != "" {
			t.Errorf("%s: code %d, stderr %q", args, r.code, r.stderr)
		}
		wantContains(t, r.stdout, words...)
	}
	want := "placed " + version()
	if commit() != "" { // a test knows its commit only in a source archive
		want += "+" + commit()
	}
	for _, args := range []string{"version", "--version", "restore --version"} {
		r := runPlaced(t.Context(), strings.Fields(args)...)
		if r.code != 0 || r.stdout != want+"\n" || r.stderr != "" {
			t.Errorf("%s: code %d, stdout %q, stderr %q", args, r.code, r.stdout, r.stderr)
		}
	}
}

// TestUsageSaysWhatToType: an invalid command line gets a suggestion.
func TestUsageSaysWhatToType(t *testing.T) {
	for line, want := range map[string]string{
		"ctl rollback --user Ann Lee": `--user "Ann Lee"`,
		"ctl unbann ann":              `did you mean "unban"?`,
		"ctl settings set --announce": `did you mean one of "--announcement"`,
		"ctl settings set --frozzen":  `did you mean "--frozen"?`,
		"--cool-down 5s":              `did you mean "--cooldown"?`,
		"ctl ban --unseen list":       "placed ctl ban add list",

		"ctl ban John Smith":                                    `placed ctl ban "John Smith"`,
		"ctl ban John --why spam bots --for 1h":                 `placed ctl ban --why "spam bots"`,
		"ctl settings set --frozen-until 2026-12-24 20:00":      `--frozen-until "2026-12-24 20:00"`,
		"ctl ban ann --for 30 s":                                "write 30s",
		"ctl clear 1, 2, 3, 4":                                  `placed ctl clear "1, 2, 3, 4"`,
		"ctl ban":                                               "placed ctl ban needs <user>",
		"ctl settings":                                          "get, set, plan, history",
		"ctl ban ann --for":                                     "--for: a value is missing",
		"ctl rollback --user":                                   "--user: a value is missing",
		"ctl settings set --width 99999999999999999999":         "out of range",
		"ctl rollback --rect 0,0,9,9 --since -5m":               `--since="-5m"`,
		"serve --store postgres":                                `"pebble","cassandra","mem"`,
		"serve --create-schema=perhaps":                         "true, 1, yes, false, 0 or no",
		"ctl settings set --width 1,000":                        `"1,000" is not a whole number`,
		"ctl settings set --frozen --frozen-until 1h --width 5": "--frozen and --frozen-until",
	} {
		r := runPlaced(canceled(t), strings.Fields(line)...)
		wantExit(t, r, 2, want)
		for _, internal := range []string{"EOL", "envar", "<nil>", "unexpected", "STRING"} {
			if strings.Contains(r.stderr, internal) {
				t.Errorf("%s: %q exposes the internal detail %q", line, r.stderr, internal)
			}
		}
	}
}

// TestNoSuggestionForUnrelatedWords: a word that resembles no command or flag gets no suggestion.
func TestNoSuggestionForUnrelatedWords(t *testing.T) {
	for _, line := range []string{"juggle", "ctl dance", "--unknown", "ctl status --purple", "version 2"} {
		if r := runPlaced(canceled(t), strings.Fields(line)...); r.code != 2 || strings.Contains(r.stderr, "mean") {
			t.Errorf("%s: %+v", line, r)
		}
	}
}

// A node that skipped the address after a space would fail only on the day when the first address is down.
func TestListsWithSpacesAreRefused(t *testing.T) {
	r := runPlaced(canceled(t), "serve", "--data-dir", t.TempDir(), "--store", "cassandra",
		"--cassandra-hosts", "127.0.0.1:1, 127.0.0.2:1")
	wantExit(t, r, 2, "no spaces")
	if err := cluster.CheckAddress(" 127.0.0.2:1"); err == nil {
		t.Error("--join accepts an address that begins with a space")
	}
}
