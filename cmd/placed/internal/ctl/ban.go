package ctl

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/services/people/names"
)

type banCommand struct {
	Add  banAdd  `cmd:"" default:"withargs" help:"Keep a user from placing (the default)."`
	List banList `cmd:"" help:"Show who is banned until when, by whom and why."`
}

type banAdd struct {
	User   string         `arg:"" help:"The user's name, or a short anonymous name such as 'anon xk67'."`
	For    *time.Duration `env:"-" help:"Duration of the ban (default: permanent)."`
	Reason string         `env:"-" help:"Reason shown to the banned user."`
	Why    string         `env:"-" help:"A note for moderators, kept with the ban."`
	Unseen bool           `env:"-" help:"Ban the name even if the board has not seen it yet."`
}

// Run bans a user.
func (c *banAdd) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	user, err := names.Existing(c.User)
	if err != nil {
		return terminal.UsageError(err)
	}
	until, end := board.BannedForever, "permanently"
	if c.For != nil {
		if *c.For <= 0 {
			return terminal.Usagef("--for %v: give a positive duration, such as 1h", *c.For)
		}
		until = time.Now().Add(*c.For).UnixMilli()
		end = "until " + terminal.FormatTime(until)
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (map[string]any, error) {
		user, err := a.BanUser(ctx, client.BanRequest{User: board.UserID(user), UntilMs: until, Why: c.Why, Reason: c.Reason, Unseen: c.Unseen})
		if p, ok := errors.AsType[*client.Problem](err); ok && strings.HasPrefix(p.Detail, "nobody called") {
			err = fmt.Errorf("%w (to ban somebody who has not joined yet, add --unseen)", err)
		}
		return map[string]any{"user": user, "until_ms": until}, err
	}, func(w *tabwriter.Writer, result map[string]any) {
		fmt.Fprintf(w, "%s is banned %s\n", result["user"], end)
	})
}

type banList struct {
	All    bool   `env:"-" help:"Include lifted and expired bans."`
	Search string `env:"-" placeholder:"TEXT" help:"Show only bans with this text in a name, the reason or the note."`
	Offset int    `env:"-" help:"Skip this many of the newest bans. A list has at most 10,000."`
}

// Run lists the bans.
func (c *banList) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	now := time.Now().UnixMilli()
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.Ban, error) {
		return a.SearchBans(ctx, client.BanQuery{Text: c.Search, Active: !c.All, Offset: c.Offset})
	}, func(w *tabwriter.Writer, bans []board.Ban) {
		fmt.Fprintln(w, "USER\tBANNED\tAT\tBY\tREASON\tWHY")
		for _, b := range bans {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", b.User, bannedText(b.UntilMs, now), terminal.FormatTime(b.AtMs), b.By, b.Reason, b.Why)
		}
	})
}

func bannedText(untilMs, nowMs int64) string {
	switch {
	case untilMs == 0:
		return "lifted"
	case untilMs == board.BannedForever:
		return "permanently"
	case untilMs <= nowMs:
		return "ended " + terminal.FormatTime(untilMs)
	}
	return "until " + terminal.FormatTime(untilMs)
}

type unbanCommand struct {
	User string `arg:"" help:"The user's name."`
	Why  string `env:"-" help:"Note for the audit log."`
}

// Run lifts a ban.
func (c *unbanCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	user, err := names.Existing(c.User)
	if err != nil {
		return terminal.UsageError(err)
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (map[string]any, error) {
		user, err := a.Unban(ctx, board.UserID(user), c.Why)
		return map[string]any{"user": user}, err
	}, func(w *tabwriter.Writer, result map[string]any) {
		fmt.Fprintf(w, "%s may place again\n", result["user"])
	})
}
