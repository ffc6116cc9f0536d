package main

import (
	"testing"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/test/contract"
)

// TestReleasedFlags: scripts that run bench still work.
func TestReleasedFlags(t *testing.T) {
	parser := kong.Must(&commands{}, kong.Name("bench"))
	flags, variables := contract.CommandLines(parser.Model.Node)
	contract.Check(t, "../test/contract/testdata/bench.txt", append(flags, variables...))
}
