package restore

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/testkit/testfile"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

type edit func(*board.Settings)

// boardWith returns a board with one more version of the settings for each edit.
func boardWith(t *testing.T, edits ...edit) store.Store {
	st := mem.New()
	must(t, st.Create(t.Context(), store.Meta{Format: store.FormatVersion}))
	r := board.SettingsRecord{Settings: board.DefaultSettings()}
	must(t, commitSettings(t.Context(), st, r))
	for _, apply := range edits {
		r.Version++
		apply(&r.Settings)
		must(t, commitSettings(t.Context(), st, r))
	}
	return st
}

// keptSettings returns the settings of a backup after a restore over a newer board. A second run must change nothing.
func keptSettings(t *testing.T, backup, newer store.Store) (board.Settings, *Report) {
	t.Helper()
	k := keeper{to: backup, report: &Report{}}
	var results [2]board.SettingsRecord
	for i := range results {
		must(t, k.keepSettings(t.Context(), newerBoard{Store: newer}))
		results[i], _ = newestSettings(t.Context(), backup)
	}
	if results[1].Version != results[0].Version {
		t.Errorf("the second run has added %+v", results[1])
	}
	return results[0].Settings, k.report
}

func otherTitle(s *board.Settings) { s.Title = "diverged" }

// Each protection is kept whichever board has it, and only the newer board's is reported.
func TestTheStricterSettingWins(t *testing.T) {
	edits := map[Protection]edit{
		SignInMode:     func(s *board.Settings) { s.SignIn = "invite" },
		Private:        func(s *board.Settings) { s.Private = true },
		Captcha:        func(s *board.Settings) { s.Captcha = true },
		GuestList:      func(s *board.Settings) { s.InvitesOnly = true },
		BlockedWords:   func(s *board.Settings) { s.BlockedWordsID = "words" },
		NewcomerWait:   func(s *board.Settings) { s.NewcomerWaitMs = 5 },
		ReservedNames:  func(s *board.Settings) { s.KeepNames = true },
		AddressLimits:  func(s *board.Settings) { s.ConnectionsPerAddress, s.RequestsPerSecond, s.SignInsPerHour = 1, 2, 3 },
		Pause:          func(s *board.Settings) { s.Frozen, s.Paused = true, true },
		ProtectedAreas: func(s *board.Settings) { s.Protected = []board.Rect{{Width: 2, Height: 2}} },
		GroupsOff:      func(s *board.Settings) { s.GroupsOff = true },
		RankingsOff:    func(s *board.Settings) { s.RankingsOff = true },

		Curtain:           func(s *board.Settings) { s.Curtain = true },
		ProjectorNamesOff: func(s *board.Settings) { s.ProjectorNamesOff = true },
	}
	ordinary := func(s *board.Settings) { s.CooldownMs, s.SignIn = 1, "open" }
	for p := range Protection(len(protections)) {
		if protections[p].setting == nil {
			continue
		}
		want := board.DefaultSettings()
		edits[p](&want)
		got, report := keptSettings(t, boardWith(t), boardWith(t, ordinary, edits[p]))
		want.Version = 2
		if !reflect.DeepEqual(got, want) || fmt.Sprint(report.Kept()) != "["+p.String()+"]" {
			t.Errorf("%v on the newer board: got %+v and %q", p, got, report.Kept())
		}
		if p == AddressLimits {
			continue // see TestLimitsThatAFlagSets
		}
		got, report = keptSettings(t, boardWith(t, edits[p]), boardWith(t, ordinary))
		if !reflect.DeepEqual(got, want) || report.Kept() != nil {
			t.Errorf("%v in the backup: got %+v and %q", p, got, report.Kept())
		}
	}
}

func TestSettingsThatStayAsInTheBackup(t *testing.T) {
	pause := func(s *board.Settings) { s.Frozen, s.Paused = true, true }
	resume := func(s *board.Settings) { s.Frozen, s.Paused = false, false }
	closed := func(s *board.Settings) { s.Frozen = true }
	limit := func(n int) edit { return func(s *board.Settings) { s.SignInsPerHour = n } }
	area := func(side int) edit {
		return func(s *board.Settings) { s.Protected = []board.Rect{{Width: side, Height: side}} }
	}
	for name, boards := range map[string][2][]edit{
		"the replaced board is older": {{pause, resume}, {pause}},
		"the backup is closed":        {{closed}, {pause}},
		"the event is over":           {{}, {closed}},
		"a higher limit":              {{limit(5)}, {limit(6)}},
		"an area within another":      {{area(5)}, {area(4)}},
	} {
		got, report := keptSettings(t, boardWith(t, boards[0]...), boardWith(t, boards[1]...))
		if int(got.Version) != 1+len(boards[0]) || report.Kept() != nil {
			t.Errorf("%s: got %+v and %q", name, got, report.Kept())
		}
	}
}

// The restore does not know the node's flag, so it cannot tell which value is stricter. The newer one wins.
func TestLimitsThatAFlagSets(t *testing.T) {
	raised := func(s *board.Settings) { s.SignInsPerHour = 5000 }
	backToTheFlag := func(s *board.Settings) { s.SignInsPerHour = 0 }
	if got, _ := keptSettings(t, boardWith(t, raised), boardWith(t, raised, backToTheFlag)); got.SignInsPerHour != 0 {
		t.Errorf("got the limit %d, want that of the flag", got.SignInsPerHour)
	}
}

