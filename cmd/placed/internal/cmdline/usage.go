// Package cmdline adapts kong, the command-line parser, to placed. It prepares the environment variables, and rewrites
// the parser's errors to say what to type instead. It also prints the short help, and completes command lines for
// shells. Begin reading at Explain.
package cmdline

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

var (
	missingValue       = regexp.MustCompile(`^(--\S+): (?:expected .* "EOL" \(<EOL>\)|missing value.*)$`)
	unknownWord        = regexp.MustCompile(`^unexpected argument (.*?)(, did you mean .*)?$`)
	missingWord        = regexp.MustCompile(`^expected (one of )?"`)
	missingFlags       = regexp.MustCompile(`^missing flags: (.*)$`)
	fromVariable       = regexp.MustCompile(`(?s)^--\S+: (.*) \(from envar (\w+)=.*\)$`)
	defaultCommandFlag = regexp.MustCompile(`^flag (--\S+) applies to the default command "(\w+)", not "(\w+)"$`)
)

// Explain rewrites a parser error to say what to type instead. The suggestions for misspelt words are kong's own.
func Explain(err error) string {
	parseErr, ok := errors.AsType[*kong.ParseError](err)
	if !ok || parseErr.Context == nil {
		return terminal.ErrorText(err)
	}
	text := terminal.ErrorText(err)
	command, typed := commandOf(parseErr.Context)
	help := " (see " + command.line() + " --help)"
	if match := missingValue.FindStringSubmatch(text); match != nil {
		return match[1] + ": a value is missing" + help
	}
	if match := unknownWord.FindStringSubmatch(text); match != nil {
		if quoted := quotedWords(parseErr.Context, match[1]); quoted != "" {
			return fmt.Sprintf("%q is one argument too many. Names and texts with spaces need quotes: %s %s", match[1], typed.line(), quoted) + help
		}
		if len(typed.Children) == 0 {
			return fmt.Sprintf("%q is one argument too many", match[1]) + help
		}
		return fmt.Sprintf("there is no command %q%s (see %s --help)", match[1], match[2], typed.line())
	}
	if match := fromVariable.FindStringSubmatch(text); match != nil {
		return fmt.Sprintf("the environment variable %s: %s", match[2], match[1]) + help
	}
	if missingWord.MatchString(text) {
		return typed.missing() + help
	}
	if match := missingFlags.FindStringSubmatch(text); match != nil {
		return fmt.Sprintf("%s needs %s", command.line(), match[1]) + help
	}
	if match := defaultCommandFlag.FindStringSubmatch(text); match != nil {
		flag, defaultCommand, word := match[1], match[2], match[3]
		return fmt.Sprintf("%s is not a flag of %s %s. If %q is a name, write: %s %s %s",
			flag, command.line(), word, word, command.line(), defaultCommand, word) + help
	}
	return text + help
}

// commandNode is a command in the parser's tree.
type commandNode struct{ *kong.Node }

// commandOf returns the selected command and the typed one. They differ if a group's default command was implied.
func commandOf(ctx *kong.Context) (command, typed commandNode) {
	node := ctx.Model.Node
	for _, path := range ctx.Path {
		if path.Command != nil {
			node = path.Command
		}
	}
	command, typed = commandNode{node}, commandNode{node}
	if node.Parent != nil && node.Parent.DefaultCmd == node && !slices.Contains(ctx.Args, node.Name) {
		typed.Node = node.Parent
	}
	return command, typed
}

// line returns what to type for the command.
func (c commandNode) line() string {
	if c.Parent == nil {
		return c.Name
	}
	return commandNode{c.Parent}.line() + " " + c.Name
}

// missing says what has to follow the command.
func (c commandNode) missing() string {
	arguments := c.Positional
	if c.DefaultCmd != nil {
		arguments = c.DefaultCmd.Positional
	}
	for _, argument := range arguments {
		if argument.Required {
			return fmt.Sprintf("%s needs %s: %s", c.line(), argument.Summary(), strings.TrimSuffix(argument.Help, "."))
		}
	}
	var names []string
	for _, child := range c.Children {
		names = append(names, child.Name)
	}
	return fmt.Sprintf("%s needs a subcommand. Add one of: %s", c.line(), strings.Join(names, ", "))
}

// quotedWords returns the last parsed value and the words after it, in quotes. It returns "" if that value cannot contain spaces.
func quotedWords(ctx *kong.Context, word string) string {
	last := ctx.Path[len(ctx.Path)-1]
	value := last.Positional
	if last.Flag != nil {
		value = last.Flag.Value
	}
	rest := last.Remainder()
	if value == nil || len(rest) == 0 || rest[0] != word || len(rest) >= len(ctx.Args) || !takesSpaces(value) {
		return ""
	}
	words := ctx.Args[len(ctx.Args)-len(rest)-1:]
	end := slices.IndexFunc(words, func(w string) bool { return strings.HasPrefix(w, "-") && w != words[0] })
	if end < 0 {
		end = len(words)
	}
	flag, text := "", strings.Join(words[:end], " ")
	if last.Flag != nil {
		text = strings.TrimPrefix(text, "--"+last.Flag.Name+"=")
		flag = "--" + last.Flag.Name + " "
	}
	return flag + `"` + text + `"`
}

// takesSpaces reports whether a value may have spaces: texts, names, times and durations.
func takesSpaces(value *kong.Value) bool {
	kind := value.Target.Type()
	if kind.Kind() == reflect.Pointer { // an optional flag
		kind = kind.Elem()
	}
	if value.IsSlice() && value.Tag.Sep != ',' { // a repeated flag, such as --user
		kind = kind.Elem()
	}
	return value.Enum == "" && (kind.Kind() == reflect.String || kind == reflect.TypeFor[time.Duration]() || kind == reflect.TypeFor[parse.When]())
}
