//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
)

// The limits of I11.
const (
	normalWithin = 15 * time.Second // from the end of the overload
	busyWithin   = 2 * time.Second  // in addition to the row's stall
)

const (
	// hostActsAfter lets the overload take effect before the host acts.
	hostActsAfter = 300 * time.Millisecond
	// overloadedTimeout limits a request to an overloaded node. The probe then asks again.
	overloadedTimeout = 10 * time.Second
)

// sharedFiguresHeader is the head of the table that has a row for each shared overload. Times are in seconds.
var sharedFiguresHeader = "| overload | new views | viewers dropped | faults named | called overloaded " +
	"| accepted a second | slowest acceptance | busy | slowest refusal | other refusals " +
	"| hidden after | normal after |\n" + strings.Repeat("| --- ", 12) + "|\n"

// sharedJudge checks I11 for one row. trial.finish checks the other invariants.
type sharedJudge struct {
	*sharedSite
	row     sharedRow
	privacy *privacyJudge
	stops   []func() // of the probes

	viewsBefore    float64
	lossesBefore   int
	endAt          time.Time // of the overload
	acceptedDuring int

	statuses map[*node]*statusHistory
	abnormal lastSeen // something was not as before the overload
}

// statusHistory is all that one node's status has said. Only the node's probe writes it.
type statusHistory struct {
	faults     map[string]string // details, by machine and kind
	overloaded map[string]bool
}

func startSharedJudge(s *sharedSite, row sharedRow) *sharedJudge {
	s.readTimeout = overloadedTimeout
	j := &sharedJudge{sharedSite: s, row: row, privacy: newPrivacyJudge(s), statuses: map[*node]*statusHistory{}}
	s.awaitHealthy()
	j.viewsBefore, j.lossesBefore = s.viewChanges(), s.audience.losses()
	j.stops = append(j.stops, j.repeat(j.probeViewers))
	for _, n := range s.cluster.nodes {
		history := &statusHistory{faults: map[string]string{}, overloaded: map[string]bool{}}
		j.statuses[n] = history
		j.stops = append(j.stops,
			j.repeat(func(ctx context.Context) { j.probeStatus(ctx, n, history) }),
			j.repeat(func(ctx context.Context) { j.privacy.probe(ctx, n) }))
	}
	return j
}

func (j *sharedJudge) stopProbes() {
	for _, stop := range j.stops {
		stop()
	}
}

func (j *sharedJudge) probeViewers(ctx context.Context) {
	if behind := j.audience.behind(); behind > 0 {
		j.abnormal.record(time.Now(), "%d viewers were not up to date", behind)
	}
	load.Sleep(ctx, probeEvery)
}

func (j *sharedJudge) probeStatus(ctx context.Context, n *node, history *statusHistory) {
	asked := time.Now()
	limited, cancel := context.WithTimeout(j.t.Context(), overloadedTimeout)
	defer cancel()
	status, err := n.admin().Cluster(limited)
	if err != nil || len(status.Faults) > 0 || len(status.Overloaded) > 0 {
		j.abnormal.record(asked, "the status of %s was %+v, %v", n.url, status, err)
	} else if why := n.whyNotReady(); why != "" {
		j.abnormal.record(asked, "%s was not ready: %s", n.url, why)
	}
	for _, f := range status.Faults {
		history.faults[fmt.Sprintf("%s (%s)", f.Machine, f.Kind)] = f.Detail
	}
	for _, word := range status.Overloaded {
		history.overloaded[string(word)] = true
	}
	load.Sleep(ctx, probeEvery)
}

// watchOverload runs the overload, and lets the host act meanwhile.
func (j *sharedJudge) watchOverload() {
	var overload sync.WaitGroup
	defer overload.Wait()
	j.faultAt = time.Now()
	overload.Go(func() {
		endFault := j.fault("%s", j.row.name)
		before := j.storm.recorder.acceptances()
		j.row.overload(j.sharedSite)
		j.endAt, j.acceptedDuring = time.Now(), j.storm.recorder.acceptances()-before
		endFault()
	})
	load.Sleep(j.t.Context(), hostActsAfter)
	j.act()
}

