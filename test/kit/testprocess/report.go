package testprocess

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/placed-board/placed/test/kit/testlog"
)

// A report has this many bytes from the end of each stream.
const (
	reportBytes     = 4000
	goroutinesBytes = 20_000 // if the process was asked to print its goroutines
)

// crashStart matches the first lines of a Go program's crash, which the end of its output may lack.
var crashStart = regexp.MustCompile(`(?m)^(panic|fatal error): (.*\n){1,40}`)

// Report describes the process for a failure message: its name, how it ended, and the end of its output.
func (p *Process) Report() string { return p.report(reportBytes) }

func (p *Process) report(tailBytes int) string {
	var text strings.Builder
	if p.Running() {
		fmt.Fprintf(&text, "%s is running", p)
	} else {
		fmt.Fprintf(&text, "%s ended with %v", p, p.State())
	}
	section := func(title, output string) {
		if output != "" {
			fmt.Fprintf(&text, "\n%s:\n%s", title, testlog.Tail(output, tailBytes))
		}
	}
	stderr := p.Stderr.String()
	if p.Stdout == p.Stderr {
		section("output", stderr)
	} else {
		section("standard output", p.Stdout.String())
		section("standard error", stderr)
	}
	if crash := crashStart.FindString(stderr); crash != "" {
		fmt.Fprintf(&text, "\nthe start of its crash:\n%s", crash)
	}
	return text.String()
}
