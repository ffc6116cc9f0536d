package restore

import (
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/store"
)

func TestAPrivateBackupKeepsItsNeedForInvites(t *testing.T) {
	const endList = `"invites_only":false`
	private, list := turnOn[Private], turnOn[InvitesOnly]
	class, planned := []edit{private, list}, []edit{private, list, plan(endList)}
	invite, accounts, jwt := signIn("invite"), signIn("accounts"), signIn("jwt")
	for name, c := range map[string]struct {
		backup, since, want []edit
		notes               int
	}{
		"opened to all":         {class, []edit{liftAll}, class, 2},
		"only the list ends":    {class, []edit{set(endList)}, class, 1},
		"a newer plan has run":  {class, []edit{plan(endList), runPlans}, class, 1},
		"its own plan has run":  {planned, []edit{runPlans}, []edit{private}, 0},
		"its plan is cancelled": {planned, []edit{cancelLast, set(endList)}, class, 1},
		"a mode replaces it":    {class, []edit{invite, set(endList)}, []edit{private, invite}, 0},
		"a public backup":       {[]edit{list}, []edit{private, set(endList)}, []edit{private}, 0},
		"a published backup":    {[]edit{private, list, plan(`"private":false`)}, []edit{runPlans, set(endList)}, nil, 0},

		"accounts after invites":     {[]edit{private, invite}, []edit{accounts}, []edit{private, invite}, 1},
		"accounts on a public board": {[]edit{invite}, []edit{accounts}, []edit{accounts}, 0},
		"a provider after invites":   {[]edit{private, invite}, []edit{jwt}, []edit{private, jwt}, 0},
	} {
		got, report := keptSettings(t, boardWith(t, c.backup...), boardWith(t, slices.Concat(c.backup, c.since)...))
		wantSettings(t, name, got, c.want...)
		if len(report.Notes) != c.notes {
			t.Errorf("%s: got the notes %q, want %d", name, report.Notes, c.notes)
		}
	}
}

func TestAnUnrelatedPrivateServerLetsNoStrangerIn(t *testing.T) {
	private, list := turnOn[Private], turnOn[InvitesOnly]
	for name, c := range map[string]struct {
		backup, server []edit
		hasCode        bool
		want           board.Audience
	}{
		"a guest list":         {nil, []edit{private, list}, false, board.AudienceInvitedAndNamed},
		"a room code":          {nil, []edit{private}, true, board.AudienceRoomCode},
		"a public server":      {[]edit{private}, []edit{list}, false, board.AudienceRoomCode},
		"a wider sign-in mode": {[]edit{private, signIn("invite")}, []edit{signIn("accounts")}, false, board.AudienceInvited},
	} {
		server := boardWith(t, c.server...)
		if c.hasCode {
			must(t, people.StoreNewRoomCode(t.Context(), server, "open", "host", ""))
		}
		k := keeper{target: boardWith(t, c.backup...), meta: store.Meta{CreatedAtMs: -1}, report: &Report{}}
		k.newer = []newerBoard{{Store: server}}
		must(t, k.keepSettings(t.Context()))
		must(t, k.keepAccess(t.Context()))
		if want := (board.Access{Private: true, Players: c.want}); k.report.Access != want {
			t.Errorf("%s: got %q, want %q", name, k.report.Access, want)
		}
	}
}

// Guests would be locked out by a new room code that the board does not need.
func TestARestoreMakesOnlyARoomCodeThatIsNeeded(t *testing.T) {
	private, accounts := turnOn[Private], signIn("accounts")
	for name, c := range map[string]struct {
		target           []edit
		backupNeededCode bool
		want             bool
	}{
		"the code was turned off": {[]edit{accounts, private}, true, true},
		"the backup had no code":  {[]edit{accounts, private}, false, false},
		"a plan has published it": {[]edit{accounts}, true, false},
		"the board locks itself":  {[]edit{private}, true, false},
		"a list replaces it":      {[]edit{accounts, private, turnOn[InvitesOnly]}, true, false},
	} {
		target := boardWith(t, c.target...)
		for _, wantNew := range []bool{c.want, false} { // a repeated run finds the code
			k := keeper{target: target, report: &Report{backupNeededRoomCode: c.backupNeededCode}}
			must(t, k.keepAccess(t.Context()))
			hasCode, err := people.HasRoomCode(t.Context(), target)
			must(t, err)
			if hasCode != c.want || (k.report.Notes != nil) != wantNew {
				t.Errorf("%s: got a code: %t, and the notes %q", name, hasCode, k.report.Notes)
			}
		}
	}
}

func TestAPlanThatWidensAccessIsReported(t *testing.T) {
	class := board.Access{Private: true, Players: board.AudienceInvitedAndNamed}
	postpone := func(r *board.SettingsRecord) { r.Plan[0].AtMs = time.Now().Add(time.Hour).UnixMilli() }
	for fields, widens := range map[string]bool{
		`"private":false`: true, `"invites_only":false`: true, `"private":true`: false, `"captcha":true`: false,
	} {
		newer := boardWith(t, turnOn[Private], turnOn[InvitesOnly], plan(fields), postpone)
		k := keeper{target: boardWith(t, turnOn[Private], turnOn[InvitesOnly]), report: &Report{}}
		keptSettings(t, k.target, newer)
		must(t, k.keepAccess(t.Context()))
		if k.report.Access != class || k.report.PlanWidensAccess != widens {
			t.Errorf("with the newer plan %s, the report is %+v", fields, k.report)
		}

		var overdue Report
		overdue.setAccessOfBackup(t.Context(), boardWith(t, turnOn[Private], turnOn[InvitesOnly], plan(fields)))
		if overdue.Access.IsWiderThan(class) != widens || overdue.PlanWidensAccess {
			t.Errorf("with the overdue plan %s, the report is %+v", fields, overdue)
		}
	}
}
