package ctl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/internal/worker"
)

type removeCommand struct {
	Users        []string      `arg:"" optional:"" sep:"none" help:"Exact names or IDs, up to 5,000."`
	UsersFrom    string        `env:"-" type:"existingfile" placeholder:"FILE" help:"File with more names or IDs, one on each line."`
	Rect         string        `env:"-" help:"Revert only placements in the area X,Y,WIDTH,HEIGHT."`
	Since        string        `env:"-" help:"Revert placements since this time: 30m (ago), 22:00 or '2026-12-24 20:00'."`
	Until        string        `env:"-" help:"Keep the placements after this time."`
	For          time.Duration `env:"-" xor:"ban" help:"Duration of the bans (default: permanent)."`
	NoBan        bool          `env:"-" xor:"ban" help:"Only roll back."`
	Reason       string        `env:"-" help:"Reason shown to the banned users."`
	CloseNetwork string        `env:"-" placeholder:"ID" help:"Refuse newcomers from this network for a day. placed ctl painters shows its ID."`
	Undo         string        `env:"-" placeholder:"REMOVAL" help:"Undo a removal. placed ctl jobs lists their IDs."`
	PNG          string        `env:"-" type:"path" placeholder:"FILE" default:"rollback.png" help:"File for the preview image of a dry run."`
	Why          string        `env:"-" help:"A note for moderators."`
	Yes          bool          `env:"-" help:"Run the removal instead of previewing it."`
	Wait         bool          `env:"-" help:"With --yes: wait until it is done, for at most --timeout."`
}

// Run shows what a removal or its undo would do, or with --yes starts it.
func (c *removeCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	request, err := c.request(time.Now())
	if err != nil {
		return terminal.UsageError(err)
	}
	if !c.Yes {
		return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (plan board.RemovalPlan, err error) {
			if c.Undo != "" {
				plan, err = a.PlanUndoRemoval(ctx, c.Undo)
			} else {
				plan, err = a.PlanRemoval(ctx, request)
			}
			return plan, errors.Join(err, savePicture(c.PNG, plan.PNG))
		}, c.printPlan)
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (removal board.Removal, err error) {
		if c.Undo != "" {
			removal, err = a.UndoRemoval(ctx, c.Undo, c.Why)
		} else {
			removal, err = a.Remove(ctx, request)
		}
		if err == nil && c.Wait {
			return waitForRemoval(ctx, a, removal)
		}
		return removal, err
	}, func(w *tabwriter.Writer, r board.Removal) {
		fmt.Fprintf(w, "The removal %s of %s is %s. It has changed %s.\n", r.ID, terminal.FormatCount(r.Names, "user"), r.State, terminal.FormatCount(r.Placed, "tile"))
		if c.Undo == "" {
			printShortenedPeriod(w, request.SinceMs, r.SinceMs)
			fmt.Fprintf(w, "To reverse it: %s\n", root.CommandLine("remove --undo "+r.ID))
		}
	})
}

func (c *removeCommand) printPlan(w *tabwriter.Writer, p board.RemovalPlan) {
	printIfLarge(w, p.Size)
	r := &p.Removal
	users, placements := terminal.FormatCount(r.Names, "user"), terminal.FormatCount(p.Hidden, "placement")
	if c.Undo != "" {
		fmt.Fprintf(w, "The removal of %s by %s would be undone.\n", users, r.By)
		fmt.Fprintf(w, "%s would change, and %s would return to the public past.\n", terminal.FormatCount(p.Tiles, "tile"), placements)
	} else {
		fmt.Fprintf(w, "%s would be rolled back since %s.\n", users, terminal.FormatTime(r.SinceMs))
		if r.BanUntilMs != 0 {
			fmt.Fprintf(w, "They would be banned %s.\n", bannedText(r.BanUntilMs, 0))
		}
		if r.Network != "" {
			fmt.Fprintf(w, "Their network would take no newcomers until %s.\n", terminal.FormatTime(r.ClosedUntilMs))
		}
		fmt.Fprintf(w, "%s would change, and %s would leave the public past.\n", terminal.FormatCount(p.Tiles, "tile"), placements)
	}
	if g := p.Groups; g.Groups > 0 && c.Undo != "" {
		fmt.Fprintf(w, "%s would come back.\n", terminal.FormatCount(g.Groups, "group"))
	} else if g.Groups > 0 {
		fmt.Fprintf(w, "%s would disappear.\n", terminal.FormatCount(g.Groups, "group"))
	}
	if g := p.Groups; g.Names+g.Templates > 0 {
		fmt.Fprintf(w, "%s and %s would change.\n", terminal.FormatCount(g.Names, "group name"), terminal.FormatCount(g.Templates, "template"))
	}
	for _, user := range p.LeftOut {
		fmt.Fprintf(w, "%s has a role, and is left out.\n", user)
	}
	if p.Proxy != "" {
		fmt.Fprintf(w, "Warning: the network of these users %s\n", proxyWarning(p.Proxy))
	}
	printEventEffects(w, p.Events)
	printPicture(w, c.PNG, p.Picture, p.Shrink)
	printNextStep(w, p.Size, "do it")
}