// A server that has started too early has the defaults of a new board. Only its access is kept.
func TestAnUnrelatedBoardGivesOnlyItsAccess(t *testing.T) {
	other := boardWith(t, func(s *board.Settings) { s.Private, s.KeepNames, s.Frozen, s.Paused = true, true, true, true })
	wasReset := mem.New()
	must(t, commitSettings(t.Context(), wasReset, board.SettingsRecord{Settings: board.DefaultSettings(), Why: resetWord}))
	k := keeper{to: wasReset, meta: store.Meta{CreatedAtMs: -1}, report: &Report{}}
	must(t, k.keepSettings(t.Context(), newerBoard{Store: other}))
	if got := fmt.Sprint(k.report.Kept(), k.report.Notes); got != "[being private] []" {
		t.Errorf("got %s", got)
	}
}

func TestNotesAboutSettings(t *testing.T) {
	pause := func(s *board.Settings) { s.Frozen, s.Paused = true, true }
	resumeLater := func(s *board.Settings) {
		s.AddPlan(board.PlannedChange{ID: "x", AtMs: 9, Patch: board.SettingsPatch{Frozen: new(false)}})
	}
	closed := func(s *board.Settings) { s.Frozen = true }
	for _, c := range []struct {
		backup, since []edit
		want          string
	}{
		{nil, []edit{pause, resumeLater}, "The plan x would end a protection"},
		{nil, []edit{pause}, ""},
		{[]edit{pause, resumeLater}, []edit{otherTitle}, ""},
		{[]edit{closed}, []edit{resumeLater}, ""},
	} {
		_, report := keptSettings(t, boardWith(t, c.backup...), boardWith(t, append(c.backup, c.since...)...))
		if got := strings.Join(report.Notes, " "); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("got the notes %q, want %q", got, c.want)
		}
	}
}

func TestTooManyProtectedAreasAreReported(t *testing.T) {
	areas := func(y int) edit {
		return func(s *board.Settings) {
			s.Captcha = y == 1
			for x := range board.ProtectedMax/2 + 1 {
				s.Protected = append(s.Protected, board.Rect{X: x, Y: y, Width: 1, Height: 1})
			}
		}
	}
	got, report := keptSettings(t, boardWith(t, areas(0)), boardWith(t, areas(1)))
	if !got.Captcha || len(report.Lost) != 1 || !strings.Contains(report.Lost[0], "cannot keep protected areas") {
		t.Errorf("got the captcha %t and %q; want the captcha, and the areas as lost", got.Captcha, report.Lost)
	}
}

func TestPlansNeverWeakenTheNewerBoard(t *testing.T) {
	plan := func(atMs int64, patch board.SettingsPatch) edit {
		return func(s *board.Settings) {
			s.AddPlan(board.PlannedChange{ID: fmt.Sprint(s.Version), AtMs: atMs, Patch: patch})
		}
	}
	cancelLast := func(s *board.Settings) { s.Plan = s.Plan[:len(s.Plan)-1] }
	carryOut := func(s *board.Settings) { *s = plannedFor(s, time.Hour.Milliseconds()) }
	private := func(s *board.Settings) { s.Private = true }
	closed := func(s *board.Settings) { s.Frozen = true }
	pause := func(s *board.Settings) { s.Frozen, s.Paused = true, true }
	publish := plan(9, board.SettingsPatch{Private: new(false)})
	publishAndSlowDown := plan(9, board.SettingsPatch{Private: new(false), CooldownMs: new(int64(7))})
	opening := plan(9, board.SettingsPatch{Frozen: new(false)})
	captchaOn := plan(5, board.SettingsPatch{Captcha: new(true), CooldownMs: new(int64(7))})
	captchaOff := plan(9, board.SettingsPatch{Captcha: new(false)})
	for name, c := range map[string]struct {
		backup, since []edit
		want          string // the board in the end
	}{
		"publishing is cancelled":          {[]edit{private, publish}, []edit{cancelLast}, "private"},
		"publishing is still planned":      {[]edit{private, publish}, []edit{otherTitle}, ""},
		"publishing has happened":          {[]edit{private, publish}, []edit{carryOut}, ""},
		"private again after publishing":   {[]edit{private, publish}, []edit{carryOut, private}, "private"},
		"a pause after the opening":        {[]edit{closed, opening}, []edit{carryOut, pause}, "frozen"},
		"only the ending part is dropped":  {[]edit{private, publishAndSlowDown}, []edit{carryOut, private}, "private cooldown"},
		"a cancelled opening":              {[]edit{closed, opening}, []edit{cancelLast}, ""},
		"the end of a captcha is put off":  {[]edit{captchaOn, captchaOff}, []edit{cancelLast}, "captcha cooldown"},
		"a captcha is planned since":       {nil, []edit{captchaOn}, "captcha"},
		"a captcha and its end, as before": {[]edit{captchaOn, captchaOff}, []edit{otherTitle}, "cooldown"},
	} {
		kept, _ := keptSettings(t, boardWith(t, c.backup...), boardWith(t, append(c.backup, c.since...)...))
		end := plannedFor(&kept, 10)
		var got []string
		for i, isSet := range []bool{end.Private, end.Frozen, end.Captcha, end.CooldownMs == 7} {
			if isSet {
				got = append(got, []string{"private", "frozen", "captcha", "cooldown"}[i])
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: the board ends as %q, want %q", name, got, c.want)
		}
	}
}

func TestTheManualListsEveryProtection(t *testing.T) {
	page := string(testfile.Read(t, "../../docs/what-survives.md"))
	_, section, _ := strings.Cut(page, "\n## Protections\n")
	for p := range Protection(len(protections)) {
		if !strings.Contains(section, p.String()) {
			t.Errorf("docs/what-survives.md does not list %q", p)
		}
	}
}
