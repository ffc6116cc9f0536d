package model

import (
	"fmt"
	"time"
)

// This file checks that a restored board leaves its continuous backup alone, whatever the node does by itself.

// rehearsalLength lets each of the node's frequent workers have a round.
const rehearsalLength = 11 * time.Second

// rehearse restores the continuous backup just before a plan falls due. Then it waits.
func (g *game) rehearse() {
	if !g.node.HasContinuousBackup() {
		return
	}
	p := g.planSoon(g.somePatches()...)
	g.tell("rehearse a restore of the continuous backup")
	check(g.node.Restore(Restore{}))
	g.addSettings(g.current())
	time.Sleep(time.Until(time.UnixMilli(p.due))) // so the model knows that the node carries the plan out at its start
	g.startNewEpoch()
	time.Sleep(rehearsalLength)
	g.eventually(func() {
		if status := must(g.admin.Status(g.ctx)).Backup; !status.Waiting {
			check(fmt.Errorf("the rehearsal writes to the backup: %+v", status))
		}
	})
}
