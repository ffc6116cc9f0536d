package cmdline

import (
	"os"
	"slices"

	"github.com/alecthomas/kong"
)

// GivenFlags returns the names of the flags that are set on the command line or in the environment.
func GivenFlags(parsed *kong.Context) map[string]bool {
	given := map[string]bool{}
	for _, flag := range parsed.Flags() {
		given[flag.Name] = slices.ContainsFunc(flag.Envs, func(name string) bool { return os.Getenv(name) != "" }) ||
			slices.ContainsFunc(parsed.Path, func(p *kong.Path) bool { return p.Flag == flag })
	}
	return given
}
