package democluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// reportedLinesMax is how many lines from the end of its log explain why a node has failed.
const reportedLinesMax = 20

// process is the child process of one node.
type process struct {
	cmd       *exec.Cmd
	logFile   string
	addresses Addresses
	unlinked  chan struct{} // closed when the child has closed its link, and all its calls have returned
}

// startProcess starts a child, and waits until it listens. The end of ctx kills the child.
func startProcess(ctx context.Context, config *Config, setup Setup, store *storeService) (*process, error) {
	p := &process{
		cmd:      exec.CommandContext(ctx, config.Command[0], config.Command[1:]...),
		logFile:  filepath.Join(setup.Dir, "log"),
		unlinked: make(chan struct{}),
	}
	if err := os.Mkdir(setup.Dir, 0o700); err != nil {
		return nil, err
	}
	log, err := os.Create(p.logFile)
	if err != nil {
		return nil, err
	}
	defer log.Close() // the child has its own copy

	// A killed node cannot delete its temporary files, so they belong in the demo's folder. Windows reads TMP.
	p.cmd.Env = slices.Concat(os.Environ(), config.Env, []string{"TMPDIR=" + setup.Dir, "TMP=" + setup.Dir})
	p.cmd.Stderr = log
	p.cmd.SysProcAttr = ownProcessGroup()
	link, err := pipesTo(p.cmd)
	if err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}

	service := &nodeService{setup: setup, listening: make(chan Addresses, 1)}
	go func() {
		defer close(p.unlinked)
		serveLink(link, service, store)
	}()
	select {
	case p.addresses = <-service.listening:
		return p, nil
	case <-p.unlinked:
		return nil, errors.Join(errors.New("it ended during its start"), p.wait())
	}
}

// wait waits until the process has ended. If it has failed, the error has the end of its log.
func (p *process) wait() error {
	<-p.unlinked
	err := p.cmd.Wait()
	if err == nil {
		return nil
	}
	log, _ := os.ReadFile(p.logFile) // without the log, the exit status has to do
	lines := strings.Split(strings.TrimSpace(string(log)), "\n")
	lines = lines[max(0, len(lines)-reportedLinesMax):]
	return fmt.Errorf("%w\n%s", err, strings.Join(lines, "\n"))
}
