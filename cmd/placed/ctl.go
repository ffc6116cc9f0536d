package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/cli"
	"github.com/placed-board/placed/internal/textfile"
)

// defaultAdminURL is the default of --admin.
const defaultAdminURL = "http://localhost:8081"

// ctlCommand is placed ctl: the flags that all its subcommands share, and the subcommands.
type ctlCommand struct {
	Admin string `default:"http://localhost:8081" help:"URL of the operators' listener."`
	adminTrust
	DataDir string        `default:"./placed-data" type:"path" help:"Directory with the admin token; PLACED_ADMIN_TOKEN takes precedence."`
	By      string        `help:"Name to record in the audit log (default: your user name)."`
	Output  string        `short:"o" default:"text" enum:"text,json" help:"Output format: ${enum}."`
	Timeout time.Duration `default:"30s" help:"Request timeout. Does not apply to verify and board reset."`

	Settings  settingsCommand  `cmd:"" help:"Read and change the live settings."`
	Ban       banCommand       `cmd:"" help:"Keep a user from placing; list who is banned."`
	Unban     unbanCommand     `cmd:"" help:"Lift a ban."`
	Invite    inviteCommand    `cmd:"" help:"Make, list and revoke guests' links."`
	Moderator moderatorCommand `cmd:"" help:"Give and remove the roles moderator and host."`
	Room      roomCommand      `cmd:"" help:"Manage the room code that new players must enter."`
	Clear     clearCommand     `cmd:"" help:"Set every tile of a rectangle back to colour 0."`
	Rollback  rollbackCommand  `cmd:"" help:"Revert placements by user or area. Without --yes, only show a preview."`
	Painters  paintersCommand  `cmd:"" help:"List who has painted in a rectangle."`
	Reports   reportsCommand   `cmd:"" help:"List what players have reported; close a report."`
	Jobs      jobsCommand      `cmd:"" help:"Show the progress of clears and rollbacks."`
	Board     boardCommand     `cmd:"" help:"Reset the board."`
	Status    statusCommand    `cmd:"" help:"Show the node's status."`
	Cluster   clusterCommand   `cmd:"" help:"Show the nodes of the board; drain one."`
	Region    regionCommand    `cmd:"" help:"Show the regions; change their size."`
	Verify    verifyCommand    `cmd:"" help:"Check the stored board for inconsistencies by replaying its history."`
}

// admin returns the client of the operators' API.
func (c *ctlCommand) admin() (*client.Admin, error) {
	return adminOf(c.Admin, c.DataDir, c.By, c.adminTrust)
}

// adminOf returns a client of the operators' API at address. The token comes from PLACED_ADMIN_TOKEN, or else from dataDir.
func adminOf(address, dataDir, by string, trust adminTrust) (*client.Admin, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, cli.Usagef("--admin %q is not a URL: write it like http://localhost:8081", address)
	}
	httpClient, err := trust.client(u.Hostname())
	if err != nil {
		return nil, err
	}
	token := os.Getenv("PLACED_ADMIN_TOKEN")
	if token == "" {
		path := filepath.Join(dataDir, adminTokenFile)
		content, err := textfile.ReadSecret(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("no admin token: %s does not exist. Start placed first, set --data-dir to its data directory, or set PLACED_ADMIN_TOKEN", path)
		}
		if err != nil {
			return nil, fmt.Errorf("read the admin token: %w", err)
		}
		token = strings.TrimSpace(string(content))
	}
	return &client.Admin{URL: strings.TrimRight(address, "/"), Token: token, By: operator(by), HTTPClient: httpClient}, nil
}

// commandLine returns the command line of another command for the same node.
func (c *ctlCommand) commandLine(command string) string {
	flags := ""
	if c.Admin != defaultAdminURL && c.Admin != os.Getenv("PLACED_ADMIN") {
		flags += " --admin " + cli.ShellQuote(c.Admin)
	}
	if c.DataDir != kong.ExpandPath("./placed-data") && c.DataDir != kong.ExpandPath(os.Getenv("PLACED_DATA_DIR")) {
		flags += " --data-dir " + cli.ShellQuote(c.DataDir)
	}
	if c.AdminCA != "" && c.AdminCA != kong.ExpandPath(os.Getenv("PLACED_ADMIN_CA")) {
		flags += " --admin-ca " + cli.ShellQuote(c.AdminCA)
	}
	return "placed ctl" + flags + " " + command
}

// operator returns the name for the audit log: by, or else the user of this process.
func operator(by string) string { return cmp.Or(by, os.Getenv("USER"), "operator") }

// send runs a request within --timeout, and returns the response.
func send[T any](ctx context.Context, root *commands, request func(context.Context, *client.Admin) (T, error)) (response T, err error) {
	admin, err := root.Ctl.admin()
	if err != nil {
		return response, err
	}
	ctx, cancel := context.WithTimeout(ctx, root.Ctl.Timeout)
	defer cancel()
	response, err = request(ctx, admin)
	return response, cli.UsageIfInvalid(err)
}

// call sends a request, and prints the response as JSON or with printText.
func call[T any](ctx context.Context, root *commands, s *cli.Streams,
	request func(context.Context, *client.Admin) (T, error), printText func(*tabwriter.Writer, T),
) error {
	response, err := send(ctx, root, request)
	if err != nil {
		return err
	}
	return root.Ctl.print(s, response, func(w *tabwriter.Writer) { printText(w, response) })
}

// print writes a response in the format of --output.
func (c *ctlCommand) print(s *cli.Streams, response any, text func(*tabwriter.Writer)) error {
	if c.Output == "json" {
		e := json.NewEncoder(s.Out)
		e.SetIndent("", "  ")
		return e.Encode(response)
	}
	w := tabwriter.NewWriter(s.Out, 0, 4, 2, ' ', 0)
	text(w)
	return w.Flush()
}