// watchRecovery waits until all time limits have passed. Then every player must place, and every viewer get a tile.
func (j *sharedJudge) watchRecovery(players []*painter) {
	load.Sleep(j.t.Context(), time.Until(j.endAt.Add(normalWithin)))
	j.checkNewcomer("I11", 1)
	load.Sleep(j.t.Context(), time.Until(j.hiddenAt[clearedTiles].Add(ruleAppliesAfter)))
	if why := stuckUser(players, tableCooldown+playerPause+tileWithin); why != "" {
		j.abnormal.record(time.Now(), "%s", why)
	}
	j.checkBan()
	j.stopProbes()
}

// finish gives the verdict.
func (j *sharedJudge) finish() {
	views := j.viewChanges() - j.viewsBefore
	if views != 0 {
		j.storm.violated("I11", "the nodes got %v new views", views)
	}
	dropped := j.audience.losses() - j.lossesBefore
	if dropped != 0 {
		j.storm.violated("I11", "viewers lost %d connections", dropped)
	}
	statuses := j.checkStatuses()
	rate := j.checkProgress()
	answers := j.checkAnswers()
	hiddenAfter := j.privacy.check()
	normalAfter := max(0, j.abnormal.at.Sub(j.endAt))
	if normalAfter > normalWithin {
		j.storm.violated("I11", "%v after the overload, %s", normalAfter, j.abnormal.what)
	}
	j.sharedFigures = fmt.Sprintf("| %s | %v | %d | %s | %s | %s | %.1f | %.1f |",
		j.row.name, views, dropped, statuses, rate, answers, hiddenAfter.Seconds(), normalAfter.Seconds())

	j.awaitHealthy()
	j.setPrivate(false) // for the final checks
	j.trial.finish()
}

// checkStatuses checks that every node has named the overload, and none a machine. It returns its columns of figures.
func (j *sharedJudge) checkStatuses() string {
	faults, overloaded := map[string]string{}, map[string]bool{}
	for n, history := range j.statuses {
		maps.Copy(faults, history.faults)
		maps.Copy(overloaded, history.overloaded)
		if want := j.row.overloaded; want != "" && !history.overloaded[want] {
			j.storm.violated("I11", "%s never called the %s overloaded", n.url, want)
		}
	}
	if len(faults) > 0 {
		j.storm.violated("I11", "machines were called faulty: %q", faults)
	}
	return fmt.Sprintf("%d | %s", len(faults), strings.Join(slices.Sorted(maps.Keys(overloaded)), ", "))
}

// checkProgress checks that a long overload has not stopped the board. It returns its column of figures.
func (j *sharedJudge) checkProgress() string {
	lasted := j.endAt.Sub(j.faultAt)
	if lasted < sharedFor {
		return "–"
	}
	isProgress := func(a timedAnswer) bool { return a.Verdict == board.VerdictAccepted && a.arrived.Before(j.endAt) }
	if !slices.ContainsFunc(j.audience.answersSince(j.faultAt.Add(lasted/2)), isProgress) {
		j.storm.violated("I11", "no viewer's placement was accepted in the second half of the overload")
	}
	return fmt.Sprintf("%.0f", float64(j.acceptedDuring)/lasted.Seconds())
}

// checkAnswers checks the refusals, and records abnormal answers. It returns its columns of figures.
func (j *sharedJudge) checkAnswers() string {
	var slowestAcceptance, slowestRefusal time.Duration
	busy, others, otherCodes := 0, 0, map[string]int{}
	for _, a := range j.audience.answersSince(j.faultAt) {
		turnedAway := a.Verdict == board.VerdictRefused && a.Code.Transient()
		if turnedAway || a.Verdict == board.VerdictUnknown || a.waited > tileWithin {
			j.abnormal.record(a.arrived, "a player waited %v for the answer %+v", a.waited, a.PlaceOutcome)
		}
		if turnedAway && a.isFirst {
			slowestRefusal = max(slowestRefusal, a.waited)
		}
		switch {
		case a.Verdict == board.VerdictAccepted:
			slowestAcceptance = max(slowestAcceptance, a.waited)
		case a.Code == board.CodeBusy:
			busy++
		case turnedAway:
			others++
			otherCodes[a.Code.String()]++
		}
	}
	if others > 0 {
		j.storm.violated("I11", "placements were refused, but not as busy: %v", otherCodes)
	}
	if limit := busyWithin + j.row.stall; slowestRefusal > limit {
		j.storm.violated("I11", "a refusal took %v, want at most %v", slowestRefusal, limit)
	}
	return fmt.Sprintf("%.1f | %d | %.1f | %d", slowestAcceptance.Seconds(), busy, slowestRefusal.Seconds(), others)
}
