package ctl

import (
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
)

// linkOutput holds the flags that choose where links are written. Links are secret, so only the owner may read the files.
type linkOutput struct {
	CSV   string `name:"csv" env:"-" type:"path" help:"Write the links to this file as CSV instead of printing them."`
	HTML  string `name:"html" env:"-" type:"path" help:"Write a page of QR codes to print."`
	Title string `env:"-" help:"Title for each card (default: the event's title)."`
	URL   string `name:"url" env:"-" help:"The page's URL, such as https://board.example.org (default: the server's --public-url)."`

	logo []byte // a PNG for each card, or nil
}

// prepare validates the flags and makes the output private, before any invite is created. printed is true if links go to standard output.
func (p *linkOutput) prepare(s *terminal.Streams, printed bool) error {
	u, err := url.Parse(p.URL)
	if p.URL != "" && (err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" || u.Fragment != "") {
		return fmt.Errorf("--url %q is not of the form https://host", p.URL)
	}
	for _, path := range []string{p.CSV, p.HTML} {
		if path == "" {
			continue
		}
		if err := terminal.PrepareLinkFile(path, s); err != nil {
			return err
		}
	}
	if printed {
		return terminal.PrepareLinkOutput(s)
	}
	return nil
}

// fetchTitleAndLogo asks the node for what the cards of --html show besides the links.
func (p *linkOutput) fetchTitleAndLogo(ctx context.Context, a *client.Admin) error {
	if p.HTML == "" {
		return nil
	}
	current, err := a.Settings(ctx)
	if err != nil {
		return err
	}
	p.Title = cmp.Or(p.Title, current.Title)
	p.logo, err = a.Attachment(ctx, &current.Settings, board.AttachmentLogo)
	return err
}

// applyURL puts --url into the links, and warns of links that work only on this machine.
func (p *linkOutput) applyURL(s *terminal.Streams, invites []client.Invitation) {
	local := false
	for i := range invites {
		if _, code, ok := strings.Cut(invites[i].Link, "#"); ok && p.URL != "" {
			invites[i].Link = strings.TrimRight(p.URL, "/") + "/#" + code
		}
		local = local || strings.Contains(invites[i].Link, "://localhost:")
	}
	if local {
		fmt.Fprintln(s.Err, "These links work on this machine only: set --url to the address that guests use, or start placed with --public-url.")
	}
}

// print writes the links to the outputs that the flags select.
func (p *linkOutput) print(root *Command, s *terminal.Streams, invites []client.Invitation) error {
	p.applyURL(s, invites)
	if p.HTML != "" {
		if err := terminal.WriteLinkFile(p.HTML, func(w io.Writer) error { return writeInvitePage(w, p.Title, p.logo, invites) }); err != nil {
			return err
		}
		fmt.Fprintf(s.Err, "%s: open it in a browser and print it\n", p.HTML)
	}
	switch {
	case p.CSV != "":
		return terminal.WriteLinkFile(p.CSV, func(w io.Writer) error { return writeInviteCSV(w, invites) })
	case root.Output == "json":
		return root.print(s, invites, nil)
	case p.HTML != "":
		return nil
	}
	return writeInviteCSV(s.Data(), invites)
}

func writeInviteCSV(w io.Writer, invites []client.Invitation) error {
	c := csv.NewWriter(w)
	rows := [][]string{{"id", "name", "state", "expires", "link", "code"}}
	for _, i := range invites {
		name := textfile.EscapeCell(string(i.FullName()))
		rows = append(rows, []string{i.ID, name, i.State, optionalTime(i.ExpiresMs), i.Link, i.Code})
	}
	return c.WriteAll(rows)
}
