// Package ctl implements placed ctl, which operates a running node through the operators' API.
//
// Each subcommand is a struct of flags with a Run method. The parser calls Run with the context, the streams and the root Command.
// Begin reading at Command and call; room.go is a short example. The tests in cmd/placed run the subcommands against real nodes.
package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"os"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// DefaultAdminURL is the default of --admin.
const DefaultAdminURL = "http://localhost:8081"

// Command is placed ctl: the flags that all its subcommands share, and the subcommands.
type Command struct {
	Admin string `default:"http://localhost:8081" help:"URL of the operators' listener."`
	AdminTrust
	DataDir string        `default:"./placed-data" type:"path" help:"Directory with the admin token; PLACED_ADMIN_TOKEN takes precedence."`
	By      string        `help:"Name to record in the audit log (default: your user name)."`
	Output  string        `short:"o" default:"text" enum:"text,json" help:"Output format: ${enum}."`
	Timeout time.Duration `default:"30s" help:"Request timeout. Does not apply to verify and board reset."`

	Settings  settingsCommand  `cmd:"" help:"Read and change the live settings."`
	Ban       banCommand       `cmd:"" help:"Keep a user from placing; list who is banned."`
	Unban     unbanCommand     `cmd:"" help:"Lift a ban."`
	People    peopleCommand    `cmd:"" help:"Find, rename and erase players; replace a lost link."`
	Invite    inviteCommand    `cmd:"" help:"Make, list and revoke guests' links."`
	Moderator moderatorCommand `cmd:"" help:"Give and remove the roles moderator and host; undo a moderator."`
	Room      roomCommand      `cmd:"" help:"Manage the room code that new players must enter."`
	Clear     clearCommand     `cmd:"" help:"Set every tile of a rectangle back to colour 0."`
	Stamp     stampCommand     `cmd:"" help:"Put a picture on the board. Without --yes, only show a preview."`
	Rollback  rollbackCommand  `cmd:"" help:"Revert placements by user or area. Without --yes, only show a preview."`
	Remove    removeCommand    `cmd:"" help:"Ban and roll back many users as one action. Without --yes, only show a preview."`
	Painters  paintersCommand  `cmd:"" help:"List who has painted in a rectangle."`
	Reports   reportsCommand   `cmd:"" help:"List what players have reported; close a report."`
	Groups    groupsCommand    `cmd:"" help:"List and remove the groups of players."`
	Jobs      jobsCommand      `cmd:"" help:"Show the progress of clears, stamps and rollbacks."`
	Event     eventCommand     `cmd:"" help:"Start the next event; list the finished ones."`
	Board     boardCommand     `cmd:"" help:"Reset the board."`
	Status    statusCommand    `cmd:"" help:"Show the node's status."`
	Cluster   clusterCommand   `cmd:"" help:"Show and balance the nodes; add or drain one."`
	Region    regionCommand    `cmd:"" help:"Show, split, merge, move and resize regions."`
	Verify    verifyCommand    `cmd:"" help:"Check the stored board for inconsistencies by replaying its history."`

	store storeWatch
}

// admin returns the client of the operators' API.
func (c *Command) admin() (*client.Admin, error) {
	return NewAdmin(c.Admin, c.DataDir, c.By, c.AdminTrust)
}

// CommandLine returns the command line of another command for the same node.
func (c *Command) CommandLine(command string) string {
	flags := ""
	if c.Admin != cmp.Or(os.Getenv("PLACED_ADMIN"), DefaultAdminURL) {
		flags += " --admin " + terminal.ShellQuote(c.Admin)
	}
	if c.DataDir != kong.ExpandPath(cmp.Or(os.Getenv("PLACED_DATA_DIR"), "./placed-data")) {
		flags += " --data-dir " + terminal.ShellQuote(c.DataDir)
	}
	if c.AdminCA != "" && c.AdminCA != kong.ExpandPath(os.Getenv("PLACED_ADMIN_CA")) {
		flags += " --admin-ca " + terminal.ShellQuote(c.AdminCA)
	}
	return "placed ctl" + flags + " " + command
}

// send runs a request within --timeout, and returns the response.
func send[T any](ctx context.Context, root *Command, request func(context.Context, *client.Admin) (T, error)) (response T, err error) {
	admin, err := root.admin()
	if err != nil {
		return response, err
	}
	root.store.attachTo(admin)
	ctx, cancel := context.WithTimeout(ctx, root.Timeout)
	defer cancel()
	response, err = request(ctx, admin)
	return response, terminal.UsageIfInvalid(err)
}

// call sends a request, and prints the response as JSON or with printText.
func call[T any](ctx context.Context, root *Command, s *terminal.Streams,
	request func(context.Context, *client.Admin) (T, error), printText func(*tabwriter.Writer, T),
) error {
	response, err := send(ctx, root, request)
	if err != nil {
		root.store.warn(s)
		return err
	}
	return root.print(s, response, func(w *tabwriter.Writer) { printText(w, response) })
}

// print writes a response in the format of --output.
func (c *Command) print(s *terminal.Streams, response any, text func(*tabwriter.Writer)) error {
	c.store.warn(s)
	return Print(s, c.Output, response, text)
}

// Print writes a response as JSON if format is "json", and otherwise as a table.
func Print(s *terminal.Streams, format string, response any, text func(*tabwriter.Writer)) error {
	if format == "json" {
		e := json.NewEncoder(s.Out)
		e.SetIndent("", "  ")
		return e.Encode(response)
	}
	w := tabwriter.NewWriter(s.Out, 0, 4, 2, ' ', 0)
	text(w)
	return w.Flush()
}
