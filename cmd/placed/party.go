package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/desktop"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// A new party's board has the values of the desk's preset "A party".
const (
	partySide     = 50 // tiles
	partyCooldown = 5 * time.Second
)

const (
	// partyTimeout is how long a start waits for a running party to answer or to stop. Then it fails.
	partyTimeout = time.Minute
	// partyRetryEvery is the pause between its attempts.
	partyRetryEvery = 250 * time.Millisecond
)

// partyCommand is placed party. It has no flags: the host changes the board on the desk.
type partyCommand struct{}

// Run serves this user's party until the process is told to stop or its window closes.
func (partyCommand) Run(ctx context.Context, s *terminal.Streams) error {
	ignored, err := unsetVariables()
	if err != nil {
		return err
	}
	if len(ignored) > 0 {
		fmt.Fprintf(s.Err, "The party ignores %s. To use variables, run placed serve.\n", strings.Join(ignored, ", "))
	}
	userData, err := desktop.DataDir()
	if err != nil {
		return err
	}
	ctx, stop := surviveClosedTerminal(ctx)
	defer stop()
	p := party{
		dir:         filepath.Join(userData, "placed", "party"),
		address:     netip.IPv4Unspecified(),
		firstPorts:  partyPorts{Players: 8080, Operators: 8081},
		openBrowser: desktop.OpenBrowser,
	}
	return p.run(ctx, s)
}

// party is an ordinary node that chooses its own flags.
type party struct {
	dir         string     // the node's data directory
	address     netip.Addr // of the players' listener
	firstPorts  partyPorts // what the first start tries
	openBrowser func(link string) error
}

// launcherDir has the party's ports and its lock. The node's own lock would not do, because a reset releases it.
func (p *party) launcherDir() string { return filepath.Join(p.dir, "launcher") }

// run serves the party. If another process does that already, run only opens the host's page.
func (p *party) run(ctx context.Context, s *terminal.Streams) error {
	if err := safefile.MkdirAll(p.launcherDir(), 0o700); err != nil {
		return fmt.Errorf("create the party's folder: %w", err)
	}
	waiting, cancel := context.WithTimeout(ctx, partyTimeout)
	defer cancel()
	for waiting.Err() == nil {
		lock, err := pebble.Lock(p.launcherDir())
		if err == nil {
			return errors.Join(p.serve(ctx, s), lock.Close())
		}
		if !errors.Is(err, store.ErrLocked) {
			return err
		}
		time.Sleep(partyRetryEvery) // the other process may be starting or stopping
		const headline = "The party is already running in another window. Close this one when your page has opened."
		if p.welcome(waiting, s, headline) == nil {
			return nil
		}
	}
	return errors.New("the party runs in another window, but does not answer: close that window, and try again")
}

// serve runs the node until ctx ends. The caller holds the party's lock.
func (p *party) serve(ctx context.Context, s *terminal.Streams) error {
	ports, err := p.choosePorts(s)
	if err != nil {
		return err
	}
	quiet := &terminal.Streams{Out: io.Discard, Err: s.Err}
	flags, err := parseServe(ctx, quiet,
		"--data-dir="+p.dir,
		"--listen="+netip.AddrPortFrom(p.address, ports.Players).String(),
		"--admin-listen="+netip.AddrPortFrom(loopback4, ports.Operators).String(),
		fmt.Sprint("--width=", partySide), fmt.Sprint("--height=", partySide), "--cooldown="+partyCooldown.String(),
		"--log-level=warn", "--backup-to="+serve.NoBackup,
	)
	if err != nil {
		return err
	}
	flags.IsParty = true
	running, stopWelcome := context.WithCancel(ctx)
	welcome := sync.OnceFunc(func() { // the node listens again after a reset
		const headline = "The party is running. Closing this window stops it, and the next start continues it."
		err := p.welcome(running, s, headline)
		if err != nil && running.Err() == nil {
			fmt.Fprintf(s.Err, "WARNING: cannot find the host's link: %s\n", terminal.ErrorText(err))
		}
	})
	var welcoming sync.WaitGroup
	defer welcoming.Wait()
	defer stopWelcome() // a node that has failed must not wait for the browser
	err = flags.RunNode(ctx, flags.Logger(s), func(n *node.Node) {
		flags.AnnounceSignIn(quiet, n.Server(), n.PageURL()) // writes serve.HostLinkFile
		welcoming.Go(welcome)
	})
	if errors.Is(err, store.ErrLocked) {
		return fmt.Errorf("another placed uses the party's board in %s: stop it, and try again", p.dir)
	}
	return err
}
