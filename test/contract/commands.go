package contract

import (
	"fmt"
	"slices"

	"github.com/alecthomas/kong"
)

// CommandLines returns what can be typed after a command, and the environment variables that stand for flags.
// It leaves out hidden flags.
func CommandLines(command *kong.Node) (flags, variables []string) {
	path := command.FullPath()
	if command.DefaultCmd != nil {
		flags = append(flags, path+" means "+command.DefaultCmd.FullPath())
	}
	for _, child := range command.Children {
		f, v := CommandLines(child)
		flags, variables = append(flags, f...), append(variables, v...)
	}
	if !command.Leaf() {
		return flags, variables
	}
	flags = append(flags, path)
	for i, argument := range command.Positional {
		line := fmt.Sprintf("%s ARGUMENT%d", path, i+1)
		flags = append(flags, line)
		if !argument.Required {
			flags = append(flags, line+", optional")
		}
	}
	for _, flag := range slices.Concat(command.AllFlags(true)...) {
		flags = append(flags, flagLines(path, flag)...)
		for _, variable := range flag.Envs {
			variables = append(variables, fmt.Sprintf("%s is %s --%s", variable, path, flag.Name))
		}
	}
	return flags, variables
}

func flagLines(command string, flag *kong.Flag) []string {
	line := command + " --" + flag.Name
	lines := []string{line}
	if !flag.IsBool() {
		lines = []string{line + " VALUE"}
	}
	if flag.Short != 0 {
		lines = append(lines, fmt.Sprintf("%s -%c", command, flag.Short))
	}
	for _, alias := range flag.Aliases {
		lines = append(lines, command+" --"+alias+" means --"+flag.Name)
	}
	if flag.Enum != "" {
		for value := range flag.EnumMap() {
			if value != "" {
				lines = append(lines, line+" "+value)
			}
		}
	}
	return lines
}
