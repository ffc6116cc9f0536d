package restore

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testfile"
)

type edit func(*board.SettingsRecord)

// dueMs is the time of the plans in these tests. It is after all edits, and before each restore.
const dueMs = 1000

// boardWith returns a board with one more version of the settings for each edit.
func boardWith(t *testing.T, edits ...edit) store.Store {
	st := mem.New()
	must(t, st.Create(t.Context(), store.Meta{Format: store.FormatVersion}))
	must(t, commitSettings(t.Context(), st, board.SettingsRecord{Settings: board.DefaultSettings()}))
	addVersions(t, st, edits...)
	return st
}

// addVersions adds a version for each edit. The versions are a millisecond apart, unless an edit sets the time.
func addVersions(t *testing.T, st store.Store, edits ...edit) {
	r, err := newestSettings(t.Context(), st)
	must(t, err)
	for _, apply := range edits {
		r.Version++
		r.AtMs++
		apply(&r)
		must(t, commitSettings(t.Context(), st, r))
	}
}

// keptSettings restores a backup over newer boards, and returns its settings. A repeated run must change nothing.
func keptSettings(t *testing.T, backup store.Store, newer ...store.Store) (board.Settings, *Report) {
	t.Helper()
	addVersions(t, backup, func(r *board.SettingsRecord) { r.Why, r.AtMs = restoredWord, time.Now().UnixMilli() })
	var results [2]board.SettingsRecord
	var reports [2]Report
	for i := range results {
		k := keeper{target: backup, report: &reports[i]}
		for _, st := range newer {
			k.newer = append(k.newer, newerBoard{Store: st})
		}
		must(t, k.keepSettings(t.Context()))
		results[i], _ = newestSettings(t.Context(), backup)
	}
	if results[1].Version != results[0].Version {
		t.Errorf("the second run has added %+v", results[1])
	}
	return results[0].Settings, &reports[0]
}

func patchOf(fields string) (patch board.SettingsPatch) {
	if err := json.Unmarshal([]byte("{"+fields+"}"), &patch); err != nil {
		panic(err)
	}
	return patch
}

func set(fields string) edit {
	return func(r *board.SettingsRecord) { r.Settings = new(patchOf(fields)).Apply(r.Settings) }
}

func plan(fields string) edit {
	return func(r *board.SettingsRecord) {
		atMs := dueMs + int64(len(r.Plan))
		r.AddPlan(board.PlannedChange{ID: fmt.Sprint(r.Version), AtMs: atMs, Patch: patchOf(fields)})
	}
}

func cancelLast(r *board.SettingsRecord) { r.Plan = r.Plan[:len(r.Plan)-1] }

func runPlans(r *board.SettingsRecord) {
	r.AtMs = max(r.AtMs, 2*dueMs)
	r.Settings = afterPlansUpTo(&r.Settings, r.AtMs)
}

func signIn(mode string) edit { return func(r *board.SettingsRecord) { r.SignIn = mode } }

func liftAll(r *board.SettingsRecord) {
	version := r.Version
	r.Settings = board.DefaultSettings()
	r.Version = version
}

const (
	paused = `"frozen":true,"paused":true`
	closed = `"frozen":true`
	open   = `"frozen":false`
)

// turnOn has an edit for each protection that is a setting.
var turnOn = map[Protection]edit{
	SignInMode:        signIn("invite"),
	Private:           set(`"private":true`),
	Captcha:           set(`"captcha":true`),
	InvitesOnly:       set(`"invites_only":true`),
	BlockedWords:      set(`"blocked_words_id":"words"`),
	NewcomerWait:      set(`"newcomer_wait_ms":5`),
	KeepNames:         set(`"keep_names":true`),
	AddressLimits:     set(`"connections_per_address":1,"requests_per_second":2,"sign_ins_per_hour":3,"players_per_address":4`),
	Pause:             set(paused),
	ProtectedAreas:    set(`"protected":[{"width":2,"height":2}]`),
	GroupsOff:         set(`"groups_off":true`),
	RankingsOff:       set(`"rankings_off":true`),
	Curtain:           set(`"curtain":true`),
	ProjectorNamesOff: set(`"projector_names_off":true`),
}