// printIfLarge begins the preview of a large removal or rollback with a warning.
func printIfLarge(w io.Writer, size board.RemovalSize) {
	if !size.Large {
		return
	}
	fmt.Fprintf(w, "Warning: this is large. It would change %d of %s", size.Tiles, terminal.FormatCount(size.ArtTiles, "painted tile"))
	if size.Painters > 0 {
		fmt.Fprintf(w, ", and hit %d of %s", size.Painters, terminal.FormatCount(size.ActivePainters, "active painter"))
	}
	fmt.Fprintln(w, ".")
}

// printNextStep ends a preview. It does not recommend --yes for a large one.
func printNextStep(w io.Writer, size board.RemovalSize, action string) {
	if size.Large {
		fmt.Fprintln(w, "Nothing was changed. This may hit honest players, so look at the picture before you add --yes.")
		return
	}
	fmt.Fprintf(w, "Nothing was changed: add --yes to %s.\n", action)
}

// request builds the request from the flags.
func (c *removeCommand) request(now time.Time) (r client.RemovalRequest, err error) {
	if c.Undo != "" {
		if len(c.Users) > 0 || c.UsersFrom+c.Rect+c.Since+c.Until+c.Reason+c.CloseNetwork != "" || c.For != 0 || c.NoBan {
			return r, errors.New("--undo reverses a whole removal: leave out the names, and the flags that describe a new one")
		}
		return r, nil
	}
	r = client.RemovalRequest{BanUntilMs: board.BannedForever, Reason: c.Reason, CloseNetwork: c.CloseNetwork, Why: c.Why}
	switch {
	case c.For < 0:
		return r, fmt.Errorf("--for %v: give a positive duration, such as 1h", c.For)
	case c.For > 0:
		r.BanUntilMs = now.Add(c.For).UnixMilli()
	case c.NoBan:
		r.BanUntilMs = 0
	}
	if r.Users, err = c.users(); err != nil {
		return r, err
	}
	if c.Rect != "" {
		rect, err := parse.Rect(c.Rect)
		if err != nil {
			return r, err
		}
		r.Rect = &rect
	}
	r.SinceMs, r.UntilMs, err = parsePeriod(c.Since, c.Until, now)
	return r, err
}

// users returns the names from the arguments and the file.
func (c *removeCommand) users() (users []board.UserID, _ error) {
	lines := c.Users
	if c.UsersFrom != "" {
		text, err := textfile.ReadFile(c.UsersFrom)
		if err != nil {
			return nil, fmt.Errorf("--users-from: %w", err)
		}
		lines = append(lines, strings.Split(string(text), "\n")...)
	}
	for _, line := range lines {
		if name := strings.TrimSpace(line); name != "" {
			users = append(users, board.UserID(name))
		}
	}
	if len(users) == 0 {
		return nil, errors.New("name the users to remove, give --users-from, or undo a removal with --undo")
	}
	return users, nil
}

// waitForRemoval polls until a removal or its undo is done.
func waitForRemoval(ctx context.Context, a *client.Admin, removal board.Removal) (_ board.Removal, err error) {
	for id := removal.ID; removal.State == board.RemovalRunning || removal.State == board.RemovalUndoing; {
		worker.Sleep(ctx, jobPollEvery)
		if removal, err = a.Removal(ctx, id); err != nil {
			return removal, fmt.Errorf("the node continues with the removal %s (see placed ctl jobs), but waiting for it failed: %w", id, err)
		}
	}
	return removal, nil
}
