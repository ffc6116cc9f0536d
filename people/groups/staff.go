package groups

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/people/internal/journal"
)

// This file has what the staff does and sees. Each decision is one event with By or HandedBy.
// None is refused because the journal is full.

// decisionKinds has the kinds of events that the staff makes.
var decisionKinds = map[kind]board.GroupDecisionKind{
	kindRemoved: board.GroupRemoved, kindRestored: board.GroupRestored,
	kindRenamed: board.GroupRenamed, kindDeleted: board.GroupTemplateDeleted, kindEditors: board.GroupHandedOver,
}

// decision is an entry of the moderators' log.
type decision struct {
	board.GroupDecision
	edit    uint64       // as in mark
	namedBy board.UserID // who chose the name in it. Their erasure replaces that
}

func decisionOf(e *event, g *group) decision {
	name := g.names.newest()
	return decision{edit: g.edits, namedBy: name.player(), GroupDecision: board.GroupDecision{
		Kind: decisionKinds[e.Kind], Group: g.ID, Name: name.value,
		Template: e.Template.ID, Title: e.Template.Title, Founder: e.Appointed,
		By: e.staff(), Why: e.Why, AtMs: e.AtMs,
	}}
}

// Decide stores a decision of the staff. d has Kind, Group, By and Why. A rename also has Name, a deletion Template,
// and a handover Founder. Repeating a rename, a restore or a handover changes nothing.
func (s *Service) Decide(ctx context.Context, d board.GroupDecision) error {
	decide := func(st *state) (*event, error) { return st.decideForStaff(d) }
	if d.Kind == board.GroupRestored {
		return s.submitWithFeature(ctx, feature.GroupUndos, journal.Urgent, decide)
	}
	return s.submit(ctx, journal.Urgent, decide)
}

func (st *state) decideForStaff(d board.GroupDecision) (*event, error) {
	g, e := st.all[d.Group], &event{Group: d.Group, By: d.By, Why: d.Why}
	if g == nil || !g.view.shown && d.Kind != board.GroupRestored {
		return nil, board.ErrNoGroup
	}
	switch d.Kind {
	case board.GroupRemoved:
		e.Kind = kindRemoved
	case board.GroupRestored:
		if g.view.shown {
			return nil, nil
		}
		if !g.view.removal.value {
			return nil, refused("the group is hidden because the players who made it were removed. Undo their removal")
		}
		e.Kind = kindRestored
	case board.GroupRenamed:
		if g.Name == d.Name {
			return nil, nil
		}
		e.Kind, e.Name = kindRenamed, d.Name
		return e, st.checkName(d.Name, g.ID)
	case board.GroupHandedOver:
		return st.decideHandOver(g, d)
	case board.GroupTemplateDeleted:
		i := g.templateIndex(d.Template)
		if i < 0 {
			return nil, board.ErrNoGroup
		}
		e.Kind, e.Template = kindDeleted, g.Templates[i]
	}
	return e, nil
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
	return s.submit(ctx, journal.Urgent, func(*state) (*event, error) { return nil, nil })
}

// Details returns a group with its authors, or board.ErrNoGroup.
func (s *Service) Details(ctx context.Context, id board.GroupID) (found board.GroupDetails, _ error) {
	err := s.visit(ctx, id, 0, func(g *group) bool {
		found = board.GroupDetails{Group: g.Group, NamedBy: g.view.name.author(), Authors: []board.TemplateAuthors{}}
		found.Editors, found.Templates = slices.Clone(g.Editors), append([]board.Template{}, g.Templates...)
		for _, t := range g.view.templates {
			found.Authors = append(found.Authors, board.TemplateAuthors{Picture: t.pictureBy.author(), Title: t.titleBy.author()})
		}
		return true
	})
	return found, err
}

// Blame completes a report that has Group, Reason and perhaps Template. It adds the names, and the player who made what
// is reported. The error is board.ErrNoGroup if the group or the template is not shown.
func (s *Service) Blame(ctx context.Context, report board.Report) (board.Report, error) {
	found := false
	err := s.visit(ctx, report.Group, 0, func(g *group) bool {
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

// blame returns false if the group lacks the report's template.
func (g *group) blame(r *board.Report) bool {
	r.GroupName, r.GroupNamedBy = g.Name, g.view.name.player()
	switch i, templates := g.templateIndex(r.Template), g.view.templates; {
	case i >= 0:
		t := templates[i]
		r.TemplateTitle, r.User = t.Title, t.pictureBy.player()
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
func (s *Service) PlanRemoval(ctx context.Context, removed func(user board.UserID, madeAtMs int64) bool) (board.GroupChanges, error) {
	if err := s.awaitLoaded(ctx); err != nil {
		return board.GroupChanges{}, err
	}
	return read(s, func(st *state) (changes board.GroupChanges) {
		planned := judge{removed, st.moderation.Reversed}
		for _, g := range st.all {
			switch now, then := g.view, g.viewBy(planned); {
			case now.shown != then.shown:
				changes.Groups++
			case now.shown:
				if now.name.value != then.name.value {
					changes.Names++
				}
				changes.Templates += countChanged(now.templates, then.templates)
			}
		}
		return changes
	}), nil
}

// countChanged returns how many templates are only in one of the lists, or differ between them.
func countChanged(a, b []authored) int {
	both, changed := slices.Concat(a, b), map[string]bool{}
	slices.SortFunc(both, func(x, y authored) int { return cmp.Compare(x.ID, y.ID) })
	for i, t := range both {
		changed[t.ID] = true
		if i > 0 && t.Template == both[i-1].Template {
			delete(changed, t.ID)
		}
	}
	return len(changed)
}