// wantSettings checks that got has the default settings with these edits.
func wantSettings(t *testing.T, name string, got board.Settings, edits ...edit) {
	t.Helper()
	want := board.SettingsRecord{Settings: board.DefaultSettings()}
	for _, apply := range edits {
		apply(&want)
	}
	want.Version, want.Palette, got.Palette = got.Version, nil, nil
	if fmt.Sprint(got) != fmt.Sprint(want.Settings) {
		t.Errorf("%s:\ngot  %+v\nwant %+v", name, got, want.Settings)
	}
}

// A protection is turned on, lifted, and turned on again. The backup, the newest copy and the replaced board each have
// any part of that history. Then a second backup, again with any part, is restored over the result.
func TestTheNewestDecisionCounts(t *testing.T) {
	const parts = 4
	for p := range Protection(len(protectionNames)) {
		if !p.isSetting() || p == Private || p == SignInMode {
			continue
		}
		history := []edit{turnOn[p], liftAll, turnOn[p]}
		upTo := func(n int) store.Store { return boardWith(t, history[:n]...) }
		for i := range parts * parts * parts {
			first, copied, replaced := i%parts, i/parts%parts, i/parts/parts
			name := fmt.Sprintf("%v: backup %d, copy %d, board %d", p, first, copied, replaced)
			restored, newest := upTo(first), max(first, copied, replaced)
			got, _ := keptSettings(t, restored, upTo(copied), upTo(replaced))
			wantSettings(t, name, got, history[:newest]...)
			for second := 0; second < parts && copied == 0; second++ {
				got, _ = keptSettings(t, upTo(second), restored)
				wantSettings(t, fmt.Sprint(name, ", then backup ", second), got, history[:max(newest, second)]...)
			}
		}
	}
}

// The report names only what differs from the backup. A restore never lets strangers see a backup's tiles.
func TestKeptAndLiftedSettingsAreReported(t *testing.T) {
	ordinary := set(`"cooldown_ms":1`)
	for p, on := range turnOn {
		check := func(backup, since, want []edit, line string, notes int) {
			t.Helper()
			got, report := keptSettings(t, boardWith(t, backup...), boardWith(t, slices.Concat(backup, since)...))
			wantSettings(t, p.String(), got, want...)
			if strings.Join(report.Kept(), "|") != line || len(report.Notes) != notes || report.Lost != nil {
				t.Errorf("%v: got %q and %+v, want %q and %d notes", p, report.Kept(), report, line, notes)
			}
		}
		check(nil, []edit{ordinary, on}, []edit{on}, p.String(), 0)
		check(nil, []edit{on, liftAll}, nil, "", 0)
		check([]edit{on}, []edit{ordinary}, []edit{on}, "", 0)
		switch p {
		case Private:
			check([]edit{on}, []edit{liftAll}, []edit{on}, "", 1)
		case SignInMode:
			check([]edit{on}, []edit{signIn("open")}, []edit{on}, "", 0)
		default:
			check([]edit{on}, []edit{liftAll}, nil, "lifted: "+p.String(), 0)
		}
	}
}

