package actors

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// userActor is the shell around user.User.
type userActor struct {
	*shells
	core *user.User
}

// Receive implements actor.Actor.
func (a *userActor) Receive(ctx actor.Context) {
	defer a.node.Panics.Observe("user") // node.Process observes only the actors that it spawns itself
	switch m := ctx.Message().(type) {
	case *actor.Started:
		shard, userID := userOf(ctx.Self().GetId())
		a.core = user.New(userID, a.node.Self, a.generations[shard].Load(), a.userInstances.Add(1))
	case *actor.Restarting:
		a.node.Metrics.Restarts.WithLabelValues("user").Inc()
		shard, _ := userOf(ctx.Self().GetId())
		a.router.ToSubscribers(subscriber.RegisterAgain{Shard: shard}) // the restart loses the registered sessions
	case *actor.Stopping:
		toForward, effects := a.core.Leave()
		a.execute(ctx, effects)
		for _, m := range toForward {
			a.router.ToUser(a.core.ID(), m)
		}
	case user.Message:
		wallMs, _ := a.node.Clock.Now()
		a.execute(ctx, a.core.Receive(wallMs, m))
	}
}

// execute carries out the core's effects.
func (a *userActor) execute(ctx actor.Context, effects []user.Effect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case user.Answer:
			a.router.Answer(e.To, e.Outcome)
		case user.TellStatus:
			a.router.Status(e.To, e.Status)
		case user.RequestPlacement:
			if e.OnTurn != nil {
				e.OnTurn(e.Turn, e.RowBefore.AtMs) // tells the transport that the placement has passed the checks
			}
			ctx.Send(ctx.Parent(), e)
		case user.RequestRow, user.RequestBan, user.IdleReply:
			ctx.Send(ctx.Parent(), e)
		}
	}
}

// userOf returns the shard and the user in the ID of a user actor. In "shard-17/42/alice", they are 17 and "alice". The
// number in the middle only makes the ID unique.
func userOf(id string) (int, board.UserID) {
	parts := strings.SplitN(id, "/", 3)
	shard, err := strconv.Atoi(strings.TrimPrefix(parts[0], "shard-"))
	if err != nil || len(parts) != 3 {
		panic(fmt.Sprintf("actors: %q is not the id of a user actor", id))
	}
	return shard, board.UserID(parts[2])
}
