package measure

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"
)

const (
	childExitTimeout = 20 * time.Second // then a child that was told to exit is killed
	childLineBytes   = 1 << 20          // longest line of output
	childLineQueue   = 16               // unread lines; more are dropped
)

// Child is a helper process: a copy of this binary, or a server. A copy exits when its standard input closes, so it never outlives
// its parent.
type Child struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	output chan string   // lines of its standard output
	done   chan struct{} // closed when it has ended
	err    error         // how it ended; read after done
}

// StartSelf starts this same binary with the arguments.
func StartSelf(args ...string) (*Child, error) {
	binary, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this binary: %w", err)
	}
	return StartChild(exec.Command(binary, args...))
}

// StartChild starts the command. Child.Call reads its standard output. Its standard error is by default that of this process.
func StartChild(cmd *exec.Cmd) (*Child, error) {
	if cmd.Stderr == nil {
		cmd.Stderr = os.Stderr
	}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", cmd.Path, err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", cmd.Path, err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", cmd.Path, err)
	}
	c := &Child{cmd: cmd, stdin: stdin, output: make(chan string, childLineQueue), done: make(chan struct{})}
	go c.read(stdout)
	return c, nil
}

func (c *Child) read(stdout io.Reader) {
	defer close(c.done)
	lines := bufio.NewScanner(stdout)
	lines.Buffer(nil, childLineBytes)
	for lines.Scan() {
		select {
		case c.output <- lines.Text():
		default: // drop lines that nobody reads, such as a server's log
		}
	}
	c.err = c.cmd.Wait()
	close(c.output)
}

// PID returns the process ID.
func (c *Child) PID() int { return c.cmd.Process.Pid }

// Done is closed when the process has ended.
func (c *Child) Done() <-chan struct{} { return c.done }

// Call sends request as a line of JSON, and decodes the next line of output into reply. A nil argument skips that step.
func (c *Child) Call(ctx context.Context, request, reply any) error {
	if request != nil {
		line, err := json.Marshal(request)
		if err != nil {
			return fmt.Errorf("write to child: %w", err)
		}
		if _, err := c.stdin.Write(append(line, '\n')); err != nil {
			return fmt.Errorf("write to child: %w", err)
		}
	}
	if reply == nil {
		return nil
	}
	select {
	case line, ok := <-c.output:
		if !ok {
			return fmt.Errorf("child ended without an answer: %w", errors.Join(c.err, io.ErrUnexpectedEOF))
		}
		if err := json.Unmarshal([]byte(line), reply); err != nil {
			return fmt.Errorf("answer of child %q: %w", line, err)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for child: %w", ctx.Err())
	}
}

// Close closes the child's standard input and waits for it to exit. It kills the child after childExitTimeout.
func (c *Child) Close() error {
	_ = c.stdin.Close() // an error means it has ended already
	return c.wait()
}

// Stop sends a signal, and then waits like Close. Use it for servers.
func (c *Child) Stop(signal os.Signal) error {
	if err := c.cmd.Process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("stop child: %w", err)
	}
	return c.wait()
}

func (c *Child) wait() error {
	select {
	case <-c.done:
	case <-time.After(childExitTimeout):
		_ = c.cmd.Process.Kill()
		<-c.done
		return fmt.Errorf("%s did not end within %v and was killed", c.cmd.Path, childExitTimeout)
	}
	return c.err
}
