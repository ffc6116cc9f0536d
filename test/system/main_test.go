//go:build integration && unix

package system

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// binaries is the directory of the programs under test.
var binaries string

// placedBinary is the path of the normal build.
var placedBinary string

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	dir, err := os.MkdirTemp("", "placed-system-test-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	binaries = cmp.Or(os.Getenv("PLACED_SYSTEM_BINARIES"), dir) // the children of TestMutants share them, which saves linking
	if placedBinary, err = testprogram.Placed(binaries); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() {
		if startedRing != nil {
			_ = startedRing.Kill()
		}
		_ = cassandratest.RemoveShared()
	}()
	return m.Run()
}

// eventually polls ok until it returns true, and fails the test on a timeout.
func eventually(t testing.TB, timeout time.Duration, what string, ok func() bool) {
	t.Helper()
	if why := poll(timeout, func() string {
		if ok() {
			return ""
		}
		return "not yet"
	}); why != "" {
		t.Fatalf("waited %v for %s", timeout, what)
	}
}

// poll polls reason until it returns "". On a timeout, it returns the last reason.
func poll(timeout time.Duration, reason func() string) string {
	end := time.Now().Add(timeout)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		why := reason()
		if why == "" || time.Now().After(end) {
			return why
		}
		<-tick.C
	}
}

// oneLine reports whether text is exactly one line that is not empty.
func oneLine(text string) bool {
	return strings.TrimSpace(text) != "" && strings.Count(text, "\n") == 1 && strings.HasSuffix(text, "\n")
}

var (
	readFile  = testfile.Text
	writeFile = testfile.Write[string]
)
