package ctl

import (
	"cmp"
	"context"
	"fmt"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type groupsCommand struct {
	List           groupsList           `cmd:"" help:"List the 200 groups with the most followers."`
	Show           groupsShow           `cmd:"" help:"Show a group's templates, and who made them."`
	Rename         groupsRename         `cmd:"" help:"Give a group another name."`
	HandOver       groupsHandOver       `cmd:"" help:"Make an editor or a follower the founder of a group."`
	DeleteTemplate groupsDeleteTemplate `cmd:"" help:"Delete one of a group's templates."`
	Remove         groupsRemove         `cmd:"" help:"Remove a group with its templates."`
	Restore        groupsRestore        `cmd:"" help:"Undo the removal of a group."`
}

type groupsList struct {
	Search string `env:"-" help:"Only groups with this text in their name."`
}

// Run lists groups.
func (c *groupsList) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.GroupSummary, error) {
		return a.Groups(ctx, c.Search)
	}, func(w *tabwriter.Writer, groups []board.GroupSummary) {
		if len(groups) == 0 {
			fmt.Fprintln(w, "No group was found.")
			return
		}
		fmt.Fprintln(w, "ID\tNAME\tFOLLOWERS\tTEMPLATES\tFOUNDED\tFOUNDER\tNAMED BY")
		for _, g := range groups {
			fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%s\t%s\t%s\n", g.ID, g.Name, g.Followers, g.Templates, terminal.FormatTime(g.FoundedMs),
				cmp.Or(g.Editors[0], "-"), cmp.Or(g.NamedBy, "-"))
		}
	})
}

type groupsRemove struct {
	ID  board.GroupID `arg:"" help:"The group's ID, from placed ctl groups list or from its link."`
	Why string        `env:"-" help:"Note for the moderators' log."`
	Yes bool          `env:"-" help:"Skip the confirmation."`
}

// Run removes a group.
func (c *groupsRemove) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	found, err := send(ctx, root, func(ctx context.Context, a *client.Admin) ([]board.GroupSummary, error) {
		return a.Groups(ctx, string(c.ID))
	})
	if err != nil {
		return err
	}
	if len(found) == 0 || found[0].ID != c.ID {
		return terminal.Usagef("no group has the ID %q: see %s", c.ID, root.CommandLine("groups list"))
	}
	if !c.Yes {
		what := fmt.Sprintf("The group %q will be removed (followers: %d).", found[0].Name, found[0].Followers)
		if err := terminal.Confirm(ctx, s, what); err != nil {
			return err
		}
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.GroupSummary, error) {
		return found[0], a.RemoveGroup(ctx, c.ID, c.Why)
	}, func(w *tabwriter.Writer, g board.GroupSummary) {
		fmt.Fprintf(w, "The group %q is removed.\nTo reverse it: %s\n", g.Name, root.CommandLine("groups restore "+string(g.ID)))
	})
}

type groupsShow struct {
	ID board.GroupID `arg:"" help:"The group's ID, from placed ctl groups list or from its link."`
}

// Run shows a group.
func (c *groupsShow) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.showAfter(ctx, root, s, func(context.Context, *client.Admin) error { return nil })
}

// showAfter makes a change, and then shows the group.
func (c *groupsShow) showAfter(ctx context.Context, root *Command, s *terminal.Streams, change func(context.Context, *client.Admin) error) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.GroupDetails, error) {
		if err := change(ctx, a); err != nil {
			return board.GroupDetails{}, err
		}
		return a.GroupDetails(ctx, c.ID)
	}, printGroup)
}

func printGroup(w *tabwriter.Writer, g board.GroupDetails) {
	fmt.Fprintf(w, "group\t%s\nname\t%s\nnamed by\t%s\nfounder\t%s\n", g.ID, g.Name, cmp.Or(g.NamedBy, "-"), cmp.Or(g.Editors[0], "-"))
	for _, editor := range g.Editors[1:] {
		fmt.Fprintf(w, "editor\t%s\n", editor)
	}
	if len(g.Templates) > 0 {
		fmt.Fprintln(w, "\nTEMPLATE\tTITLE\tAREA\tPICTURE BY\tTITLE BY")
	}
	for i, t := range g.Templates {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", t.ID, t.Title, board.FormatRect(t.Rect),
			cmp.Or(g.Authors[i].Picture, "-"), cmp.Or(g.Authors[i].Title, "-"))
	}
}

type groupsRename struct {
	groupsShow
	Name string `arg:"" help:"The new name."`
	Why  string `env:"-" help:"Note for the moderators' log."`
}

// Run renames a group.
func (c *groupsRename) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.showAfter(ctx, root, s, func(ctx context.Context, a *client.Admin) error {
		return a.RenameGroup(ctx, c.ID, c.Name, c.Why)
	})
}

type groupsHandOver struct {
	groupsShow
	User string `arg:"" help:"The new founder's name."`
	Why  string `env:"-" help:"Note for the moderators' log."`
}

// Run gives a group another founder.
func (c *groupsHandOver) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.showAfter(ctx, root, s, func(ctx context.Context, a *client.Admin) error {
		return a.HandOverGroup(ctx, c.ID, c.User, c.Why)
	})
}

type groupsDeleteTemplate struct {
	groupsShow
	Template string `arg:"" help:"The template's ID, from placed ctl groups show."`
	Why      string `env:"-" help:"Note for the moderators' log."`
	Yes      bool   `env:"-" help:"Skip the confirmation."`
}

// Run deletes a template.
func (c *groupsDeleteTemplate) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	if !c.Yes {
		if err := terminal.Confirm(ctx, s, fmt.Sprintf("The template %q will be deleted.", c.Template)); err != nil {
			return err
		}
	}
	return c.showAfter(ctx, root, s, func(ctx context.Context, a *client.Admin) error {
		return a.DeleteTemplate(ctx, c.ID, c.Template, c.Why)
	})
}

type groupsRestore struct {
	groupsShow
	Why string `env:"-" help:"Note for the moderators' log."`
}

// Run undoes the removal of a group.
func (c *groupsRestore) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.showAfter(ctx, root, s, func(ctx context.Context, a *client.Admin) error {
		return a.RestoreGroup(ctx, c.ID, c.Why)
	})
}