func TestPlansAndClosings(t *testing.T) {
	const private, public, slow = `"private":true`, `"private":false`, `"cooldown_ms":7`
	const captcha, noCaptcha = `"captcha":true`, `"captcha":false`
	publishing, night := []edit{set(private), plan(public)}, []edit{set(closed), plan(open)}
	for name, c := range map[string]struct {
		backup, since []edit
		want          string // the board after all its plans
	}{
		"publishing is cancelled":        {publishing, []edit{cancelLast}, private},
		"publishing is still planned":    {publishing, []edit{set(slow)}, public},
		"publishing has happened":        {publishing, []edit{runPlans}, public},
		"private again after publishing": {publishing, []edit{runPlans, set(private)}, private},
		"the rest of a plan stays":       {[]edit{plan(captcha + "," + slow)}, []edit{cancelLast}, slow},
		"a captcha is planned since":     {nil, []edit{plan(captcha + "," + slow)}, captcha},
		"its end is planned too":         {nil, []edit{plan(captcha), plan(noCaptcha)}, noCaptcha},
		"its end is cancelled":           {[]edit{plan(captcha), plan(noCaptcha)}, []edit{cancelLast}, captcha},
		"it has run, and is lifted":      {[]edit{plan(captcha)}, []edit{runPlans, set(noCaptcha)}, noCaptcha},

		"a pause after the opening":      {night, []edit{runPlans, set(paused)}, paused},
		"a pause after a manual opening": {[]edit{set(closed)}, []edit{set(open), set(paused)}, paused},
		"a pause in place of the end":    {[]edit{plan(closed)}, []edit{cancelLast, set(paused)}, paused},
		"a pause with a planned end":     {nil, []edit{set(paused), plan(open)}, open},
		"a pause is planned since":       {night, []edit{plan(paused)}, paused},
		"a planned pause is over":        {[]edit{plan(paused)}, []edit{runPlans, set(open)}, open},
		"the end after a pause":          {[]edit{set(paused)}, []edit{set(closed)}, paused},
		"a cancelled opening":            {night, []edit{cancelLast}, open},
		"the event is over":              {nil, []edit{set(closed)}, open},
		"the backup is closed":           {[]edit{set(closed)}, []edit{set(open)}, closed},
	} {
		kept, report := keptSettings(t, boardWith(t, c.backup...), boardWith(t, slices.Concat(c.backup, c.since)...))
		wantSettings(t, name, afterPlansUpTo(&kept, 2*dueMs), set(c.want))
		if report.Notes != nil {
			t.Errorf("%s: got the notes %q", name, report.Notes)
		}
	}
}

func TestAPlannedPauseThatIsLeftOutIsReported(t *testing.T) {
	got, report := keptSettings(t, boardWith(t, set(closed)), boardWith(t, set(closed), set(open), plan(paused)))
	wantSettings(t, "a closed backup", got, set(closed))
	if len(report.Notes) != 1 || !strings.Contains(report.Notes[0], "planned pause") {
		t.Errorf("got the notes %q", report.Notes)
	}
}

// An old disk runs a plan that the host has cancelled on the real board. The later time does not make that a decision.
func TestAPlanThatRunsLateOverridesNobody(t *testing.T) {
	on, ends := turnOn[Captcha], plan(`"captcha":false`)
	got, _ := keptSettings(t, boardWith(t, on, ends, cancelLast), boardWith(t, on, ends, runPlans))
	wantSettings(t, "the captcha", got, on)
}

// The operator tries a backup from a pause over a closed board, and then a later backup.
func TestASecondRestoreEndsThePauseOfTheFirst(t *testing.T) {
	first := boardWith(t, set(paused))
	keptSettings(t, first, boardWith(t, set(paused), set(open), set(closed)))
	got, _ := keptSettings(t, boardWith(t, set(paused), set(open)), first)
	wantSettings(t, "the second backup", got)
}

// The backups have the first edits of a history. They are restored in a row, over the board that has all edits.
func TestAnOldScheduleIsNoNewDecision(t *testing.T) {
	pause, resume, end := set(paused), set(open), set(closed)
	for name, c := range map[string]struct {
		history []edit
		backups []int
		want    string
	}{
		"a cancelled closing":       {[]edit{plan(closed), cancelLast, pause, resume}, []int{1, 3}, open},
		"a later cancelled closing": {[]edit{pause, resume, plan(closed), cancelLast}, []int{3, 1}, open},
		"a closed backup":           {[]edit{end, resume, pause, resume}, []int{1, 3}, open},
		"three restores":            {[]edit{end, resume, pause, resume}, []int{1, 1, 3}, open},
		"a restored pause":          {[]edit{pause, end}, []int{1, 0}, paused},
		"a restored end of a pause": {[]edit{pause, resume, end}, []int{2, 1}, open},
	} {
		current := boardWith(t, c.history...)
		for _, edits := range c.backups {
			restored := boardWith(t, c.history[:edits]...)
			keptSettings(t, restored, current)
			addVersions(t, restored, runPlans)
			current = restored
		}
		got, err := newestSettings(t.Context(), current)
		must(t, err)
		wantSettings(t, name, got.Settings, set(c.want))
	}
}

