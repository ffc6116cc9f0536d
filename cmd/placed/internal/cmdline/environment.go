package cmdline

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/internal/spelling"
)

// secretNames are the variables that hold secrets. They have no flags.
var secretNames = []string{
	"PLACED_ADMIN_TOKEN", "PLACED_METRICS_TOKEN", "PLACED_SESSION_KEY", "PLACED_JOIN_SECRET",
	"PLACED_CASSANDRA_PASSWORD", "PLACED_ACCOUNTS", "PLACED_JWT_SECRET", "PLACED_WEBHOOKS", "PLACED_CAPTCHA_SECRET",
}

// externalSecrets come from other systems, so spaces and quotes may be a part of them.
var externalSecrets = []string{"PLACED_CASSANDRA_PASSWORD", "PLACED_JWT_SECRET"}

// emptyFlags are the flags for which an empty variable means "none". Other empty variables count as unset.
var emptyFlags = []string{"admin-listen", "unlimited"}

// serviceVariable matches the variables that Kubernetes and Docker inject for a service called placed.
var serviceVariable = regexp.MustCompile(`^PLACED_(.*_)?(SERVICE_(HOST|PORT.*)|PORT|PORT_\d+_.*)$`)

// NormaliseEnvironment normalises the PLACED_ variables and returns the unknown ones.
// Env files often leave quotes, spaces or CRLF around values, and compose files set empty variables.
func NormaliseEnvironment(model *kong.Application) (unknown []string, err error) {
	flags := map[string]string{} // by variable
	for _, name := range secretNames {
		flags[name] = ""
	}
	err = kong.Visit(model, func(node kong.Visitable, next kong.Next) error {
		if flag, ok := node.(*kong.Flag); ok {
			for _, name := range flag.Envs {
				flags[name] = flag.Name
			}
		}
		return next(nil)
	})
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		if !strings.HasPrefix(name, "PLACED_") {
			continue
		}
		flag, known := flags[name]
		if !known {
			if !serviceVariable.MatchString(name) {
				unknown = append(unknown, name)
			}
			continue
		}
		normalised := strings.TrimRight(value, "\r\n")
		if !slices.Contains(externalSecrets, name) {
			normalised = unquote(value)
		}
		if normalised == "" && !slices.Contains(emptyFlags, flag) {
			err = errors.Join(err, os.Unsetenv(name))
		} else if normalised != value {
			err = errors.Join(err, os.Setenv(name, normalised))
		}
	}
	slices.Sort(unknown)
	return unknown, err
}

// noCredential is what the unit puts into a credential whose file is missing.
const noCredential = "none"

// UseCredentials makes systemd's credentials the defaults of the flags that name a file: the credential placed.tls-key is the file of
// --tls-key. It sets the flags' variables, unless they are set already.
func UseCredentials(model *kong.Application) error {
	dir := os.Getenv("CREDENTIALS_DIRECTORY")
	if dir == "" {
		return nil
	}
	return kong.Visit(model, func(node kong.Visitable, next kong.Next) error {
		flag, ok := node.(*kong.Flag)
		if !ok || flag.Tag.Type != "path" || len(flag.Envs) == 0 || os.Getenv(flag.Envs[0]) != "" {
			return next(nil)
		}
		path := filepath.Join(dir, "placed."+flag.Name)
		if content, _ := os.ReadFile(path); !exists(path) || string(content) == noCredential {
			return next(nil)
		}
		return next(os.Setenv(flag.Envs[0], path))
	})
}

// unquote returns a value without the spaces and the pair of quotes around it.
// The session key passes through it, so another result would sign everybody out.
func unquote(value string) string {
	value = strings.TrimSpace(value)
	if n := len(value); n >= 2 && value[0] == value[n-1] && (value[0] == '"' || value[0] == '\'') {
		return strings.TrimSpace(value[1 : n-1])
	}
	return value
}

// WarnUnknownVariables warns about unknown PLACED_ variables and suggests known ones.
// Every command warns about likely typos. Only `placed serve` warns about the other names, because other software may use the prefix too.
func WarnUnknownVariables(out io.Writer, command *kong.Node, unknown []string) {
	word := func(variable string) string {
		return strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(variable, "PLACED_")), "_", "-")
	}
	variables := map[string]string{} // keyed by the name in flag form, without PLACED_
	for _, name := range secretNames {
		variables[word(name)] = name
	}
	for _, flag := range slices.Concat(command.AllFlags(false)...) {
		for _, name := range flag.Envs {
			variables[word(name)] = name
		}
	}
	for _, name := range unknown {
		similar := spelling.Closest(word(name), slices.Sorted(maps.Keys(variables)))
		switch {
		case len(similar) > 0:
			suggestion := variables[similar[0]]
			fmt.Fprintf(out, "WARNING: the environment variable %s does nothing. Did you mean %s?\n", name, suggestion)
		case command.Name == "serve":
			fmt.Fprintf(out, "WARNING: the environment variable %s does nothing. placed serve --help lists the valid ones.\n", name)
		}
	}
}
