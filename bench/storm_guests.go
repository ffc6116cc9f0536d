package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/client"
)

const (
	// inviteSpare is how long invites outlast the planned storm. They then expire, even if bench was killed.
	inviteSpare = time.Hour
	// revokeTimeout bounds the revocation of all invites. After it, the rest stay valid until they expire.
	revokeTimeout = time.Minute
	// inviteReason appears in the moderators' log.
	inviteReason = "a load test"
)

// guests are the people of one storm on a board that strangers cannot join. The operator's token invites them.
type guests struct {
	admin  *client.Admin
	url    string        // of the board
	prefix string        // of their names
	stay   time.Duration // the planned length of the storm

	invites []client.Invitation
}

// invite creates count invites, signs in with each, and returns the tokens. Call revoke afterwards, even if it fails.
func (g *guests) invite(ctx context.Context, count int) ([]string, error) {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprintf("%s-%d", g.prefix, i)
	}
	expiresMs := time.Now().Add(g.stay + inviteSpare).UnixMilli()
	for batch := range slices.Chunk(names, client.InvitesAskedMax) {
		created, err := g.admin.CreateInvites(ctx, len(batch), batch, expiresMs, inviteReason)
		if err != nil {
			return nil, fmt.Errorf("invite the storm's users: %w", err)
		}
		g.invites = append(g.invites, created...)
	}
	// The first use of an invite is a commit to one journal. Parallel sign-ins would only make the nodes compete for it.
	var tokens []string
	for _, invite := range g.invites {
		signedIn, err := (&client.API{URL: g.url}).UseInvite(ctx, invite.Link, "")
		if err != nil {
			return nil, fmt.Errorf("sign in as %s: %w", invite.Name, err)
		}
		tokens = append(tokens, signedIn.Token)
	}
	return tokens, nil
}

// revoke ends all invites, also if ctx has ended.
func (g *guests) revoke(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), revokeTimeout)
	defer cancel()
	for batch := range slices.Chunk(g.invites, client.InvitesAskedMax) {
		var ids []string
		for _, invite := range batch {
			ids = append(ids, invite.ID)
		}
		if _, err := g.admin.RevokeInvites(ctx, ids, inviteReason); err != nil {
			return fmt.Errorf("revoke the storm's invites: %w", err)
		}
	}
	return nil
}

// adviseOnSignIn adds what to do if err says that the board keeps strangers out. It returns other errors as they are.
func (srv *server) adviseOnSignIn(err error) error {
	problem, ok := errors.AsType[*client.Problem](err)
	keptOut := ok && (problem.Status == http.StatusUnauthorized || problem.Status == http.StatusForbidden)
	if !keptOut || srv.admin != nil {
		return err
	}
	return fmt.Errorf("%w. Add --admin and PLACED_ADMIN_TOKEN, so that bench can invite its users", err)
}
