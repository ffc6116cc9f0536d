package ctl

import (
	"cmp"
	"context"
	"fmt"
	"text/tabwriter"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type peopleCommand struct {
	List    peopleList    `cmd:"" help:"Show the people who own a name."`
	Rename  peopleRename  `cmd:"" help:"Give a player another name. The old one disappears from the board's public answers."`
	Erase   peopleErase   `cmd:"" help:"Erase a player. Their tiles stay, under 'former player'."`
	NewLink peopleNewLink `cmd:"" help:"Replace a player's lost link. The old link and its devices stop working. With jwt or proxy, let a signed-out player in again."`
}

type peopleList struct {
	Search string `arg:"" optional:"" help:"A part of the name."`
	Page   string `env:"-" help:"Where to continue; the page before prints it."`
}

// Run prints one page of people.
func (c *peopleList) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	if root.Output == "json" { // it has the links
		if err := terminal.PrepareLinkOutput(s); err != nil {
			return terminal.UsageError(err)
		}
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (client.PeoplePage, error) {
		return a.People(ctx, c.Search, c.Page)
	}, func(w *tabwriter.Writer, page client.PeoplePage) {
		if len(page.People) > 0 {
			printInvites(w, page.People)
		} else {
			fmt.Fprintln(w, "nobody found")
		}
		if page.Next != "" {
			fmt.Fprintf(w, "the list goes on: add --page %s\n", page.Next)
		}
	})
}

type peopleRename struct {
	User string `arg:"" help:"The player's name."`
	Name string `arg:"" help:"The new name."`
	Why  string `env:"-" help:"Note for the audit log."`
}

// Run renames a player.
func (c *peopleRename) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (client.PersonChanged, error) {
		return a.Rename(ctx, c.User, c.Name, c.Why)
	}, func(w *tabwriter.Writer, now client.PersonChanged) {
		fmt.Fprintf(w, "%s is now called %s\n", c.User, cmp.Or(string(now.DisplayName), string(now.User)))
	})
}

type peopleErase struct {
	User string `arg:"" help:"The player's name."`
	Yes  bool   `env:"-" short:"y" help:"Do not ask first."`
	Why  string `env:"-" help:"Note for the audit log. Leave the name out of it, because notes are kept."`
}

// Run erases a player.
func (c *peopleErase) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	if !c.Yes {
		if err := terminal.Confirm(ctx, s, fmt.Sprintf("%q will lose their name and link. This cannot be undone.", c.User)); err != nil {
			return err
		}
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (client.PersonChanged, error) {
		return a.Erase(ctx, c.User, c.Why)
	}, func(w *tabwriter.Writer, now client.PersonChanged) {
		fmt.Fprintf(w, "%s is erased. Their tiles now show %q\n", c.User, now.User)
		if now.NameStays {
			fmt.Fprintln(w, "The name is only hidden: the board's files and backups keep it. See docs/privacy.md")
		}
	})
}

type peopleNewLink struct {
	personalLink
	Why string `env:"-" help:"Note for the audit log."`
}

// Run replaces a link, and prints the new one.
func (c *peopleNewLink) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.show(ctx, root, s, func(ctx context.Context, a *client.Admin) (client.Invitation, error) {
		return a.ReplaceLink(ctx, c.Name, c.Why)
	})
}
