// Command parts divides the tests with the build tag integration into named parts. Begin reading at parts.go.
//
// In the root of the repository, `parts NAME` prints the arguments with which `go test` runs that part.
// They leave out the tests without a tag, which `go test ./...` runs.
package main

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: parts NAME")
		os.Exit(2)
	}
	args, err := arguments(".", os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "parts:", err)
		os.Exit(1)
	}
	fmt.Println(args)
}

// arguments returns the flag -run and the packages for one part of the tests below root. An empty part is an error.
func arguments(root, partName string) (string, error) {
	tests, err := findIntegrationTests(root)
	if err != nil {
		return "", err
	}
	var names []string
	counts := map[string]int{} // by package
	for _, t := range tests {
		if t.part() == partName {
			names = append(names, t.name)
			counts["./"+path.Dir(t.file)]++
		}
	}
	if len(names) == 0 {
		return "", fmt.Errorf("no test belongs to the part %q", partName)
	}
	// The packages with the most tests take longest, so they start first.
	packages := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(packages, func(a, b string) int { return counts[b] - counts[a] })
	return fmt.Sprintf("-run ^(%s)$ %s", strings.Join(names, "|"), strings.Join(packages, " ")), nil
}