// protect protects one tile in each of these columns, and no other.
func protect(columns ...int) edit {
	return func(r *board.SettingsRecord) {
		r.Protected = nil
		for _, x := range columns {
			r.Protected = append(r.Protected, board.Rect{X: x, Width: 1, Height: 1})
		}
	}
}

func TestAreasOfALaterEventSurviveTwoRestores(t *testing.T) {
	later := mem.New()
	must(t, later.Create(t.Context(), store.Meta{Format: store.FormatVersion, CreatedAtMs: 50}))
	reset := board.SettingsRecord{Settings: board.DefaultSettings(), Why: resetWord, AtMs: 50}
	must(t, commitSettings(t.Context(), later, reset))
	addVersions(t, later, protect(9))
	history := []edit{protect(1), protect(2)}
	for _, order := range [][2]int{{1, 2}, {2, 1}} {
		first := boardWith(t, history[:order[0]]...)
		keptSettings(t, first, later)
		got, _ := keptSettings(t, boardWith(t, history[:order[1]]...), first)
		wantSettings(t, fmt.Sprint("the backups ", order), got, protect(2, 9))

		addVersions(t, first, protect(3))
		got, _ = keptSettings(t, boardWith(t, history[:order[1]]...), first)
		wantSettings(t, "a decision between the restores", got, protect(3))
	}
}

func TestALargeDecisionDoesNotFailTheRestore(t *testing.T) {
	large := &decision{Settings: board.Settings{Protected: make([]board.Rect, store.CommitRowBytesMax/10)}}
	times := decisionsBySetting{"protected": {decisionTime{AtMs: 7}, large}}
	var report Report
	times.fitIntoRow(&report)
	must(t, writeDecisionsRow(t.Context(), boardWith(t), &board.SettingsRecord{}, times))
	if times["protected"].AtMs != 7 || len(report.Notes) != 1 {
		t.Errorf("got %v and the notes %q, want the time and a note", times, report.Notes)
	}
}

// The operator may have cleared tiles between cancelling the plan and publishing by hand.
func TestACancelledPlanPublishesNoBackup(t *testing.T) {
	private, planned, byHand := turnOn[Private], plan(`"private":false`), set(`"private":false`)
	got, report := keptSettings(t, boardWith(t, private, planned), boardWith(t, private, planned, cancelLast, byHand))
	wantSettings(t, "the backup", got, private)
	if len(report.Notes) != 1 {
		t.Errorf("got the notes %q, want one", report.Notes)
	}
}

func TestNoPlanPublishesABackupOnAnUnrelatedPrivateServer(t *testing.T) {
	private, planned := turnOn[Private], plan(`"private":false`)
	for name, c := range map[string]struct {
		backup, server []edit
		wantPrivate    bool
		wantNotes      int
	}{
		"the backup's plan": {[]edit{private, planned}, []edit{private}, true, 1},
		"the server's plan": {[]edit{private}, []edit{private, planned}, true, 0},
		"a public server":   {[]edit{private, planned}, nil, false, 0},
	} {
		k := keeper{target: boardWith(t, c.backup...), meta: store.Meta{CreatedAtMs: -1}, report: &Report{}}
		k.newer = []newerBoard{{Store: boardWith(t, c.server...)}}
		must(t, k.keepSettings(t.Context()))
		kept, err := newestSettings(t.Context(), k.target)
		must(t, err)
		got := afterPlansUpTo(&kept.Settings, 2*dueMs).Private
		if got != c.wantPrivate || len(k.report.Notes) != c.wantNotes {
			t.Errorf("%s: got private %t and the notes %q", name, got, k.report.Notes)
		}
	}
}

