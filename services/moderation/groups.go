package moderation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
)

// DecideOnGroup removes, restores, renames or hands over a group of players, or deletes one of its templates.
// It also settles the reports about what is gone.
func (s *Service) DecideOnGroup(ctx context.Context, d board.GroupDecision) error {
	if d.Kind == board.GroupHandedOver {
		if err := s.checkMayLead(ctx, d.Founder); err != nil {
			return err
		}
	}
	if err := s.cfg.Groups.Decide(ctx, d); err != nil {
		return err
	}
	s.cfg.Log.Info("decided on a group", "what", d.Kind, "group", d.Group, "template", d.Template, "by", d.By, "why", d.Why)
	for _, report := range s.cfg.People.Reports.List() {
		if report.Group == d.Group && report.State == board.ReportOpen && settles(&d, &report) {
			if _, err := s.cfg.People.Reports.Settle(ctx, report.ID, board.ReportSettled, d.By); err != nil {
				s.reportsDue.Store(true)
			}
		}
	}
	return nil
}

// checkMayLead returns an error that wraps board.ErrRefused if a player could not edit a group.
func (s *Service) checkMayLead(ctx context.Context, user board.UserID) error {
	if s.cfg.People.Erasures.ErasedAtMs(user) != 0 {
		return fmt.Errorf("%w: that player was erased. Choose somebody else", board.ErrRefused)
	}
	name, err := s.cfg.People.Directory.NameOf(ctx, user)
	if err != nil {
		return err
	}
	if names.IsGenerated(name.Short()) {
		return fmt.Errorf("%w: a founder needs a name. Ask the player to choose one", board.ErrRefused)
	}
	ban, err := s.banOf(ctx, user)
	if err == nil && ban.UntilMs > time.Now().UnixMilli() {
		return fmt.Errorf("%w: %q is banned. Lift the ban, or choose somebody else", board.ErrRefused, name)
	}
	return err
}

// settleDecidedReports settles the reports that DecideOnGroup has missed, because it was interrupted or a removal hid them.
func (s *Service) settleDecidedReports(ctx context.Context) error {
	open := slices.DeleteFunc(s.cfg.People.Reports.List(), func(r board.Report) bool { return r.Group == "" || r.State != board.ReportOpen })
	if len(open) == 0 {
		return nil
	}
	if err := s.cfg.Groups.Refresh(ctx); err != nil {
		return err
	}
	decisions := s.cfg.Groups.Decisions()
	for _, report := range open {
		i := slices.IndexFunc(decisions, func(d board.GroupDecision) bool {
			return d.Group == report.Group && d.AtMs > report.AtMs && settles(&d, &report) && !s.cfg.People.Hiding.Reversed(d.By, d.AtMs)
		})
		if i < 0 {
			continue
		}
		_, err := s.cfg.People.Reports.Settle(ctx, report.ID, board.ReportSettled, decisions[i].By)
		if err != nil && !errors.Is(err, board.ErrRefused) { // a refusal means that somebody else was first
			return err
		}
	}
	return nil
}

// settles reports whether a decision deals with a report about its group.
func settles(d *board.GroupDecision, report *board.Report) bool {
	switch d.Kind {
	case board.GroupRenamed:
		return report.Template == "" && report.Reason == "text" && report.GroupName != d.Name
	case board.GroupTemplateDeleted:
		return report.Template == d.Template
	default:
		return d.Kind == board.GroupRemoved
	}
}

// settleGroupReport closes a report about a group if a removal of its author has hidden what was reported.
// rollbacks are the author's rollbacks in effect. Undoing the removal undoes its job, and that reopens the report.
func (s *Service) settleGroupReport(ctx context.Context, report board.Report, rollbacks []*board.Job) error {
	i := slices.IndexFunc(rollbacks, func(job *board.Job) bool { return job.Removal != "" && job.AtMs >= report.AtMs })
	if i < 0 || report.User == "" {
		return nil
	}
	switch now, err := s.cfg.Groups.Blame(ctx, report); {
	case err == nil && now.User == report.User:
		return nil
	case err != nil && !errors.Is(err, board.ErrNoGroup):
		return err
	}
	return s.cfg.People.Reports.SettleByJob(ctx, report.ID, *rollbacks[i])
}

// planGroups returns what a removal would change in groups.
func (s *Service) planGroups(ctx context.Context, removal *board.BulkAction) (board.GroupChanges, error) {
	named := map[board.UserID]bool{}
	for _, user := range removal.Users {
		named[user] = true
	}
	return s.cfg.Groups.PlanRemoval(ctx, func(user board.UserID, madeAtMs int64) bool {
		return named[user] && madeAtMs >= removal.Scope.SinceMs || s.cfg.People.Hiding.Removed(user, madeAtMs)
	})
}

// countGroupDecisions returns how many decisions about groups the undo of a moderator would reverse.
func (s *Service) countGroupDecisions(ctx context.Context, undo *board.BulkAction) (int, error) {
	if err := s.cfg.Groups.Refresh(ctx); err != nil {
		return 0, err
	}
	count := 0
	for _, d := range s.cfg.Groups.Decisions() {
		if d.Kind == board.GroupHandedOver {
			continue // it stays, because the new founder may have changed the group since
		}
		if d.By == string(undo.Moderator) && d.AtMs >= undo.SinceMs && !s.cfg.People.Hiding.Reversed(d.By, d.AtMs) {
			count++
		}
	}
	return count, nil
}

func groupEntries(decisions []board.GroupDecision) []LogEntry {
	var entries []LogEntry
	for _, d := range decisions {
		entries = append(entries, LogEntry{
			AtMs: d.AtMs, By: d.By, What: string(d.Kind), Target: string(d.Name), Why: d.Why,
			Group: d.Group, TemplateTitle: d.Title, InForce: d.InForce,
		})
	}
	return entries
}
