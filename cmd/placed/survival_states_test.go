package main

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/store"
)

// The rows of the board on which the states paint. The age is the column.
const (
	rowOfAnn = iota
	rowOfBob
	rowOfStamp
	rowOfVandal
	rowOfPardoned
	rowOfTroll
	rowOfInnocent
	rowOfVictim
	rowOfReported
	rowOfDismissed
	rowOfRaider
)

// storedStates has the rows of docs/what-survives.md, in the order in which the test creates them. Names and notes end with the age.
// The last column erases Ann, Calm, Raider and Troll. The test uses no sign-in provider, so it creates no account.
var storedStates = []storedState{
	{
		row: "names, links and accounts",
		stores: "ClassPeople ClassClaims ClassNamedUsers UserPrefix NamePrefix LinkPrefix AccountPrefix " +
			"people:claimed people:relinked",
		create: func(b *usedBoard, a age) { b.join("Ann", a) },
		exists: func(b *usedBoard, a age) bool { return b.lists("people list", "Ann", a) },
	},
	{
		row: "tiles", stores: "ClassBlock",
		create: func(b *usedBoard, a age) { b.player("Ann", a).paint(int(a), rowOfAnn, 5) },
		exists: func(b *usedBoard, a age) bool { return b.shows(a, rowOfAnn) },
	},
	{
		row: "history", stores: "ClassCheckpoints",
		exists: func(b *usedBoard, a age) bool {
			return strings.Contains(b.get("/export?format=ndjson"), fmt.Sprintf(`"x":%d,"y":%d,"colour":5`, a, rowOfAnn))
		},
	},
	{
		row: "cooldowns and saved turns", stores: "ClassShard",
		create: func(b *usedBoard, a age) { b.join("Bob", a).paint(int(a), rowOfBob, 5) },
		exists: func(b *usedBoard, a age) bool {
			return strings.Contains(string(b.player("Bob", a).send("GET", "/api/v1/me", "").body), `"turn":2`)
		},
	},
	{
		row: "clears and stamps, in the history",
		create: func(b *usedBoard, a age) {
			b.mustCtl("stamp", writePicture(b.t, "r"), fmt.Sprintf("--at=%d,%d", a, rowOfStamp), "--yes", "--wait", "--why=stamp"+a.String())
			b.do("clear %d,%d,1,1 --yes --wait --why clear%v", a, rowOfStamp, a)
		},
		exists: func(b *usedBoard, a age) bool { return b.logs("stamp", a) || b.logs("clear", a) },
	},
	{
		// Ending an event clears the other states. So fill ends one first, and only the restore ends a newer one, which must be lost.
		row: "finished events", stores: "EventPrefix", once: true,
		exists: func(b *usedBoard, a age) bool {
			return len(listOf[board.FinishedEvent](b, "event list")) > 0 && b.logs("end", older) && !b.logs("end", newer)
		},
	},
	{
		row: "corrections of finished events: titles and hiding", stores: "people:event_corrected",
		create: func(b *usedBoard, a age) { b.do("event %s", [...]string{"rename 1 Spring", "hide 1"}[a]) },
		exists: func(b *usedBoard, a age) bool {
			events := listOf[board.FinishedEvent](b, "event list")
			return len(events) > 0 && [...]bool{events[0].Title == "Spring", events[0].Hidden}[a]
		},
	},
	{
		row: "epoch, and IDs of the event stream", stores: "ClassEvents", once: true,
		create: func(b *usedBoard, a age) { b.noted["epoch"] = b.status().Epoch },
		exists: func(b *usedBoard, a age) bool { return b.status().Epoch == b.noted["epoch"] },
	},
	{
		row: "schedule, announcement, open area", stores: "ClassSettings",
		create: func(b *usedBoard, a age) {
			b.do("settings set --announcement hello --open-area 0,0,49,49")
			b.do("settings plan add --at +1h --cooldown 1s")
		},
		exists: func(b *usedBoard, a age) bool {
			s := b.settings("get")
			return countPlans(s, "cooldown_ms") > int(a) && s.Announcement != "" && s.OpenArea.Valid()
		},
	},
	{
		row:    "protected areas",
		create: func(b *usedBoard, a age) { b.do("settings set --protect-add %d,40,1,1", a) },
		exists: func(b *usedBoard, a age) bool { return len(b.settings("get").Protected) > int(a) },
	},
	{
		row:    "plans for being private, the captcha, limits and other defences",
		create: func(b *usedBoard, a age) { b.do("settings plan add --at +%dh --sign-ins-per-hour %d", 2+a, 900-a) },
		exists: func(b *usedBoard, a age) bool { return countPlans(b.settings("get"), "sign_ins_per_hour") > int(a) },
	},
	{
		row: "other settings, with logo and rules", stores: "BlobPrefix",
		create: func(b *usedBoard, a age) { b.do("settings set --rules %s", strings.Repeat("Rule", int(a)+1)) },
		exists: func(b *usedBoard, a age) bool {
			return strings.Count(b.get("/attachments/rules/"+b.settings("get").RulesID), "Rule") > int(a)
		},
	},
	{
		row: "roles", stores: "people:role people:hosted",
		create: func(b *usedBoard, a age) { b.do("moderator add Ann%v --existing", a) },
		exists: func(b *usedBoard, a age) bool { return b.lists("moderator list", "Ann", a) },
	},
	{
		row: "invites and revocations", stores: "people:made people:taken people:revoked",
		create: func(b *usedBoard, a age) {
			b.mustCtl("invite", "create", "--names-from", tempFile(b.t, "names", "Guest"+a.String()))
			b.do("invite revoke Guest%v", a)
		},
		exists: func(b *usedBoard, a age) bool {
			return slices.ContainsFunc(listOf[client.Invitation](b, "invite list"), func(i client.Invitation) bool {
				return string(i.Name) == "Guest"+a.String() && i.State == "revoked"
			})
		},
	},
	{
		row: "renames", stores: "people:renamed",
		prepare: func(b *usedBoard, a age) { b.join("Rude", a) },
		create:  func(b *usedBoard, a age) { b.do("people rename Rude%v Calm%[1]v", a) },
		exists:  func(b *usedBoard, a age) bool { return b.lists("people list", "Calm", a) },
	},
	{
		row: "erasures", stores: "people:erased groups:erased",
		prepare: func(b *usedBoard, a age) { b.join("Leaver", a) },
		create:  func(b *usedBoard, a age) { b.do("people erase Leaver%v --yes", a) },
		exists:  func(b *usedBoard, a age) bool { return !b.lists("people list", "Leaver", a) },
	},
	{
		row: "bans and unbans", stores: "ClassBanIndex people:banned people:bans_found",
		prepare: func(b *usedBoard, a age) { b.do("ban Sorry%v --unseen", a) },
		create: func(b *usedBoard, a age) {
			b.do("ban Calm%v --why ban%[1]v", a)
			b.do("unban Sorry%v", a)
		},
		exists: func(b *usedBoard, a age) bool {
			return b.lists("ban list", "ban", a) && !b.lists("ban list", "Sorry", a) && b.logs("ban", a)
		},
	},
	{
		row:     "rollbacks",
		prepare: func(b *usedBoard, a age) { b.join("Vandal", a).paint(int(a), rowOfVandal, 5) },
		create: func(b *usedBoard, a age) {
			b.do("rollback --rect %d,%d,1,1 --since 1h --yes --wait --why rollback%v", a, rowOfVandal, a)
		},
		exists: func(b *usedBoard, a age) bool { return b.logs("rollback", a) && !b.shows(a, rowOfVandal) },
	},
	{
		row: "undos of rollbacks, clears and stamps",
		prepare: func(b *usedBoard, a age) {
			b.join("Pardoned", a).paint(int(a), rowOfPardoned, 5)
			b.note("job", a, "rollback --user Pardoned%v --since 1h --yes --wait", a)
		},
		create: func(b *usedBoard, a age) {
			b.do("rollback --undo %s --yes --wait --why undo%v", b.noted["job"+a.String()], a)
		},
		exists: func(b *usedBoard, a age) bool { return b.logs("undo", a) && b.isBack(a, rowOfPardoned) },
	},
	{
		row: "removals", stores: "people:bulk people:bulk_finished",
		prepare: func(b *usedBoard, a age) { b.join("Troll", a).paint(int(a), rowOfTroll, 5) },
		create:  func(b *usedBoard, a age) { b.do("remove Troll%v --since 1h --yes --wait --why removal%[1]v", a) },
		exists: func(b *usedBoard, a age) bool {
			return b.logs("removal", a) && b.lists("ban list", "removal", a) && !b.shows(a, rowOfTroll)
		},
	},
	{
		row: "undos of removals",
		prepare: func(b *usedBoard, a age) {
			b.join("Innocent", a).paint(int(a), rowOfInnocent, 5)
			b.note("removal", a, "remove Innocent%v --since 1h --yes --wait", a)
		},
		create: func(b *usedBoard, a age) {
			b.do("remove --undo %s --yes --wait --why pardon%v", b.noted["removal"+a.String()], a)
		},
		exists: func(b *usedBoard, a age) bool {
			return b.logs("pardon", a) && !b.lists("ban list", "Innocent", a) && b.isBack(a, rowOfInnocent)
		},
	},
	{
		row: "undos of moderators",
		prepare: func(b *usedBoard, a age) {
			b.join("Victim", a).paint(int(a), rowOfVictim, 5)
			b.join("Rogue", a)
			b.do("moderator add Rogue%v --existing", a)
			b.do("rollback --user Victim%v --since 1h --yes --wait --by %s", a, b.noted["Rogue"+a.String()+"'s ID"])
		},
		create: func(b *usedBoard, a age) { b.do("moderator undo Rogue%v --since 1h --yes --why rogue%[1]v", a) },
		exists: func(b *usedBoard, a age) bool { return b.logs("rogue", a) && b.isBack(a, rowOfVictim) },
	},
	{
		row: "open reports", stores: "people:reported",
		prepare: func(b *usedBoard, a age) { b.join("Reported", a).paint(int(a), rowOfReported, 5) },
		create:  func(b *usedBoard, a age) { b.report("Ann", a, rowOfReported) },
		exists:  func(b *usedBoard, a age) bool { return b.reportOf(a, rowOfReported).State == board.ReportOpen },
	},
	{
		row: "settled and dismissed reports", stores: "people:settled",
		prepare: func(b *usedBoard, a age) {
			b.join("Dismissed", a).paint(int(a), rowOfDismissed, 5)
			b.report("Reported", a, rowOfDismissed)
		},
		create: func(b *usedBoard, a age) { b.do("reports --dismiss %s", b.reportOf(a, rowOfDismissed).ID) },
		exists: func(b *usedBoard, a age) bool { return b.reportOf(a, rowOfDismissed).State == board.ReportDismissed },
	},
	{
		row:    "groups, their templates, and whether they are listed",
		stores: "ClassGroups groups:founded groups:renamed groups:editors groups:listed groups:upload groups:template groups:deleted groups:follows",
		create: func(b *usedBoard, a age) { b.found("Ann", a, "Club") },
		exists: func(b *usedBoard, a age) bool {
			return b.hasGroup("Club", a, 1) && b.isListed(b.noted["Club"+a.String()])
		},
	},
	{
		row: "the staff's decisions about groups", stores: "groups:removed groups:restored",
		prepare: func(b *usedBoard, a age) {
			b.found("Rogue", a, "Gang")
			b.found("Rogue", a, "Band")
			b.do("groups remove %s --yes", b.noted["Band"+a.String()])
		},
		create: func(b *usedBoard, a age) {
			band := b.noted["Band"+a.String()]
			b.do("groups remove %s --yes --why gang%v", b.noted["Gang"+a.String()], a)
			b.do("groups restore %s", band)
			b.do("groups rename %s Choir%v", band, a)
			b.do("groups delete-template %s t --yes", band)
		},
		exists: func(b *usedBoard, a age) bool {
			return b.logs("gang", a) && !b.lists("groups list", "Gang", a) && b.hasGroup("Choir", a, 0)
		},
	},
	{
		row: "the network of each player, and whether it is a proxy", stores: "NetworkPrefix",
		create: func(b *usedBoard, a age) {
			b.join("Raider", a).paint(int(a), rowOfRaider, 5)
			eventually(b.t, "the network to be recorded", func() bool {
				var painters board.Painters
				b.ctlJSON(&painters, "painters", fmt.Sprintf("%d,%d,1,1", a, rowOfRaider))
				b.noted["network"+a.String()] = painters.People[0].Network
				return painters.People[0].Network != ""
			})
		},
		exists: func(b *usedBoard, a age) bool { // the preview of a removal checks the network
			return b.ctl("remove", b.noted["Raider"+a.String()+"'s ID"], "--since=1h", "--close-network", b.noted["network"+a.String()],
				"--png", filepath.Join(b.t.TempDir(), "preview.png")).code == 0
		},
	},
	{
		row: "closed networks",
		create: func(b *usedBoard, a age) {
			b.do("remove Raider%v --since 1h --close-network %s --yes --wait", a, b.noted["network"+a.String()])
		},
		exists: func(b *usedBoard, a age) bool {
			newcomer := visitor{t: b.t, url: b.board, header: http.Header{"Placed-Room": {b.room()}}}
			maps.Copy(newcomer.header, b.player("Raider", a).header)
			return strings.Contains(string(newcomer.send("POST", "/api/v1/anonymous", "").body), `"network"`)
		},
	},
	{
		row: "which captchas were used", stores: "CaptchaPrefix", once: true, stopped: true,
		create: func(b *usedBoard, _ age) { b.joinWithCaptcha() },
		exists: func(b *usedBoard, _ age) bool { return b.hasClaim(store.CaptchaPrefix) },
	},
	{
		row: "which webhook messages were sent", stores: "HookPrefix",
		create: func(b *usedBoard, a age) {
			b.do("settings set --paused")
			b.do("settings set --no-frozen")
		},
		exists: (*usedBoard).pauseWasSentOnce,
	},
	{
		row: "the board's format", stores: "people:upgraded", once: true,
		exists: func(b *usedBoard, a age) bool {
			return decodeOutput[board.ClusterReport](b, b.get("/cluster")).Upgrade.Level > 0
		},
	},
	{
		row: "room code", stores: "people:room",
		create: func(b *usedBoard, a age) {
			b.do("room new")
			b.noted["room"+a.String()] = b.room()
		},
		exists: func(b *usedBoard, a age) bool {
			return b.room() != "" && (b.room() == b.noted["room"+a.String()] || b.room() == b.noted["room"+newer.String()])
		},
	},
	{
		row: "being private",
		create: func(b *usedBoard, a age) {
			if a == newer {
				b.do("settings set --private")
			}
		},
		exists: func(b *usedBoard, a age) bool { return a == older || b.settings("get").Private },
	},
	{
		row: "limits and other settings that protect", stores: "RestorePrefix",
		create: func(b *usedBoard, a age) { b.do("settings set --connections-per-address %d", 900-a) },
		exists: func(b *usedBoard, a age) bool {
			limit := b.settings("get").ConnectionsPerAddress
			return limit != 0 && limit <= 900-int(a)
		},
	},
	{
		row: "the hash of the session key", stores: "KeyPrefix", once: true,
		exists: func(b *usedBoard, _ age) bool { return !strings.Contains(b.mustCtl("status").stdout, "session key") },
	},
	{
		row: "the lineage: which copies of the continuous backup are this board's", once: true, stopped: true,
		exists: func(b *usedBoard, _ age) bool {
			st, err := datadir.OpenQuietly(b.dir, b.t.Output())
			if err != nil {
				b.t.Fatal(err)
			}
			defer st.Close()
			lineage, err := st.Lineage(b.t.Context())
			return err == nil && len(lineage) == 1
		},
	},
	fileState("the session key", "session-key"),
	fileState("other secrets", "admin-token metrics-token join-key"),
	fileState("scheduled backups, replaced boards and certificates", "backups board.replaced acme"),
}

// fileState is a state that consists of files in the data directory. Those that this node has no use for get a placeholder.
func fileState(row, names string) storedState {
	read := func(b *usedBoard, name string) string {
		content, _ := os.ReadFile(filepath.Join(b.dir, name))
		return string(content)
	}
	return storedState{
		row: row, stores: names, once: true,
		create: func(b *usedBoard, _ age) {
			for name := range strings.FieldsSeq(names) {
				if read(b, name) == "" {
					writeText(b.t, filepath.Join(b.dir, name), "placeholder")
				}
				b.noted[name] = read(b, name)
			}
		},
		exists: func(b *usedBoard, _ age) bool {
			return !slices.ContainsFunc(strings.Fields(names), func(name string) bool { return read(b, name) != b.noted[name] })
		},
	}
}
