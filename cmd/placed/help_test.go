package main

import (
	"strings"
	"testing"
)

// The size of a terminal's screen.
const (
	screenLines   = 24
	screenColumns = 80
)

// TestHelpFitsOneScreen: a newcomer sees all commands and the flags of a first event without scrolling.
func TestHelpFitsOneScreen(t *testing.T) {
	for _, flag := range []string{"--help", "-h"} {
		help := helpOf(t, flag)
		lines := strings.Split(strings.TrimSuffix(help, "\n"), "\n")
		if len(lines) > screenLines {
			t.Errorf("placed %s has %d lines, want at most %d:\n%s", flag, len(lines), screenLines, help)
		}
		for _, line := range lines {
			if len(line) > screenColumns {
				t.Errorf("this line is over %d columns; shorten the first sentence of its help:\n%s", screenColumns, line)
			}
		}
		for _, command := range commandModel(t).Children {
			if !command.Hidden {
				wantContains(t, help, " "+command.Name)
			}
		}
		wantContains(t, help, "--listen=localhost:8080", "--cooldown=5m", "--domain=NAME", "placed serve --help")
		wantContains(t, help, topCommand(t, "demo").Help)
	}
}

// TestHelpOfCommandsIsComplete: what the short help leaves out is in the help of serve and ctl.
func TestHelpOfCommandsIsComplete(t *testing.T) {
	help := helpOf(t, "serve", "--help")
	for _, flag := range visibleFlags(topCommand(t, "serve")) {
		wantContains(t, help, "--"+flag.Name, "$"+flag.Envs[0])
	}
	help = helpOf(t, "ctl", "--help")
	for _, command := range topCommand(t, "ctl").Leaves(true) {
		wantContains(t, help, commandName(command))
	}
}

// TestHelpAsCommand: placed help explains every command, and runs none.
func TestHelpAsCommand(t *testing.T) {
	lines := []string{"", "ctl settings", "ctl ban", "ctl cluster drain"}
	for _, command := range commandModel(t).Children {
		lines = append(lines, command.Name)
	}
	for _, line := range lines {
		got, want := helpOf(t, strings.Fields("help "+line)...), helpOf(t, strings.Fields(line+" --help")...)
		if got != want {
			t.Errorf("placed help %s: got\n%s\nwant\n%s", line, got, want)
		}
	}
	wantContains(t, helpOf(t, "help", "help"), "Commands:")
	wantExit(t, runPlaced(t.Context(), "help", "dmeo"), 2, `there is no command "dmeo"`)
}

// helpOf returns what placed prints for arguments that ask for help.
func helpOf(t *testing.T, args ...string) string {
	t.Helper()
	r := runPlaced(t.Context(), args...)
	if r.code != 0 || r.stderr != "" {
		t.Fatalf("placed %s: code %d, stderr %q", strings.Join(args, " "), r.code, r.stderr)
	}
	return r.stdout
}
