// Package testprocess runs the programs that keep running beside a test, such as servers. It collects their output,
// waits for conditions, and ends them. On Linux, they also end when the test's own process dies.
//
// Begin with Start. Use Launch if there is no test, or if the caller restarts the program and cleans up itself.
// A command that only runs to its end needs neither: use os/exec.
package testprocess

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testlog"
)

const (
	// exitTimeout is how long Kill and the end of a test wait for a process to exit. After that, they report an error.
	exitTimeout = time.Minute
	// pipeTimeout is how long the output is read after the exit. Children of the process may keep its pipes open.
	pipeTimeout = 10 * time.Second
)

// Process is one run of a program. Its methods are safe for concurrent use.
type Process struct {
	// Stdout and Stderr hold the output so far. If the command already had a testlog.Buffer for a stream, it is that
	// buffer. If the command had another writer, such as a file, the output goes only there.
	Stdout, Stderr *testlog.Buffer

	cmd    *exec.Cmd
	exited chan struct{}
}

// Start runs cmd until the test ends, and logs its output if the test fails.
//
// The process gets endSignal when the test ends or the test's process dies. Pass SIGTERM if the program has to stop
// children of its own, as nginx does, and otherwise SIGKILL.
func Start(t testing.TB, cmd *exec.Cmd, endSignal syscall.Signal) *Process {
	t.Helper()
	p, err := launch(cmd, endSignal)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.end(endSignal, exitTimeout); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Log(p.Report())
		}
	})
	return p
}

// Launch starts cmd. The caller must end the process, for example with Stop or Kill.
func Launch(cmd *exec.Cmd) (*Process, error) { return launch(cmd, syscall.SIGKILL) }

func launch(cmd *exec.Cmd, deathSignal syscall.Signal) (*Process, error) {
	p := &Process{
		Stdout: collect(&cmd.Stdout),
		Stderr: collect(&cmd.Stderr),
		cmd:    cmd,
		exited: make(chan struct{}),
	}
	cmd.WaitDelay = cmp.Or(cmd.WaitDelay, pipeTimeout)
	SignalOnParentDeath(cmd, deathSignal)

	started := make(chan error)
	go func() {
		// Linux sends the death signal when the thread that started the child ends. The lock keeps that thread alive.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		started <- err
		if err != nil {
			return
		}
		_ = cmd.Wait() // State has the result
		close(p.exited)
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start %s: %w", filepath.Base(cmd.Path), err)
	}
	return p, nil
}

// collect returns the buffer for one output stream of a command. It connects a stream that has no writer yet.
func collect(stream *io.Writer) *testlog.Buffer {
	if buffer, ok := (*stream).(*testlog.Buffer); ok {
		return buffer
	}
	buffer := &testlog.Buffer{}
	if *stream == nil {
		*stream = buffer
	}
	return buffer
}

// String names the process in messages, such as "nginx (pid 12)".
func (p *Process) String() string {
	return fmt.Sprintf("%s (pid %d)", filepath.Base(p.cmd.Path), p.PID())
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Exited is closed when the process has exited and its output is complete.
func (p *Process) Exited() <-chan struct{} { return p.exited }

// Running reports whether the process has not exited yet. A paused process counts as running.
func (p *Process) Running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// State waits until the process has exited, and returns how it ended.
func (p *Process) State() *os.ProcessState {
	<-p.exited
	return p.cmd.ProcessState
}

// Signal sends a signal, and returns at once. If the process has exited, the error is os.ErrProcessDone.
func (p *Process) Signal(signal os.Signal) error { return p.cmd.Process.Signal(signal) }

// Kill sends SIGKILL, and waits until the process has exited. It does nothing if the process has exited before.
func (p *Process) Kill() error { return p.end(syscall.SIGKILL, exitTimeout) }

// Stop sends SIGTERM, and waits as AwaitExit does. Any exit code but 0 is an error, even that of an earlier exit.
func (p *Process) Stop(timeout time.Duration) error {
	if err := p.end(syscall.SIGTERM, timeout); err != nil {
		return err
	}
	if !p.State().Success() {
		return fmt.Errorf("no clean exit after SIGTERM: %s", p.Report())
	}
	return nil
}

// end sends a signal if the process still runs, and waits for its exit.
func (p *Process) end(signal syscall.Signal, timeout time.Duration) error {
	if !p.Running() {
		return nil
	}
	if err := p.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("signal %s: %w", p, err)
	}
	_, err := p.AwaitExit(timeout)
	return err
}
