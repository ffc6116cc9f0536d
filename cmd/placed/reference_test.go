package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/contract"
)

// TestCtlReference keeps docs/ctl.md equal to the commands and flags of placed ctl. With -update, it rewrites the file.
func TestCtlReference(t *testing.T) {
	const path = "../../docs/ctl.md"
	parser, err := newParser(t.Context(), &terminal.Streams{})
	if err != nil {
		t.Fatal(err)
	}
	root := parser.Model.Children[slices.IndexFunc(parser.Model.Children, func(n *kong.Node) bool { return n.Name == "ctl" })]
	var b strings.Builder
	b.WriteString(`# placed ctl
<!-- Generated from the commands' definitions by "make generate". Do not edit. -->

This page lists every command and flag of placed ctl, which changes a running node through its operators' listener.
[settings.md](settings.md) and [moderation.md](moderation.md) explain them, with examples. These flags work with every command:
`)
	writeFlagTable(&b, root)
	for _, command := range root.Leaves(true) {
		usage := []string{"placed", commandName(command)}
		for _, argument := range command.Positional {
			usage = append(usage, argument.Summary())
		}
		fmt.Fprintf(&b, "\n## %s\n%s\n```\n%s\n```\n", strings.TrimPrefix(commandName(command), "ctl "), command.Help, strings.Join(usage, " "))
		writeFlagTable(&b, command)
	}
	if contract.Updating() {
		writeText(t, path, b.String())
	}
	if readText(t, path) != b.String() {
		t.Error("docs/ctl.md is out of date: run make generate")
	}
}

// commandName returns a name such as "ctl settings set".
func commandName(n *kong.Node) string {
	if n.Parent.Parent == nil {
		return n.Name
	}
	return commandName(n.Parent) + " " + n.Name
}

// writeFlagTable lists the arguments and flags of a command.
func writeFlagTable(b *strings.Builder, command *kong.Node) {
	var rows []string
	add := func(name string, v *kong.Value) {
		help := v.Help
		if v.Default != "" {
			help += " Default: " + v.Default + "."
		}
		rows = append(rows, fmt.Sprintf("| `%s` | %s |\n", name, strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(help)))
	}
	for _, argument := range command.Positional {
		add(argument.Summary(), argument)
	}
	for _, flag := range command.Flags {
		if flag.Hidden {
			continue
		}
		name := strings.TrimSpace("--" + flag.Name + " " + flag.PlaceHolder)
		if flag.Short != 0 {
			name = fmt.Sprintf("-%c, %s", flag.Short, name)
		}
		add(name, flag.Value)
	}
	if len(rows) > 0 {
		b.WriteString("\n| option | meaning |\n| --- | --- |\n" + strings.Join(rows, ""))
	}
}
