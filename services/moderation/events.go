package moderation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// Settings changes the settings, and knows their earlier versions.
type Settings interface {
	// SettingsHistory returns every version, ascending.
	SettingsHistory(ctx context.Context) ([]board.SettingsRecord, error)
	// ChangeSettings stores next as the version after base. It returns board.ErrConflict if base is not the newest.
	ChangeSettings(ctx context.Context, base uint64, next board.Settings, by, why string) (board.SettingsRecord, error)
}

// StartNextEvent is EndEvent for the staff. It refuses unless the board has opened since the last event ended.
// Otherwise a blank event would get an atlas, and take the place of the last one's ending.
func (s *Service) StartNextEvent(ctx context.Context, ends int, by, why string) (board.Job, error) {
	jobs, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil {
		return board.Job{}, err
	}
	lastEnd := indexJobs(jobs).lastEnd
	if ends > 1 && ends == lastEnd.EndsEvent+1 { // EndEvent refuses a wrong number
		versions, err := s.cfg.Operator.SettingsHistory(ctx)
		if err != nil {
			return board.Job{}, err
		}
		opens := func(v board.SettingsRecord) bool { return !v.Frozen && v.AtMs >= lastEnd.AtMs }
		if s.cfg.Settings().Frozen && !slices.ContainsFunc(versions, opens) {
			return board.Job{}, refusef("event %d has not opened yet. Open the board to begin it", ends)
		}
	}
	return s.EndEvent(ctx, ends, by, why)
}

// EndEvent closes the board, and starts the job that clears it for the next event. It takes the number of the current event,
// so that a repeated call cannot end the next one too. After a failure, repeating the call finishes the work.
// If somebody changes the settings at the same time, the error is board.ErrConflict.
func (s *Service) EndEvent(ctx context.Context, number int, by, why string) (board.Job, error) {
	if job, isRepeat := s.earlierJob(ctx); isRepeat {
		return job, nil
	}
	if err := s.checkMayEnd(ctx, number); err != nil {
		return board.Job{}, err
	}
	if err := s.closeBoard(ctx, by, why); err != nil {
		return board.Job{}, err
	}
	job, err := s.cfg.Operator.EndEvent(ctx, number, by, why)
	if err != nil {
		return job, err
	}
	if err := s.updateReports(ctx); err != nil {
		s.cfg.Log.Warn("cannot close the reports of the finished event", "err", err)
	}
	s.cfg.Log.Info("starting the next event", "ends", number, "job", job.ID, "by", by, "why", why)
	return job, nil
}

// ErrNoEvent means that no finished event has a number.
var ErrNoEvent = errors.New("no event with this number has finished")

// CorrectEvent changes a finished event's title, hides the event, or shows it again. The caller has validated the change.
// For an unknown number, the error is ErrNoEvent.
func (s *Service) CorrectEvent(ctx context.Context, number int, change board.EventCorrection, by, why string) error {
	all, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(j board.Job) bool { return j.EndsEvent != 0 && j.EndsEvent == number })
	if i < 0 {
		return ErrNoEvent
	}
	var previousEndMs int64
	for _, job := range all {
		if job.EndsEvent != 0 && job.EndsEvent == number-1 {
			previousEndMs = job.AtMs
		}
	}
	if err := s.cfg.People.Corrections.Correct(ctx, previousEndMs, all[i], change, by, why); err != nil {
		return err
	}
	s.cfg.Log.Info("finished event corrected", "event", number, "by", by, "why", why)
	return nil
}

// limitPeriod returns the time from which a rollback of some period takes effect, and the finished events that it leaves out.
//
// A rollback of named users covers its whole period. One of everybody's placements stays within the event in which its period ends.
func (s *Service) limitPeriod(ctx context.Context, named bool, sinceMs, untilMs int64) (int64, []board.EventEffect, error) {
	if named {
		return sinceMs, nil, nil
	}
	all, err := s.cfg.Operator.AllJobs(ctx)
	var leftOut []board.EventEffect
	for _, job := range all {
		if job.EndsEvent != 0 && sinceMs < job.AtMs && job.AtMs <= cmp.Or(untilMs, job.AtMs) {
			leftOut = append(leftOut, board.EventEffect{Number: job.EndsEvent, LeftOut: true})
			sinceMs = job.AtMs
		}
	}
	return sinceMs, leftOut, err
}

// checkMayEnd refuses to end any but the current event. No job may still paint it, because its page would lack those tiles.
func (s *Service) checkMayEnd(ctx context.Context, number int) error {
	all, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil {
		return err
	}
	if current := indexJobs(all).lastEnd.EndsEvent + 1; number != current {
		return refusef("the current event has the number %d, not %d. Has somebody started it already?", current, number)
	}
	latest, err := s.cfg.Operator.Jobs(ctx)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(latest, func(j board.Job) bool { return !j.Done }) {
		return refusef("a stamp, clear or rollback is still running. Start the next event when it is done")
	}
	return nil
}

// closeBoard closes the board, and removes what belongs to the ending event: its schedule, announcement, and protected
// and open areas.
func (s *Service) closeBoard(ctx context.Context, by, why string) error {
	current := s.cfg.Settings().Settings
	next := current
	next.Version, next.Frozen, next.Paused = current.Version+1, true, false
	next.Plan = planForNextEvent(current.Plan)
	next.Protected, next.Announcement, next.AnnouncementUntilMs = []board.Rect{}, "", 0
	next.OpenArea = board.Rect{}
	_, err := s.cfg.Operator.ChangeSettings(ctx, current.Version, next, by, why)
	return err
}

// lastingDefences are the settings that protect people, that the staff may change, and that outlast an event.
var lastingDefences = []string{
	"private", "captcha", "newcomer_wait_ms", "invites_only", "keep_names", "blocked_words_id",
	"players_per_address", "groups_off", "rankings_off", "curtain", "projector_names_off",
}

// planForNextEvent returns the part of a plan that outlasts an event: pauses, defences, and what only an operator may
// change. The planned end of a pause does not stay, because it would open the next event before the host is ready.
func planForNextEvent(plan []board.PlannedChange) (kept []board.PlannedChange) {
	for _, change := range plan {
		pauses := change.Patch.Apply(board.Settings{}).Paused
		change.Patch = change.Patch.Only(func(f board.SettingField) bool {
			if f.Name == "frozen" || f.Name == "paused" {
				return pauses
			}
			return f.Role == board.RoleNone || slices.Contains(lastingDefences, f.Name)
		})
		if !change.Patch.Empty() {
			kept = append(kept, change)
		}
	}
	return kept
}

// clearedTimeout bounds CheckCleared, which then lets the board open. A shard that does not answer must not keep it closed.
const clearedTimeout = time.Second

// CheckCleared refuses to open the board while the job that ended the last event is running. That job would clear new tiles too.
func (s *Service) CheckCleared(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, clearedTimeout)
	defer cancel()
	jobs, _ := s.cfg.Operator.Jobs(ctx)
	if slices.ContainsFunc(jobs, func(j board.Job) bool { return j.EndsEvent != 0 && !j.Done }) {
		return refusef("the board is still being cleared for the next event. Open it, or plan its opening, when that job is done")
	}
	return nil
}