// A server that has started too early has the defaults of a target. Only its access is kept.
func TestAnUnrelatedBoardGivesOnlyItsAccess(t *testing.T) {
	other := boardWith(t, turnOn[Private], turnOn[KeepNames], turnOn[Pause])
	wasReset := mem.New()
	first := board.SettingsRecord{Settings: board.DefaultSettings(), Why: resetWord}
	must(t, commitSettings(t.Context(), wasReset, first))
	k := keeper{target: wasReset, meta: store.Meta{CreatedAtMs: -1}, newer: []newerBoard{{Store: other}}, report: &Report{}}
	must(t, k.keepSettings(t.Context()))
	if got := fmt.Sprint(k.report.Kept(), k.report.Notes); got != "[being private] []" {
		t.Errorf("got %s", got)
	}
}

// The first restore ends a hidden event, so it keeps the settings twice. Its note suggests repeating the restore.
func TestARepeatedRestoreKeepsTheAccessOfAnUnrelatedBoard(t *testing.T) {
	first := boardWith(t, func(r *board.SettingsRecord) { r.Why = restoredWord })
	k := keeper{target: first, meta: store.Meta{CreatedAtMs: -1}, report: &Report{}}
	k.newer = []newerBoard{{Store: boardWith(t, turnOn[Private], turnOn[SignInMode])}}
	must(t, k.keepSettings(t.Context()))
	must(t, k.keepSettingsAgain(t.Context()))
	got, _ := keptSettings(t, boardWith(t), first)
	wantSettings(t, "after the second restore", got, turnOn[Private], turnOn[SignInMode])
}

func TestTooManyPlansAreReported(t *testing.T) {
	full := slices.Repeat([]edit{plan(`"cooldown_ms":7`)}, board.PlanMax)
	got, report := keptSettings(t, boardWith(t, full...), boardWith(t, turnOn[Captcha], plan(`"curtain":true`)))
	if !got.Captcha || len(report.Lost) != 1 || !strings.Contains(report.Lost[0], "cannot keep the curtain") {
		t.Errorf("got the captcha %t and %q; want the captcha, and the curtain as lost", got.Captcha, report.Lost)
	}
}

func TestADamagedHistoryStillGivesItsNewestProtections(t *testing.T) {
	newer := boardWith(t)
	_, err := store.Append(t.Context(), newer, store.Settings(), 2, []byte("no settings"))
	must(t, err)
	last := board.SettingsRecord{Settings: board.DefaultSettings(), AtMs: 9}
	last.Version, last.Captcha = 3, true
	must(t, commitSettings(t.Context(), newer, last))
	got, report := keptSettings(t, boardWith(t, turnOn[Curtain]), newer)
	wantSettings(t, "both protections", got, turnOn[Curtain], turnOn[Captcha])
	if len(report.Lost) != 1 {
		t.Errorf("got %q, want the damage", report.Lost)
	}
}

func TestADamagedBackupOverridesNoNewerDecision(t *testing.T) {
	backup := boardWith(t)
	_, err := store.Append(t.Context(), backup, store.Settings(), 2, []byte("no settings"))
	must(t, err)
	last := board.SettingsRecord{Settings: board.DefaultSettings(), AtMs: 2}
	last.Version, last.Captcha, last.NewcomerWaitMs = 3, true, 1
	must(t, commitSettings(t.Context(), backup, last))
	newer := boardWith(t, turnOn[Captcha], set(`"newcomer_wait_ms":1`), turnOn[NewcomerWait])
	got, _ := keptSettings(t, backup, newer)
	wantSettings(t, "the longer wait", got, turnOn[Captcha], turnOn[NewcomerWait])
}

func TestTheManualListsEveryProtection(t *testing.T) {
	page := string(testfile.Read(t, "../../docs/what-survives.md"))
	_, section, _ := strings.Cut(page, "\n## Protections\n")
	for p := range Protection(len(protectionNames)) {
		if !strings.Contains(section, p.String()) {
			t.Errorf("docs/what-survives.md does not list %q", p)
		}
	}
}
