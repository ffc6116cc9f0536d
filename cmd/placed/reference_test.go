package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/test/contract"
)

const ctlIntroduction = `
This page lists every command and flag of placed ctl, which changes a running node through its operators' listener.
[operations.md](operations.md#changing-settings) and [moderation.md](moderation.md#from-the-command-line) explain them, with examples. These flags work with every command:
`

const sharedWithSettingsSet = `
It also takes these options of [settings set](#settings-set): %s.
`

const serveIntroduction = `
This page lists every flag of placed serve, which runs a node. It is the default command, so you can leave out the word serve.
[operations.md](operations.md) explains how to run a node. [ctl.md](ctl.md) lists the commands that change a running one.

Each flag has an environment variable. If both are set, the flag wins.
Tokens, keys and passwords have no flags, only [files and variables](secrets.md).
`

// TestCtlReference keeps docs/ctl.md equal to the commands and flags of placed ctl. With -update, it rewrites the file.
func TestCtlReference(t *testing.T) {
	ctl := topCommand(t, "ctl")
	var page strings.Builder
	page.WriteString(ctlIntroduction + optionTable(nil, visibleFlags(ctl)))
	var settingsSet *kong.Node
	for _, command := range ctl.Leaves(true) {
		heading := strings.TrimPrefix(commandName(command), "ctl ")
		fmt.Fprintf(&page, "\n## %s\n%s\n%s", heading, command.Help, usageBlock(command))
		flags := visibleFlags(command)
		switch heading {
		case "settings set":
			settingsSet = command
		case "settings plan add":
			var shared []string
			flags, shared = splitShared(flags, visibleFlags(settingsSet))
			fmt.Fprintf(&page, sharedWithSettingsSet, strings.Join(shared, ", "))
		}
		page.WriteString(optionTable(command.Positional, flags))
	}
	checkReference(t, ctl, page.String())
}

// usageBlock shows the order of a command's arguments. It returns "" if there are none.
func usageBlock(command *kong.Node) string {
	if len(command.Positional) == 0 {
		return ""
	}
	usage := []string{"placed", commandName(command)}
	for _, argument := range command.Positional {
		usage = append(usage, argument.Summary())
	}
	return "```\n" + strings.Join(usage, " ") + "\n```\n"
}

// splitShared returns the flags that others lacks, and the names of those that it has with the same help.
func splitShared(flags, others []*kong.Flag) (own []*kong.Flag, shared []string) {
	for _, flag := range flags {
		same := func(other *kong.Flag) bool { return other.Name == flag.Name && other.Help == flag.Help }
		if slices.ContainsFunc(others, same) {
			shared = append(shared, inCode("--"+flag.Name))
		} else {
			own = append(own, flag)
		}
	}
	return own, shared
}

// TestServeReference keeps docs/serve.md equal to the flags of placed serve. With -update, it rewrites the file.
func TestServeReference(t *testing.T) {
	serve := topCommand(t, "serve")
	var headings []string
	rows := map[string][][]string{} // by heading
	for _, flag := range visibleFlags(serve) {
		heading := "General"
		if flag.Group != nil {
			heading = strings.TrimSuffix(flag.Group.Title, ":")
		}
		if rows[heading] == nil {
			headings = append(headings, heading)
		}
		defaultValue := inCode(flag.Default)
		if flag.IsBool() && flag.Default == "" {
			defaultValue = "off"
		}
		row := []string{inCode(flagName(flag)), escapeCell(flag.Help), defaultValue, inCode(flag.Envs[0])}
		rows[heading] = append(rows[heading], row)
	}
	columns := []string{"flag", "meaning", "default", "variable"}
	var page strings.Builder
	page.WriteString(serveIntroduction)
	for _, heading := range headings {
		page.WriteString("\n## " + heading + markdownTable(columns, rows[heading]))
	}
	checkReference(t, serve, page.String())
}

// checkReference compares a command's page in docs/ with its title and body. With -update, it writes the page first.
func checkReference(t *testing.T, command *kong.Node, body string) {
	t.Helper()
	const notice = `<!-- Generated from the commands' definitions by "make generate". Do not edit. -->`
	path := "../../docs/" + command.Name + ".md"
	page := fmt.Sprintf("# placed %s\n%s\n%s", command.Name, notice, body)
	if contract.Updating() {
		writeText(t, path, page)
	}
	if readText(t, path) != page {
		t.Errorf("docs/%s.md is out of date: run make generate", command.Name)
	}
}

// topCommand returns the command that follows the word placed.
func topCommand(t *testing.T, name string) *kong.Node {
	t.Helper()
	commands := commandModel(t).Children
	return commands[slices.IndexFunc(commands, func(n *kong.Node) bool { return n.Name == name })]
}

// commandName returns a name such as "ctl settings set".
func commandName(n *kong.Node) string {
	if n.Parent.Parent == nil {
		return n.Name
	}
	return commandName(n.Parent) + " " + n.Name
}

// visibleFlags returns a command's own flags, without the hidden ones.
func visibleFlags(command *kong.Node) []*kong.Flag {
	return slices.DeleteFunc(slices.Clone(command.Flags), func(flag *kong.Flag) bool { return flag.Hidden })
}

// flagName returns a name such as "-o, --output" or "--admin-ca FILE".
func flagName(flag *kong.Flag) string {
	name := strings.TrimSpace("--" + flag.Name + " " + flag.PlaceHolder)
	if flag.Short != 0 {
		return fmt.Sprintf("-%c, %s", flag.Short, name)
	}
	return name
}

// optionTable lists the arguments and flags of a command. It returns "" if there are none.
func optionTable(arguments []*kong.Positional, flags []*kong.Flag) string {
	var rows [][]string
	add := func(name string, v *kong.Value) {
		help := v.Help
		if v.Default != "" {
			help += " Default: " + v.Default + "."
		}
		rows = append(rows, []string{inCode(name), escapeCell(help)})
	}
	for _, argument := range arguments {
		add(argument.Summary(), argument)
	}
	for _, flag := range flags {
		add(flagName(flag), flag.Value)
	}
	if len(rows) == 0 {
		return ""
	}
	return markdownTable([]string{"option", "meaning"}, rows)
}

// markdownTable returns a line break, followed by a table.
func markdownTable(header []string, rows [][]string) string {
	var b strings.Builder
	rule := slices.Repeat([]string{"---"}, len(header))
	for _, row := range append([][]string{header, rule}, rows...) {
		fmt.Fprintf(&b, "\n| %s |", strings.Join(row, " | "))
	}
	return b.String() + "\n"
}

// inCode puts a text between backticks, unless it is empty.
func inCode(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

// escapeCell escapes what would end a table's cell or begin an HTML tag.
func escapeCell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(text)
}
