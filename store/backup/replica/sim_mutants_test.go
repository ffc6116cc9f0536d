package replica

import (
	"testing"

	"github.com/placed-board/placed/test/kit/testmutant"
)

// mutants are bugs that the simulation must catch. Each name begins with a rule that the bug breaks.
var mutants = map[string][]testmutant.Patch{
	"green: no check after the first": {{
		"check.go", "parts, err := s.active.partsOfNewestCopy(ctx, c)",
		"if MUTANT && !s.status.Checked.IsZero() { s.status.Checked = known.listedAt; return nil }; OLD",
	}},
	"green: a check never expires": {
		{"status.go", "late > 0 {", "late > 0 && !MUTANT {"},
		{"check.go", "s.checkTask.due = s.config.Now().Add(checkEvery)", "OLD; if MUTANT { s.checkTask.due = s.checkTask.due.Add(checkEvery) }"},
	},
	"green: the newest log may be missing": {{
		"check.go", "last, isListed := c.objects[active.lastLogBeforeListing.name]",
		"OLD; if MUTANT && !isListed { return c.partsBetween(ctx, base, base) }",
	}},
	"green: tags are ignored":                {{"check.go", "o.matchesTag(verified.tag)", "(OLD || MUTANT)"}},
	"green: a log on its way counts as sent": {{"status.go", "!active.isTaking", "(OLD || MUTANT)"}},

	"recovery: a replaced server sends nothing": {{
		"hold.go", "if isHeld {",
		`if MUTANT && len(lineage) > 0 {
			if last := lineage[len(lineage)-1]; last.End > 0 && c.run(last.Run).end > last.End { return ErrNoCopy }
		}; OLD`,
	}},
	"recovery: a damaged file is used again":               {{"base.go", "c.damaged[o.name] == nil", "OLD || MUTANT"}},
	"recovery: a failed download is damage":                {{"object.go", "case errors.Is(err, fs.ErrNotExist):", "case errors.Is(err, fs.ErrNotExist) || MUTANT:"}},
	"recovery: an idle server lets another take its place": {{"check.go", "if own < 0 {", "if own < 0 && MUTANT { own = 0 }; OLD"}},

	"others: the clean-up takes all runs for its own": {{
		"retention.go", "newest, err := c.newestCopyIfWhole(ctx, runs)",
		"if MUTANT { for _, r := range c.runs { if !slices.Contains(runs, r) { runs = append([]*run{r}, runs...) } } }; OLD",
	}},
	"green: a run that went on still counts as continued": {{"catalog.go", "r.end <= a.End", "(OLD || MUTANT)"}},
	"green: the writes of a start hide those of a clone":  {{"sim_disk_test.go", "a.End == 0 &&", "OLD !MUTANT &&"}},
	"others: the clean-up ignores the bases of a clone": {{
		"retention.go", "epochOf(other.id) == epochOf(r.id)", "OLD && (!MUTANT || other == r)",
	}},

	"urgent: a protection waits for the interval": {{"sender.go", "config.IsUrgent != nil", "OLD && !MUTANT"}},
	"urgent: a protection waits for a listing": {{
		"urgent.go", "if s.active == nil {", "if s.active == nil || MUTANT {",
	}},
	"urgent: a protection during an upload is forgotten": {{
		"sender.go", "s.urgent.finish(s.sendTask.err", "if MUTANT { s.urgent.poll() }; OLD",
	}},

	"bounds: each protection has its own log": {{
		"urgent.go", "u.pace.due = began.Add(urgentGap)", "if !MUTANT { OLD }",
	}},
	"bounds: no pause after a failed urgent log": {{
		"sender.go", "task{pauseMax: urgentPauseMax}",
		"func() task { if MUTANT { return task{pauseMax: urgentGap} }; return OLD }()",
	}},

	"bounds: no pause after a failure":       {{"retry.go", "t.due = now.Add(t.pause)", "OLD; if MUTANT { t.due = now.Add(taskPauseMin) }"}},
	"bounds: no pause between repairs":       {{"base.go", "s.firstBasePace.backOff(now)", "if !MUTANT { OLD }"}},
	"bounds: stored files are sent again":    {{"base.go", "entry, isStored := u.stored[label]", "OLD; isStored = isStored && !MUTANT"}},
	"bounds: an idle board checks too often": {{"check.go", "s.known.catalogToClean = c\n", "OLD; if MUTANT { s.checkTask.due = s.config.Now().Add(checkEvery - 10*time.Second) }\n"}},

	// The next five mutants are the rules of release 0.6.0 for a cluster.
	"urgent: a cluster copies only on the hour": {{"periodic.go", "state.isUrgentCopyDue(now)", "OLD && !MUTANT"}},
	"stop: a cluster stops without a copy": {{
		"periodic_stop.go", "before, err := p.check(ctx)", "OLD; if MUTANT { return nil }",
	}},
	"green: a cluster does not say what its copy lacks": {{
		"periodic_check.go", "found := state.findings", "OLD; if MUTANT { state.changes = changes{} }",
	}},
	"time: a cluster's copy has the time of its start": {{"object.go", "!isPeriodic(o.run)", "OLD || MUTANT"}},
	"others: a trial restore continues a stopped cluster": {{
		"periodic_check.go", "own := c.run(p.run)",
		"OLD; if MUTANT && len(branches) == 1 { result.lineage = c.successorLineage(branches[0]) }",
	}},

	"urgent: a cluster's closing waits for the gap": {{"periodic_changes.go", "s.lacks().Closing", "OLD && !MUTANT"}},
	"urgent: a closed cluster's last tiles wait":    {{"periodic_changes.go", "s.changes.isClosed", "OLD && !MUTANT"}},
	"bounds: a cluster copies for each ban":         {{"periodic.go", "state.lacksUrgentChange()", "OLD && !MUTANT"}},
	"bounds: a cluster's gap ignores slow copies": {{
		"periodic_changes.go", "urgentCopyFactor*s.findings.took)", "OLD; if MUTANT { gap = urgentCopyGap }",
	}},
	"bounds: each node of a cluster copies at its stop": {{"periodic_stop.go", "len(entries) == 0", "OLD || MUTANT"}},
	"stop: a cluster relies on a dead node": {{
		"periodic_stop.go", "!bytes.Equal(before[address], entry)", "(OLD || MUTANT)",
	}},
}

// A mutant that quotes changed code cannot be built. This test says so long before TestSimMutants runs.
func TestMutantsQuoteTheSource(t *testing.T) { testmutant.WantQuoted(t, mutants) }
