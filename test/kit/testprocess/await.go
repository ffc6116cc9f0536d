package testprocess

import (
	"context"
	"fmt"
	"regexp"
	"syscall"
	"time"
)

// Await pauses between two checks for 1 % of the time that it has waited, within these limits.
// So it notices a quick start at once, and takes little CPU time from a slow one.
const (
	pauseMin = 5 * time.Millisecond
	pauseMax = 100 * time.Millisecond
)

// lastResortTimeout is how long AwaitExit waits after SIGQUIT, and again after SIGKILL.
const lastResortTimeout = 5 * time.Second

// Await polls ok until it returns true. It fails if the process exits, the timeout passes or ctx ends before that.
// The error has the process's output, and what, which describes the condition: "the node to be ready".
// The context of ok ends with the timeout.
func (p *Process) Await(ctx context.Context, timeout time.Duration, what string, ok func(context.Context) bool) error {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("timed out after %v", timeout))
	defer cancel()
	began := time.Now()
	for {
		wasRunning := p.Running() // read first, so that ok gets one check after the exit
		if ok(ctx) {
			return nil
		}
		if !wasRunning {
			return fmt.Errorf("wait for %s: the process exited unexpectedly: %s", what, p.Report())
		}
		pause := min(max(time.Since(began)/100, pauseMin), pauseMax)
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w: %s", what, context.Cause(ctx), p.Report())
		case <-time.After(pause):
		}
	}
}

// AwaitOutput waits until Stdout matches a regular expression, and returns the match and its groups.
// It fails as Await does.
func (p *Process) AwaitOutput(ctx context.Context, timeout time.Duration, pattern string) (match []string, err error) {
	expression := regexp.MustCompile(pattern)
	err = p.Await(ctx, timeout, "the output "+pattern, func(context.Context) bool {
		match = expression.FindStringSubmatch(p.Stdout.String())
		return match != nil
	})
	return match, err
}

// AwaitExit waits until the process has exited, and returns its exit code. That is -1 if a signal ended it.
// After the timeout, it kills the process and fails. The error then shows where a Go program was stuck.
func (p *Process) AwaitExit(timeout time.Duration) (code int, err error) {
	if p.exitsWithin(timeout) {
		return p.State().ExitCode(), nil
	}
	_ = p.Signal(syscall.SIGQUIT) // a Go program prints its goroutines, and exits
	if !p.exitsWithin(lastResortTimeout) {
		_ = p.Signal(syscall.SIGKILL)
		p.exitsWithin(lastResortTimeout)
	}
	return -1, fmt.Errorf("no exit within %v: %s", timeout, p.report(goroutinesBytes))
}

func (p *Process) exitsWithin(timeout time.Duration) bool {
	select {
	case <-p.exited:
		return true
	case <-time.After(timeout):
		return false
	}
}
