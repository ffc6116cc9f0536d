package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/problem"
)

type inviteCommand struct {
	Create inviteCreate `cmd:"" help:"Make invites, one link for each guest, and print them."`
	List   inviteList   `cmd:"" help:"Show all invites: who used them, which are left."`
	Revoke inviteRevoke `cmd:"" help:"Revoke invites and sign players out, also those without a link."`
}

type inviteCreate struct {
	Count     int           `arg:"" optional:"" help:"Number of unnamed invites. Each guest chooses a name at first use."`
	NamesFrom string        `env:"-" type:"existingfile" help:"A file of names: one per line, or a CSV file with the heading \"name\". Each gets an invite."`
	AsWritten bool          `env:"-" name:"names-as-written" help:"Accept names with an @, many digits or a bullet."`
	ValidFor  time.Duration `env:"-" help:"How long the links work, such as 48h (default: no expiry)."`
	Why       string        `env:"-" help:"Note to store with the invites."`
	Force     bool          `env:"-" help:"Overwrite existing files. To get all links in one file, use invite list --html."`
	linkOutput
}

// Run creates invites and prints their links. After a failure, it still prints those that were created.
func (c *inviteCreate) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	if c.NamesFrom != "" && c.Count != 0 {
		return terminal.Usagef("give a number or --names-from, not both")
	}
	guests, err := parse.NamesFile(c.NamesFrom, c.AsWritten)
	if err != nil {
		return terminal.UsageError(err)
	}
	count := c.Count
	switch {
	case c.ValidFor < 0:
		return terminal.Usagef("--valid-for %v is not in the future", c.ValidFor)
	case len(guests) > 0:
		count = len(guests)
	case count < 1:
		return terminal.Usagef("how many? placed ctl invite create 50")
	}
	if err := c.checkOverwrite(); err != nil {
		return terminal.UsageError(err)
	}
	if err := c.prepare(s, c.CSV == "" && (c.HTML == "" || root.Output == "json")); err != nil {
		return terminal.UsageError(err)
	}
	created, err := send(ctx, root, func(ctx context.Context, a *client.Admin) ([]client.Invitation, error) {
		if err := c.fetchTitleAndLogo(ctx, a); err != nil {
			return nil, err
		}
		return c.create(ctx, a, count, guests)
	})
	if len(created) == 0 {
		return err
	}
	return errors.Join(err, c.print(root, s, created))
}

// longNamesPerRequest is how many of the longest names fit into one commit.
const longNamesPerRequest = 100

// create creates count invites in batches. guests is empty, or has a name for each. If a batch fails, it also returns the earlier ones.
func (c *inviteCreate) create(ctx context.Context, a *client.Admin, count int, guests []string) ([]client.Invitation, error) {
	var expiresMs int64
	if c.ValidFor > 0 {
		expiresMs = time.Now().Add(c.ValidFor).UnixMilli()
	}
	existing, err := a.Invites(ctx)
	if p, ok := errors.AsType[*client.Problem](err); err != nil && (!ok || p.Code != problem.Refused) { // the node still checks each batch
		return nil, err
	}
	if err := checkAvailable(count, guests, existing); err != nil {
		return nil, terminal.UsageError(err)
	}
	var created, batch []client.Invitation
	batchSize := client.InvitesAskedMax
	if slices.ContainsFunc(guests, func(name string) bool { return board.Name(name).Long() != "" }) {
		batchSize = longNamesPerRequest
	}
	for from := 0; from < count; from += batchSize {
		to := min(from+batchSize, count)
		if len(guests) > 0 {
			batch, err = a.CreateInvites(ctx, 0, guests[from:to], expiresMs, c.Why)
		} else {
			batch, err = a.CreateInvites(ctx, to-from, nil, expiresMs, c.Why)
		}
		created = append(created, batch...)
		if err != nil {
			return created, fmt.Errorf("stopped after making %s: %w", terminal.FormatCount(len(created), "invite"), err)
		}
	}
	return created, nil
}

// checkOverwrite returns an error if an output file already has content, which may be the links of other guests.
func (c *inviteCreate) checkOverwrite() error {
	for _, path := range []string{c.CSV, c.HTML} {
		if path == "" || c.Force {
			continue
		}
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
			return fmt.Errorf("%s exists: name another file, or add --force to overwrite it; `placed ctl invite list --html FILE` prints all links in one", path)
		}
	}
	return nil
}

