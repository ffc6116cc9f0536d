package model

import (
	"io"
	"slices"
)

// This file has the actions that stop the node.

// backup is an archive, with the model's history at that time.
type backup struct {
	history
	at      int64
	archive []byte
}

func (g *game) download() []byte {
	archive, _ := send(g, true, func() ([]byte, error) {
		body := must(g.admin.Backup(g.ctx))
		defer body.Close()
		return io.ReadAll(body)
	})
	return archive
}

func (g *game) backUp() {
	g.tell("back up")
	g.backups = append(g.backups, backup{g.clone(), g.now, g.download()})
}

// restore restores a backup over the board. That keeps the people, the reports and all newer moderation.
func (g *game) restore() {
	b := pick(g, g.backups)
	if b.archive == nil {
		return
	}
	g.tell("restore the backup of action %d", g.number(b.at))
	check(g.node.Restore(b.archive, true))
	replaced := g.history
	g.history = b.clone()
	has := func(id string) bool {
		return slices.ContainsFunc(g.decisions, func(d decision) bool { return d.id == id })
	}
	for _, d := range replaced.decisions {
		if !has(d.id) && (has(d.undoes) || d.hides != nil && g.fits(d.hides, replaced.created)) {
			g.decisions = append(g.decisions, d)
		}
	}
	for _, c := range replaced.groupChanges {
		if c.verb == handsOver && g.groupAt(c.group, b.at).dissolved {
			continue
		}
		if c.by == nil && !slices.Contains(g.groupChanges, c) && slices.Contains(g.groupIDs(), c.group) {
			g.groupChanges = append(g.groupChanges, c)
		}
	}
	g.startNewEpoch()
}

// fits reports whether a rollback on another board means the same on this one. An area belongs to one board and one event.
func (h *history) fits(s *selection, created int64) bool {
	return s.player != nil || created == h.created && s.since >= h.eventStart(s.until)
}

// move takes the board to an empty store, which changes nothing. Neither does losing a server that has a continuous backup.
func (g *game) move() {
	g.tell("move to an empty store")
	archive := g.download() // also starts a node that has crashed
	if g.node.HasContinuousBackup() {
		archive = nil
	}
	check(g.node.Restore(archive, false))
	g.startNewEpoch()
}

// reset keeps the settings, the people and their bans.
func (g *game) reset() {
	g.tell("reset the board")
	check(g.admin.Reset(g.ctx, must(g.admin.Status(g.ctx)).Epoch, ""))
	g.history = history{created: g.now, settings: []settings{g.current()}}
	g.startNewEpoch()
}

// startNewEpoch starts the node on a board that is new to listeners.
func (g *game) startNewEpoch() {
	g.loseReports()
	g.start()
	g.awaitJobs()
	g.listen()
}

// crash lets the node die in the middle of one of the next actions, or of the work that follows it.
func (g *game) crash() { g.node.CrashAfter(g.roll(8)) }
