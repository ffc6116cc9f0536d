package main

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
)

// numberConstant matches a constant such as RETRY_MS in a bundle that is not minified. esbuild declares it with var.
var numberConstant = regexp.MustCompile(`(?m)^var ([A-Z][A-Z0-9_]* = [-0-9.e */]+;\n)`)

// malformedReason matches the reason for which a decoder refuses a message, in a bundle that is not minified.
var malformedReason = regexp.MustCompile(`new Malformed\("[^"]*"\)`)

// shrinkBundle rewrites a bundle so that it begins with its numeric constants, declared with const.
// esbuild inlines only the constants that precede all other statements of a file, even its imports.
// Inlining them all saves a kilobyte after gzip. If the code assigns to such a name, esbuild reports an error.
//
// It also drops the decoders' reasons. No player reads them, and the console's stack trace still shows the line.
func shrinkBundle(name string) error {
	script, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	script = malformedReason.ReplaceAll(script, []byte("new Malformed()"))
	var hoisted bytes.Buffer
	for _, match := range numberConstant.FindAllSubmatch(script, -1) {
		fmt.Fprintf(&hoisted, "const %s", match[1])
	}
	hoisted.Write(numberConstant.ReplaceAll(script, nil))
	return os.WriteFile(name, hoisted.Bytes(), 0o644)
}
