package main

import (
	_ "embed"
	"strings"
)

// versionFile holds the number of a release, such as 0.3.0. Between releases, it holds the next number with "-dev".
//
//go:embed VERSION
var versionFile string

// version returns the version of the program as Go writes versions, such as v0.3.0. The packages take their names from it.
func version() string { return "v" + strings.TrimSpace(versionFile) }
