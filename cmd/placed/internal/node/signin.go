package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
)

const (
	// authTimeout bounds how long a starting node tries to store the sign-in mode.
	authTimeout = 10 * time.Second
	// authPollEvery is how often a node checks whether another node has changed the sign-in mode.
	authPollEvery = time.Second
)

// resolveAuth takes the sign-in mode from --auth, or else from the board.
// It stores a changed mode in the settings, for other nodes and later starts.
// An unchanged mode creates no new version.
func (n *Node) resolveAuth(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, authTimeout)
	defer cancel()
	asked := n.config.Auth
	if n.state.authApplied {
		asked = ""
	}
	for {
		settings := n.system.Reader.Settings()
		stored, err := people.StoredSignIn(ctx, n.wrappedStore, &settings.Settings)
		if err != nil {
			return err
		}
		mode := cmp.Or(asked, stored)
		if asked == "" {
			if err := n.configureAuth(&n.serverConfig, mode); err != nil {
				return terminal.Usagef("this board was last served with --auth=%s: %w; "+
					"or choose another way to sign in with --auth", mode, err)
			}
		}
		if mode == stored {
			break
		}
		next := settings.Settings
		next.SignIn = mode
		why := "started with --auth=" + mode
		_, err = n.system.Operator.ChangeSettings(ctx, settings.Version, next, ctl.Operator(""), why)
		if errors.Is(err, board.ErrConflict) {
			continue // the newest settings decide
		}
		if err != nil {
			return fmt.Errorf("change the sign-in mode to %s: %w", mode, err)
		}
	}
	n.state.authApplied = true
	return nil
}

// configureAuth sets a sign-in mode in a server's config, and checks the result.
func (n *Node) configureAuth(server *transport.Config, mode string) error {
	err := n.config.ConfigureAuth(server, mode)
	return errors.Join(err, server.Validate())
}

// Auth returns the sign-in mode with which the node serves.
func (n *Node) Auth() auth.Mode { return n.serverConfig.Auth }

// restartOnAuthChange returns the work of restarting the node after another node was started with another --auth.
// A node whose flags do not fit the new mode keeps the old one.
func (n *Node) restartOnAuthChange() worker.Worker {
	poll := func(ctx context.Context) error {
		mode, config := n.system.Reader.Settings().SignIn, n.serverConfig
		if mode == "" || mode == string(config.Auth) {
			return nil
		}
		if err := n.configureAuth(&config, mode); err != nil {
			return fmt.Errorf("restart it with flags that fit --auth=%s: %w", mode, err)
		}
		n.log.Info("the board's sign-in mode has changed: the node restarts", "auth", mode)
		n.requestRestart()
		<-ctx.Done()
		return nil
	}
	return worker.Worker{
		Name: "sign-in-mode", Outage: "the board's sign-in mode has changed, and this node keeps the old one",
		Delay: authPollEvery, Every: authPollEvery, Round: poll,
	}
}
