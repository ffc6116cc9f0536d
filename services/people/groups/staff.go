package groups

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
)

// This file has what the staff does and sees. Each decision is one event. None is refused because the journal is full.

// decision is an entry of the moderators' log.
type decision struct {
	board.GroupDecision
	edit    uint64       // group.edits before the decision
	namedBy board.UserID // who chose GroupDecision.Name. Erasing them replaces that name
}

// decisionOf returns the entry for an event of the staff that has just been applied to a group.
func decisionOf(e *event.Event, g *group) decision {
	name := g.names.newest()
	staff := e.Staff()
	d := board.GroupDecision{Group: g.ID, Name: name.value, By: staff.By, Why: staff.Why, AtMs: e.AtMs}
	switch body := e.Body.(type) {
	case event.Removed:
		d.Kind = board.GroupRemoved
	case event.Restored:
		d.Kind = board.GroupRestored
	case event.Renamed:
		d.Kind = board.GroupRenamed
	case event.HandedOver:
		d.Kind = board.GroupHandedOver
		d.Founder = body.Founder
	case event.TemplateDeleted:
		d.Kind = board.GroupTemplateDeleted
		d.Template = body.Template.ID
		d.Title = body.Template.Title
	default: // the staff makes no other events
	}
	return decision{GroupDecision: d, edit: g.edits, namedBy: name.player()}
}

// Decide stores a decision of the staff. d has Kind, Group, By and Why. A rename also has Name, a deletion Template,
// and a handover Founder. Repeating a rename, a restore or a handover changes nothing.
func (s *Service) Decide(ctx context.Context, d board.GroupDecision) error {
	decide := func(st *state) (*event.Event, error) { return st.decideForStaff(d) }
	return s.submit(ctx, journal.Urgent, decide)
}

func (st *state) decideForStaff(d board.GroupDecision) (*event.Event, error) {
	g := st.all[d.Group]
	if g == nil || (!g.view.shown && d.Kind != board.GroupRestored) {
		return nil, board.ErrNoGroup
	}
	staff := event.Staff{By: d.By, Why: d.Why}
	switch d.Kind {
	case board.GroupRemoved:
		return event.New(g.ID, event.Removed{Staff: staff}), nil
	case board.GroupRestored:
		if g.view.shown {
			return nil, nil
		}
		if !g.view.removal.value {
			return nil, refused("the group is hidden because the players who made it were removed. Undo their removal")
		}
		return event.New(g.ID, event.Restored{Staff: staff}), nil
	case board.GroupRenamed:
		if g.Name == d.Name {
			return nil, nil
		}
		if err := st.checkName(d.Name, g.ID); err != nil {
			return nil, err
		}
		return event.New(g.ID, event.Renamed{Staff: staff, Name: d.Name}), nil
	case board.GroupHandedOver:
		return st.decideHandOver(g, d)
	case board.GroupTemplateDeleted:
		i := g.templateIndex(d.Template)
		if i < 0 {
			return nil, board.ErrNoGroup
		}
		return event.New(g.ID, event.TemplateDeleted{Staff: staff, Template: g.Templates[i]}), nil
	}
	return nil, fmt.Errorf("groups: a decision of the unknown kind %q", d.Kind)
}

// Decisions returns the decisions of the staff, oldest first.
func (s *Service) Decisions() []board.GroupDecision {
	return read(s, func(st *state) (list []board.GroupDecision) {
		for _, d := range st.decisions {
			if g := st.all[d.Group]; g != nil && d.Kind == board.GroupRemoved {
				d.InForce = g.view.removal.value && g.view.removal.edit == d.edit
			}
			list = append(list, d.GroupDecision)
		}
		return list
	})
}

// Refresh waits until the journal is loaded, and reads the events of other nodes.
func (s *Service) Refresh(ctx context.Context) error {
	return s.submit(ctx, journal.Urgent, func(*state) (*event.Event, error) { return nil, nil })
}

// Details returns a group with its authors, or board.ErrNoGroup.
func (s *Service) Details(ctx context.Context, id board.GroupID) (found board.GroupDetails, _ error) {
	err := s.visit(ctx, id, anyVersion, func(g *group) bool {
		found = board.GroupDetails{Group: g.Group, NamedBy: g.view.name.author()}
		found.Editors = slices.Clone(g.Editors)
		found.Templates = append([]board.Template{}, g.Templates...) // these two are never null in JSON
		found.Authors = []board.TemplateAuthors{}
		for _, t := range g.view.templates {
			authors := board.TemplateAuthors{Picture: t.pictureBy.author(), Title: t.titleBy.author()}
			found.Authors = append(found.Authors, authors)
		}
		return true
	})
	return found, err
}

// Blame completes a report that has Group, Reason and perhaps Template. It adds the names, and the player who made what
// is reported. The error is board.ErrNoGroup if the group or the template is not shown.
func (s *Service) Blame(ctx context.Context, report board.Report) (board.Report, error) {
	found := false
	err := s.visit(ctx, report.Group, anyVersion, func(g *group) bool {
		found = g.blame(&report)
		return found
	})
	if err == nil && !found {
		err = board.ErrNoGroup
	}
	return report, err
}

// reasonPicture is the reason of a report about a picture.
const reasonPicture = "picture"

// blame fills in a report about the group. It returns false if the group lacks the report's template.
func (g *group) blame(r *board.Report) bool {
	r.GroupName = g.Name
	r.GroupNamedBy = g.view.name.player()
	templates := g.view.templates
	i := g.templateIndex(r.Template)
	switch {
	case i >= 0:
		t := templates[i]
		r.TemplateTitle = t.Title
		r.User = t.pictureBy.player()
		// A text may be in the title or in the picture, so such a report is about the later change.
		if r.Reason != reasonPicture && t.Title != "" && t.titleBy.edit > t.pictureBy.edit {
			r.User = t.titleBy.player()
		}
	case r.Template != "":
		return false
	case r.Reason == reasonPicture && len(templates) > 0: // it does not say which one
		r.User = templates[0].pictureBy.player()
		if slices.ContainsFunc(templates, func(t authored) bool { return t.pictureBy.player() != r.User }) {
			r.User = ""
		}
	default:
		r.User = g.view.name.player()
	}
	return true
}

// PlanRemoval counts what would change if removed took the place of Moderation.Removed.
func (s *Service) PlanRemoval(
	ctx context.Context, removed func(user board.UserID, madeAtMs int64) bool,
) (board.GroupChanges, error) {
	if err := s.awaitLoaded(ctx); err != nil {
		return board.GroupChanges{}, err
	}
	return read(s, func(st *state) (changes board.GroupChanges) {
		planned := judge{removed: removed, reversed: st.moderation.Reversed}
		for _, g := range st.all {
			now, after := g.view, g.viewBy(planned)
			switch {
			case now.shown != after.shown:
				changes.Groups++
			case now.shown:
				if now.name.value != after.name.value {
					changes.Names++
				}
				changes.Templates += countChanged(now.templates, after.templates)
			}
		}
		return changes
	}), nil
}

// countChanged returns how many templates are only in one of the lists, or differ between them.
func countChanged(before, after []authored) int {
	old := map[string]board.Template{}
	for _, t := range before {
		old[t.ID] = t.Template
	}
	changed := 0
	for _, t := range after {
		if old[t.ID] != t.Template {
			changed++
		}
		delete(old, t.ID)
	}
	return changed + len(old)
}
