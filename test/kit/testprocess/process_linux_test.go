//go:build integration

package testprocess

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testwait"
)

// timeout only ends a test that hangs.
const timeout = time.Minute

// idle is the end of a script that prints "ready", and then waits for signals for two minutes.
const idle = "echo ready; for i in $(seq 12000); do sleep 0.01; done"

func shell(script string) *exec.Cmd { return exec.Command("sh", "-c", script) }

// startReady starts a command, and waits until it has printed "ready".
func startReady(t testing.TB, cmd *exec.Cmd, endSignal syscall.Signal) *Process {
	t.Helper()
	p := Start(t, cmd, endSignal)
	if _, err := p.AwaitOutput(t.Context(), timeout, "ready"); err != nil {
		t.Fatal(err)
	}
	return p
}

func never(context.Context) bool { return false }

func wantError(t *testing.T, err error, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, want an error with %q", err, text)
		}
	}
}

// A server that cannot start must fail its test at once, and say why.
func TestEarlyExitEndsAWait(t *testing.T) {
	p := Start(t, shell("echo starting; echo port in use >&2; exit 3"), syscall.SIGKILL)
	err := p.Await(t.Context(), timeout, "an answer", never)
	wantError(t, err, "an answer", "exited unexpectedly", "exit status 3", "starting", "port in use")
}

func TestWaitTimesOut(t *testing.T) {
	p := startReady(t, shell(idle), syscall.SIGKILL)
	err := p.Await(t.Context(), time.Millisecond, "an answer", never)
	wantError(t, err, "timed out after 1ms", "is running", "ready")
}

func TestOutputCountsAfterTheExit(t *testing.T) {
	p := Start(t, shell("echo port 80"), syscall.SIGKILL)
	<-p.Exited()
	match, err := p.AwaitOutput(t.Context(), timeout, `port (\d+)`)
	if err != nil || match[1] != "80" {
		t.Errorf("got %q, %v, want the port", match, err)
	}
}

// A test that restarts a server can keep one log for all runs.
func TestRunsShareABuffer(t *testing.T) {
	log := &testlog.Buffer{}
	var p *Process
	for _, script := range []string{"echo first", "echo second >&2"} {
		cmd := shell(script)
		cmd.Stdout, cmd.Stderr = log, log
		p = Start(t, cmd, syscall.SIGKILL)
		<-p.Exited()
	}
	if report := p.Report(); strings.Count(report, "first\nsecond\n") != 1 {
		t.Errorf("want the output of both runs once, got %q", report)
	}
}

func TestStopWantsACleanExit(t *testing.T) {
	clean := startReady(t, shell("trap 'exit 0' TERM; "+idle), syscall.SIGKILL)
	if err := clean.Stop(timeout); err != nil {
		t.Error(err)
	}
	failing := startReady(t, shell("trap 'exit 4' TERM; "+idle), syscall.SIGKILL)
	wantError(t, failing.Stop(timeout), "exit status 4")
}

func TestStuckProcessSaysWhere(t *testing.T) {
	p := startReady(t, shell("trap '' TERM; trap 'echo stuck here; exit 2' QUIT; "+idle), syscall.SIGKILL)
	wantError(t, p.Stop(time.Millisecond), "no exit within 1ms", "stuck here")
}

func TestReportHasTheStartOfACrash(t *testing.T) {
	p := Start(t, shell("echo 'panic: the cause' >&2; seq 5000 >&2"), syscall.SIGKILL)
	<-p.Exited()
	report := p.Report()
	if !strings.Contains(report, "panic: the cause") || strings.Contains(report, "\n2000\n") {
		t.Errorf("want the cause of the crash without its middle, got %q", report)
	}
}

// failedTest is a test that has failed. It records what is logged.
type failedTest struct {
	testing.TB
	logged string
}

func (f *failedTest) Failed() bool    { return true }
func (f *failedTest) Log(args ...any) { f.logged += fmt.Sprint(args...) }

func TestEndOfAFailedTest(t *testing.T) {
	failed := &failedTest{}
	t.Run("the test", func(t *testing.T) {
		failed.TB = t
		startReady(failed, shell("trap 'echo got TERM; exit 0' TERM; "+idle), syscall.SIGTERM)
	})
	if !strings.Contains(failed.logged, "exit status 0") || !strings.Contains(failed.logged, "got TERM") {
		t.Errorf("want the exit and the last output in the log, got %q", failed.logged)
	}
}

// A test that is killed or times out must leave no server behind.
func TestChildDiesWithTheTestProcess(t *testing.T) {
	const parentVariable = "TEST_PROCESS_PARENT"
	if os.Getenv(parentVariable) != "" {
		child := Start(t, exec.Command("sleep", "120"), syscall.SIGKILL)
		fmt.Println("child", child.PID())
		<-child.Exited()
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), parentVariable+"=1")
	parent := Start(t, cmd, syscall.SIGKILL)
	match, err := parent.AwaitOutput(t.Context(), timeout, `child (\d+)\n`)
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.Kill(); err != nil {
		t.Fatal(err)
	}
	testwait.Within(timeout)(t, "the child to die", func() bool {
		stat, err := os.ReadFile("/proc/" + match[1] + "/stat")
		return err != nil || strings.Contains(string(stat), "(sleep) Z") // Z: dead, but not reaped yet
	})
}
