package cmdline

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"
)

// Overview is the short help of a program with many commands and flags. It selects what a newcomer needs.
// The texts and defaults come from the parser's model.
type Overview struct {
	Commands []string      // the main commands. The others are only named
	Sections []FlagSection // the main flags of the default command
}

// FlagSection is a heading, and the names of the flags below it.
type FlagSection struct {
	Heading string
	Flags   []string
}

// PrintHelp is a kong.HelpPrinter. It prints the overview if no command was named, and otherwise the command's full help.
func (o Overview) PrintHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if ctx.Selected() != nil {
		return kong.DefaultHelpPrinter(options, ctx)
	}
	app := ctx.Model.Node
	var b strings.Builder
	fmt.Fprintf(&b, "Usage: %s [command] [flags]\n%s\n\n", app.Name, app.Help)
	if err := o.writeCommands(&b, app); err != nil {
		return err
	}
	if err := o.writeFlags(&b, app.DefaultCmd); err != nil {
		return err
	}
	fmt.Fprintf(&b, "\nFor all flags, run %s --help. Every other command has --help too.\n", app.DefaultCmd.FullPath())
	_, err := fmt.Fprint(ctx.Stdout, b.String())
	return err
}

// writeCommands describes the main commands, and names the others.
func (o Overview) writeCommands(b *strings.Builder, app *kong.Node) error {
	b.WriteString("Commands:\n")
	table := newTable(b)
	for _, name := range o.Commands {
		i := slices.IndexFunc(app.Children, func(n *kong.Node) bool { return n.Name == name })
		if i < 0 {
			return fmt.Errorf("printing the help: there is no command %q", name)
		}
		fmt.Fprintf(table, "  %s\t%s\n", name, firstSentence(app.Children[i].Help))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	var others []string
	for _, command := range app.Children {
		if !command.Hidden && !slices.Contains(o.Commands, command.Name) {
			others = append(others, command.Name)
		}
	}
	label := "More commands:"
	for line := range slices.Chunk(others, commandsPerLine) {
		fmt.Fprintf(b, "%s %s\n", label, strings.Join(line, "  "))
		label = strings.Repeat(" ", len(label))
	}
	return nil
}

// commandsPerLine keeps the list of further commands within 80 columns.
const commandsPerLine = 5

// writeFlags describes the main flags of a command, section by section.
func (o Overview) writeFlags(b *strings.Builder, command *kong.Node) error {
	b.WriteString("\n")
	table := newTable(b)
	for _, section := range o.Sections {
		fmt.Fprintln(table, section.Heading)
		for _, name := range section.Flags {
			i := slices.IndexFunc(command.Flags, func(f *kong.Flag) bool { return f.Name == name })
			if i < 0 {
				return fmt.Errorf("printing the help: there is no flag --%s", name)
			}
			flag := command.Flags[i]
			// kong puts the default of a text in quotes, which only take up room here.
			fmt.Fprintf(table, "  %s\t%s\n", strings.ReplaceAll(flag.String(), `"`, ""), firstSentence(flag.Help))
		}
	}
	return table.Flush()
}

// newTable returns a writer that aligns tab-separated columns, two spaces apart.
func newTable(b *strings.Builder) *tabwriter.Writer {
	return tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
}

func firstSentence(help string) string {
	if sentence, _, more := strings.Cut(help, ". "); more {
		return sentence + "."
	}
	return help
}
