package ctl

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// attachmentFlags hold the event's rules, links, logo and blocked words. The node checks and decodes them.
type attachmentFlags struct {
	Rules     *string  `env:"-" xor:"rules" help:"The rules that players see before their first tile, as plain text; empty to remove them."`
	RulesFile string   `env:"-" xor:"rules" type:"existingfile" help:"A text file with the rules."`
	Link      []string `env:"-" xor:"links" sep:"none" placeholder:"LABEL=URL" help:"A link beside the rules, such as Chat=https://example.org; replaces the list. May be given five times."`
	NoLinks   bool     `env:"-" xor:"links" help:"Remove all links."`
	Logo      string   `env:"-" xor:"logo" type:"existingfile" help:"The event's logo: a PNG, JPEG, GIF or WebP file of up to 32 MB."`
	NoLogo    bool     `env:"-" xor:"logo" help:"Remove the logo."`

	BlockedWords   string `env:"-" xor:"words" type:"existingfile" help:"A file of all words to block in names."`
	NoBlockedWords bool   `env:"-" xor:"words" help:"Block no words."`
}

// attach sends the attachments to the node, and puts their IDs into the patch.
func (c *attachmentFlags) attach(ctx context.Context, root *Command, patch *board.SettingsPatch) error {
	files, err := c.files()
	if err != nil {
		return terminal.UsageError(err)
	}
	ids := map[board.Attachment]*string{}
	for kind, file := range files {
		id := ""
		if file != nil {
			if id, err = send(ctx, root, func(ctx context.Context, a *client.Admin) (string, error) { return a.Attach(ctx, kind, file) }); err != nil {
				return err
			}
		}
		ids[kind] = &id
	}
	patch.RulesID, patch.LinksID, patch.LogoID = ids[board.AttachmentRules], ids[board.AttachmentLinks], ids[board.AttachmentLogo]
	patch.BlockedWordsID = ids[board.AttachmentBlockedWords]
	return nil
}

// files returns the content of the attachments that the flags change. It is nil for those that they remove.
func (c *attachmentFlags) files() (files map[board.Attachment][]byte, err error) {
	files = map[board.Attachment][]byte{}
	for kind, remove := range map[board.Attachment]bool{
		board.AttachmentRules: c.Rules != nil, board.AttachmentLinks: c.NoLinks, board.AttachmentLogo: c.NoLogo,
		board.AttachmentBlockedWords: c.NoBlockedWords,
	} {
		if remove {
			files[kind] = nil
		}
	}
	if c.Rules != nil && *c.Rules != "" {
		files[board.AttachmentRules] = []byte(*c.Rules)
	}
	for kind, path := range map[board.Attachment]string{
		board.AttachmentRules: c.RulesFile, board.AttachmentLogo: c.Logo, board.AttachmentBlockedWords: c.BlockedWords,
	} {
		if path == "" {
			continue
		}
		if files[kind], err = readAttachment(path, kind.BytesMax()); err != nil {
			return nil, err
		}
	}
	var links []board.Link
	for _, text := range c.Link {
		label, address, ok := strings.Cut(text, "=")
		if !ok || strings.Contains(label, "://") {
			return nil, fmt.Errorf("--link %q has no label: write it like Chat=https://example.org", text)
		}
		links = append(links, board.Link{Label: strings.TrimSpace(label), URL: strings.TrimSpace(address)})
	}
	if links != nil {
		files[board.AttachmentLinks], err = json.Marshal(links)
	}
	return files, err
}

// readAttachment reads a file, unless it is too large to send.
func readAttachment(path string, bytesMax int64) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && info.Size() > bytesMax {
		return nil, fmt.Errorf("%s has %s: choose a file of at most %d MB", path, terminal.FormatBytes(info.Size()), bytesMax>>20)
	}
	return os.ReadFile(path)
}

// rulesAndLinks returns the rows that show the rules and the links of the current settings.
func rulesAndLinks(ctx context.Context, a *client.Admin, current *board.Settings) (string, error) {
	var rows strings.Builder
	rules, err := a.Attachment(ctx, current, board.AttachmentRules)
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(rules)) {
		fmt.Fprintf(&rows, "rules\t%s\n", strings.Join(strings.Fields(line), " "))
	}
	var links []board.Link
	encoded, err := a.Attachment(ctx, current, board.AttachmentLinks)
	if encoded != nil {
		err = json.Unmarshal(encoded, &links)
	}
	for _, link := range links {
		fmt.Fprintf(&rows, "link\t%s=%s\n", link.Label, link.URL)
	}
	return rows.String(), err
}