// checkAvailable returns an error if the invites would exceed the board's limit, or if a name is taken.
func checkAvailable(count int, wanted []string, existing []client.Invitation) error {
	room, newest := people.CountMax, map[board.Name]*client.Invitation{}
	for i := range existing { // oldest first
		if existing[i].SignIn == "" && existing[i].Link != "" { // only valid invites count
			room--
		}
		newest[existing[i].FullName()] = &existing[i]
	}
	if count > room {
		return fmt.Errorf("%d invites are too many: the board has room for %d more (%d valid ones in total)", count, room, people.CountMax)
	}
	known, nowMs := names.NewIndex(), time.Now().UnixMilli()
	for name, entry := range newest {
		claimedInOtherMode := entry.SignIn != "" && entry.Link == ""
		if !claimedInOtherMode && !entry.Expired(nowMs) { // the others can be handed out again
			known.Add(name)
		}
	}
	var taken []string
	for _, name := range wanted {
		if len(known.Like(board.Name(name))) > 0 {
			taken = append(taken, strconv.Quote(name))
		}
	}
	if len(taken) == 0 {
		return nil
	}
	return fmt.Errorf("no invites were made, because these names, or names that look like them, are taken: %s", terminal.FormatList(taken))
}

type inviteList struct {
	linkOutput
}

// Run lists the invites. With --csv or --html, it writes the valid links again.
func (c *inviteList) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	if err := c.prepare(s, c.CSV == "" && root.Output == "json"); err != nil {
		return terminal.UsageError(err)
	}
	list := func(ctx context.Context, a *client.Admin) ([]client.Invitation, error) {
		if err := c.fetchTitleAndLogo(ctx, a); err != nil {
			return nil, err
		}
		return a.Invites(ctx)
	}
	if c.CSV == "" && c.HTML == "" {
		return call(ctx, root, s, list, printInvites)
	}
	all, err := send(ctx, root, list)
	if err != nil {
		return err
	}
	var valid []client.Invitation
	var withoutLink, withRole int
	for _, i := range all {
		switch {
		case i.Link == "":
			withoutLink++
		case i.Role != board.RoleNone:
			withRole++
		default:
			valid = append(valid, i)
		}
	}
	if withoutLink > 0 {
		fmt.Fprintf(s.Err, "left out %s without a valid link: see placed ctl invite list\n", terminal.FormatCount(withoutLink, "invite"))
	}
	if withRole > 0 {
		fmt.Fprintf(s.Err, "left out %s of moderators and hosts, which guests must not get: use placed ctl moderator link\n", terminal.FormatCount(withRole, "link"))
	}
	return c.print(root, s, valid)
}

func printInvites(w *tabwriter.Writer, invites []client.Invitation) {
	fmt.Fprintln(w, "ID\tSTATE\tNAME\tMADE\tBY\tUSED\tEXPIRES\tWHY")
	for _, i := range invites {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", i.ID, i.State, i.FullName(), terminal.FormatTime(i.AtMs), i.By, optionalTime(i.UsedMs), optionalTime(i.ExpiresMs), i.Why)
	}
}

type inviteRevoke struct {
	Invites []string `arg:"" help:"Invite IDs, links, or the names of any players, also anonymous ones."`
	Why     string   `env:"-" help:"Note to store with the invites."`
}

// Run revokes invites.
func (c *inviteRevoke) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	if len(c.Invites) > client.InvitesAskedMax {
		return terminal.Usagef("cannot revoke %d invites at once: the limit is %d", len(c.Invites), client.InvitesAskedMax)
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]client.Invitation, error) {
		return a.RevokeInvites(ctx, c.Invites, c.Why)
	}, func(w *tabwriter.Writer, revoked []client.Invitation) {
		if len(revoked) == 0 {
			fmt.Fprintln(w, "These invites were already revoked.")
			return
		}
		printInvites(w, revoked)
	})
}

// optionalTime formats Unix milliseconds, and returns "" for 0.
func optionalTime(ms int64) string {
	if ms == 0 {
		return ""
	}
	return terminal.FormatTime(ms)
}
