package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/rehearsal"
)

type lossCommand struct {
	binaryFlag
	resultsFlag
	Players    int           `help:"Players of the small board. The large one has ten times as many." default:"104000"`
	Placements int64         `help:"Earlier placements of the small board. The large one has ten times as many." default:"1600000"`
	Side       int           `help:"Width and height of both boards, in tiles." default:"2000"`
	Rate       float64       `help:"Placements per second on each board." default:"333"`
	Duration   time.Duration `help:"How long people place with the backup. 0s leaves only the losses of the small board." default:"10m"`
	Boards     string        `help:"Keep the painted boards in this folder. Later runs start from copies of them." placeholder:"DIR"`
	Kills      int           `help:"How often the small board loses its server. The large one loses it once." default:"20"`
	BanKills   int           `help:"How often the small board also loses it while the operator bans." default:"10"`
}

func (c *lossCommand) Run(ctx context.Context, out *output) error {
	config := rehearsal.Config{
		Node: target.Options{Binary: c.Placed}, BoardDir: c.Boards, Side: c.Side, Players: c.Players, Names: c.Players / 10,
		Placements: c.Placements, Rate: c.Rate, Duration: max(c.Duration, 2*rehearsal.Cooldown), Logf: out.logf,
	}
	if err := config.Validate(); err != nil { // all runs together may outlast the cooldown
		return usageError(err)
	}
	if c.Kills < 1 || c.Duration != 0 && c.Duration < time.Second {
		return usageError(errors.New("kills must be at least 1, and the duration 0s or at least 1s"))
	}
	if c.BanKills < 0 {
		return usageError(errors.New("ban-kills must not be negative"))
	}
	out.results, config.Duration = c.Results, c.Duration
	report := out.start(fmt.Sprintf("%g placements a second for %v on each of two boards; SeaweedFS on loopback", c.Rate, c.Duration))
	if err := rehearsal.Loss(ctx, config, c.Kills, c.BanKills, report); err != nil {
		return err
	}
	return out.finish(report)
}
