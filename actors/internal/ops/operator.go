// Package ops carries out the requests of operators and moderators: settings, bans, jobs, and reports on the node.
// Begin with Operator.
//
// A request runs on the caller's goroutine. It reads the store directly, but sends each change to the actor that owns
// the state.
//
// The package uses these terms:
//   - A job writes many tiles in the background: a clear, a rollback, an undo, or a stamp, which paints a picture. The
//     ops shard stores and runs the jobs.
//   - A job's plan says which tiles the job would change. The methods named Plan... are dry runs. They return a
//     board.RollbackPlan for every kind of job. Its field Picture is the rectangle that a preview shows.
//   - The public past is the placements that everybody may see in the board's history. A rollback hides placements
//     from the public past, and its undo shows them again.
//   - An event is one round of painting. It ends with a clear of the whole board.
//   - An edge is a node that runs no shards or regions. It forwards requests to its owner, the node with the store.
//   - Upkeep is a change that the node makes by itself, without a person's request. The caller marks it in the context.
//   - A bulk action is one decision of a moderator that starts many jobs, such as a removal of many users' tiles. A job
//     names at most board.JobUsersMax users, so a large removal needs many jobs. The jobs that name users have one
//     shared plan, which covers all their users.
package ops

import (
	"cmp"
	"context"
	"fmt"

	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/query"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/services/history/sequencer"
	"github.com/placed-board/placed/store"
)

// Operator carries out what operators and moderators ask for. It does not check who asks.
// It is safe for concurrent use.
type Operator struct {
	node   *node.State
	router *router.Router
	peers  *membership.Peers
	health *membership.Health
	reader *query.Reader
	recent *sequencer.Recent // the placements of the last few minutes
}

// NewOperator returns the Operator of a node.
func NewOperator(
	n *node.State, r *router.Router, peers *membership.Peers, health *membership.Health, reader *query.Reader,
) *Operator {
	return &Operator{
		node: n, router: r, peers: peers, health: health, reader: reader,
		recent: sequencer.NewRecent(n.Store, reader.PublicRule()),
	}
}

// checkWrite returns an error if the store fails or is out of reach (CheckStore). It also returns an error if the node
// is unfit to store changes, as with a wrong clock (CheckWrite).
func (o *Operator) checkWrite() error { return cmp.Or(o.health.CheckStore(), o.health.CheckWrite()) }

// result is an actor's answer to a request that can fail.
type result[T any] struct {
	value T
	err   error
}

// askForChange asks an actor for a change, and waits for the answer. The function send must put reply into a message,
// and send that message. If ctx ends first, the change may still happen, so the error wraps board.ErrUnknown.
func askForChange[T any](ctx context.Context, send func(reply func(T, error))) (T, error) {
	r, err := node.Ask(ctx, func(reply func(result[T])) {
		send(func(value T, err error) { reply(result[T]{value, err}) })
	})
	if err != nil {
		return r.value, unknownOutcome(err)
	}
	return r.value, r.err
}

func unknownOutcome(err error) error { return fmt.Errorf("actors: %w: %w", board.ErrUnknown, err) }

// SettingsHistory returns every version of the settings, ascending, with who made it, when and why.
func (o *Operator) SettingsHistory(ctx context.Context) ([]board.SettingsRecord, error) {
	return store.ReadSettings(ctx, o.node.Store, 1) // from version 1 on
}

// ChangeSettings stores a new version of the settings. baseVersion is the version that the caller has edited. If a
// newer version exists, it returns the newest record and board.ErrConflict. For invalid settings, the error says why.
func (o *Operator) ChangeSettings(
	ctx context.Context, baseVersion uint64, next board.Settings, by, why string,
) (board.SettingsRecord, error) {
	if err := o.checkWrite(); err != nil {
		return board.SettingsRecord{}, err
	}
	return askForChange(ctx, func(reply func(board.SettingsRecord, error)) {
		message := settings.Change{
			Base: baseVersion, Next: next, By: by, Why: why, Upkeep: upkeep.Is(ctx), Reply: reply,
		}
		o.node.Env.Send(o.router.Local.Settings, message)
	})
}
