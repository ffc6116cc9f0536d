package cmdline

import (
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/spelling"
)

// This file suggests replacements for unknown flags and commands.

// flagSynonyms maps words that people try as flags to real flags. The first one that the command has is suggested.
var flagSynonyms = parseSynonyms(`
	duration time length minutes hours days until end expires: for valid-for frozen-until to
	message msg text banner notice announce say news: announcement reason
	freeze pause lock close closed stop: frozen
	unfreeze resume open unlock continue: no-frozen
	stay-frozen keep-frozen no-opening forever: cancel-opening
	reason comment note because remark: why
	area rectangle region zone box: rect protect-add
	protected protect-also also-protect add-protect: protect-add
	unprotect remove-protect: protect-remove
	name player who: user
	file filename output to-file: out png csv
	port bind address host ip interface: listen
	url server node endpoint: admin url
	dir directory data path folder storage: data-dir
	database db backend engine: store
	login signin authentication mode: auth
	force confirm y assume-yes: yes
	cool-down delay interval wait-time: cooldown every
	size tiles: width
	colours colors colour color: palette-file palette
	from start begin after: since frozen-from
	before: to
	proxy proxies behind-proxy: trusted-proxies
	cert certificate tls ssl https: tls-cert
	verbose debug log: log-level
	token: admin-token data-dir
	limit rate: requests-per-second
`)

// commandSynonyms maps words that people try as commands to real commands.
var commandSynonyms = parseSynonyms(`
	pardon unblock forgive allow unmute: ctl unban
	block kick mute exclude: ctl ban
	freeze pause lock close: ctl settings set --frozen
	unfreeze resume open unlock: ctl settings set --no-frozen
	announce message say broadcast: ctl settings set --announcement
	cooldown resize: ctl settings set
	protect: ctl settings set --protect-add
	schedule: ctl settings plan add
	config configure options: ctl settings
	undo revert: ctl rollback
	erase wipe clean: ctl clear
	guest guests link links qr: ctl invite create
	uninvite: ctl invite revoke
	nodes members: ctl cluster status
	shutdown: ctl cluster drain
	info health stats: ctl status
	check fsck: ctl verify
	run start server up: serve
	save dump: backup
	load: restore
	picture image png film gif timelapse: export
`)

// parseSynonyms parses lines of the form "word word: meaning".
func parseSynonyms(table string) map[string]string {
	out := map[string]string{}
	for line := range strings.Lines(strings.TrimSpace(table)) {
		words, suggestion, _ := strings.Cut(line, ":")
		for word := range strings.FieldsSeq(words) {
			out[word] = strings.TrimSpace(suggestion)
		}
	}
	return out
}

// closestFlag returns the best suggestion for an unknown flag, or "". Names have no leading hyphens.
func closestFlag(name string, flags []string) string {
	similar := spelling.Closest(name, flags)
	if len(similar) > 0 && spelling.Difference(name, similar[0]) < spelling.PrefixMatch {
		return similar[0]
	}
	for suggestion := range strings.FieldsSeq(flagSynonyms[strings.ToLower(name)]) {
		if slices.Contains(flags, suggestion) {
			return suggestion
		}
	}
	if len(similar) > 0 {
		return similar[0]
	}
	return ""
}
