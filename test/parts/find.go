package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// test is a top-level function that `go test` runs.
type test struct {
	file string // relative to the root of the repository, with slashes
	name string
}

var testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)\w*)\(`)

// findIntegrationTests returns the tests below root that the build tag integration adds on this system.
func findIntegrationTests(root string) ([]test, error) {
	untagged, err := listTestFiles(root, "")
	if err != nil {
		return nil, err
	}
	all, err := listTestFiles(root, "integration")
	if err != nil {
		return nil, err
	}
	var tests []test
	for _, file := range all {
		if slices.Contains(untagged, file) {
			continue
		}
		source, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			return nil, err
		}
		for _, match := range testFunction.FindAllStringSubmatch(string(source), -1) {
			if match[1] != "TestMain" {
				tests = append(tests, test{file: file, name: match[1]})
			}
		}
	}
	return tests, nil
}

// testFilesFormat makes `go list` print the test files of a package, each with its path in the module, such as "/a/b".
const testFilesFormat = `{{$folder := slice .ImportPath (len .Module.Path)}}
{{range .TestGoFiles}}{{$folder}}/{{.}} {{end}}
{{range .XTestGoFiles}}{{$folder}}/{{.}} {{end}}`

// listTestFiles returns the test files that Go builds with these tags. Their paths are relative to root.
func listTestFiles(root, tags string) ([]string, error) {
	list := exec.Command("go", "list", "-find", "-tags", tags, "-f", testFilesFormat, "./...")
	list.Dir, list.Stderr = root, os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list the test files: %w", err)
	}
	var files []string
	for file := range strings.FieldsSeq(string(out)) {
		files = append(files, strings.TrimPrefix(file, "/"))
	}
	return files, nil
}
