package main

import (
	"strings"
	"testing"
)

// TestUsageSaysWhatToType: an invalid command line gets a suggestion.
func TestUsageSaysWhatToType(t *testing.T) {
	for line, want := range map[string]string{
		"ctl rollback --user Ann Lee": `--user "Ann Lee"`,
		"ctl pardon ann":              "Did you mean: placed ctl unban",
		"ctl unbann ann":              "Did you mean: placed ctl unban",
		"unban ann":                   "Did you mean: placed ctl unban",
		"ctl backup":                  "Did you mean: placed backup",
		"ctl set --width 5":           "Did you mean: placed ctl settings set",
		"ctl freeze":                  "placed ctl settings set --frozen",
		"ctl ban ann --duration 5m":   "Did you mean --for?",
		"ctl ban ann --until 5m":      "Did you mean --for?",
		"ctl ban ann --comment x":     "Did you mean --why?",
		"ctl ban ann --message x":     "Did you mean --reason?",
		"ctl settings set --message":  "Did you mean --announcement?",
		"ctl settings set --announce": "Did you mean --announcement?",
		"ctl settings set --pause":    "Did you mean --paused?",
		"ctl settings set --frozzen":  "Did you mean --frozen?",
		"ctl settings set --resume":   "Did you mean --no-frozen?",
		"ctl settings set frozen":     "Did you mean --frozen?",
		"ctl settings get --width 5":  "It belongs to: placed ctl settings set --width",
		"--cool-down 5s":              "Did you mean --cooldown?",
		"serve --port 80":             "Did you mean --listen?",
		"serve --origins x":           "Did you mean --allowed-origins?",
		"ctl ban --unseen list":       "placed ctl ban add list",

		"ctl ban John Smith":                                    `placed ctl ban "John Smith"`,
		"ctl ban John --why spam bots --for 1h":                 `placed ctl ban --why "spam bots"`,
		"ctl settings set --frozen-until 2026-12-24 20:00":      `--frozen-until "2026-12-24 20:00"`,
		"ctl ban ann --for 30 s":                                "write 30s",
		"ctl clear 1, 2, 3, 4":                                  `placed ctl clear "1, 2, 3, 4"`,
		"ctl ban":                                               "placed ctl ban needs <user>",
		"ctl settings":                                          "get, set, plan, history",
		"ctl ban ann --for":                                     "--for: a value is missing",
		"ctl rollback --rect 0,0,9,9 --since -5m":               "--since=-5m",
		"serve --store postgres":                                "pebble, cassandra, mem",
		"serve --create-schema=perhaps":                         "neither yes nor no",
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
