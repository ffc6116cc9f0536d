package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const (
	// Cassandra warms up for this share of the rehearsal's time, but at most for warmUpMax.
	warmUpShare = 0.2
	warmUpMax   = 2 * time.Minute
	// warmUpPlacers is how many players place at once meanwhile.
	warmUpPlacers = 8
	// warmUpNonce is the nonce of their placements. The audit skips those.
	warmUpNonce = 1 << 62

	// The regions get the side resizedSide, in tiles, after the share resizeAfter of the time.
	resizedSide = 2 * board.BlockSize
	resizeAfter = 0.6
)

func (r *run) onCassandra() bool { return r.Node.Store == "cassandra" }

// startBalancer sends all people through HAProxy, if the board has several nodes.
func (r *run) startBalancer(ctx context.Context) error {
	if r.Node.Nodes < 2 {
		return nil
	}
	balancer, err := r.node.StartBalancer(ctx)
	if errors.Is(err, target.ErrNoBalancer) {
		r.Logf("%v, so all people use the first node", err)
		return nil
	}
	if err != nil {
		return err
	}
	r.balancer = balancer
	r.players = r.players.at(balancer.URL)
	return nil
}

// warmUpCassandra lets extra players place as fast as they can. Java compiles Cassandra's code while it runs,
// so a Cassandra that has just started is several times slower than during an event.
func (r *run) warmUpCassandra(ctx context.Context) error {
	if !r.onCassandra() {
		return nil
	}
	length := min(r.share(warmUpShare), warmUpMax)
	r.Logf("warming Cassandra up for %v", length)
	end := time.Now().Add(length)
	ctx, cancel := context.WithDeadline(ctx, end.Add(patience))
	defer cancel()
	var sent atomic.Int64
	return measure.Parallel(warmUpPlacers, warmUpPlacers, func(int) error {
		for time.Now().Before(end) {
			n := int(sent.Add(1))
			player := r.Players + r.count(r.Newcomers) + n
			request := r.request(r.count(r.Rate) + r.count(r.Newcomers) + n)
			request.Nonce = warmUpNonce
			if _, err := r.players.placer(player, r.players.token(player)).place(ctx, request); err != nil {
				if err := load.Sleep(ctx, retryAfter); err != nil {
					return fmt.Errorf("warm Cassandra up: %w", err)
				}
			}
		}
		return nil
	})
}

// resizeRegions changes the size of the regions once. Unlike the kill, that excuses no slow answer.
func (r *run) resizeRegions(ctx context.Context) error {
	if err := measure.TimerWait(ctx, r.start.Add(r.share(resizeAfter))); err != nil {
		return err
	}
	_ = r.timed("resizing the regions", func() error { // the report counts a failure
		current, err := r.admin.Settings(ctx)
		if err != nil {
			return err
		}
		patch := client.SettingsPatch{RegionSize: new(resizedSide)}
		_, err = r.admin.ChangeSettings(ctx, current.Version, patch, "rehearsal")
		return err
	})
	return nil
}
