package model

import "github.com/placed-board/placed/board"

// This file has the operator's hold on the board's level.

// heldRelease is the release for which the operator holds the board. It knows heldLevel.
const heldRelease, heldLevel = "0.3.0", 1

// holdLevel restarts the node with the flag. That comes too late if the board has used a newer feature.
// A refused or interrupted request may have counted as such a use, so the model asks the node.
func (g *game) holdLevel() {
	g.tell("restart with --hold-level %s", heldRelease)
	g.node.HoldLevel(heldRelease)
	g.start()
	g.held = g.held || g.upgradeReport().Level <= heldLevel
}

func (g *game) finishUpgrade() {
	g.tell("finish the upgrade")
	send(g, true, func() (board.UpgradeReport, error) { return g.admin.FinishUpgrade(g.ctx, "") })
	g.held = false
}

func (g *game) upgradeReport() board.UpgradeReport { return must(g.admin.Status(g.ctx)).Upgrade }

func (g *game) readUpgrade(got, want *lines) {
	if report := g.upgradeReport(); report.HeldFor != "" {
		got.add("the board is held for %s (it can open the board: %t)", report.HeldFor, report.Level <= heldLevel)
	}
	if g.held {
		want.add("the board is held for %s (it can open the board: true)", heldRelease)
	}
}
