package model

import (
	"io"
	"time"
)

// This file has the actions that stop the node.

// protectionDelay is how long a protection may take to reach the continuous backup.
const protectionDelay = 2 * time.Second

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
	b := g.snapshot()
	b.archive = g.download()
	g.backups = append(g.backups, b)
}

func (g *game) restore() { g.restoreOverBoard(pick(g, g.backups)) }

// restoreTwice tries one backup, and then another. In a scene, the second one is the newest.
func (g *game) restoreTwice() {
	second := pick(g, g.backups)
	g.restoreOverBoard(pick(g, filter(g.backups, func(b snapshot) bool { return b.at != second.at })))
	g.nextMoment()
	g.restoreOverBoard(second)
}

func (g *game) restoreOverBoard(b snapshot) {
	if b.archive == nil {
		return
	}
	if last(b.settings).hasDuePlan() && g.newestCorrection(b.currentStart()).hidden {
		return // no promise says whether the plan comes before the end of the event, which would drop it
	}
	g.tell("restore the backup of action %d", g.number(b.at))
	check(g.node.Restore(Restore{Archive: b.archive, OverBoard: true}))
	g.restoreHistory(b, g.history)
	g.startNewEpoch()
}

func (g *game) restoreExactly() { g.restoreOnly(Restore{OverBoard: true, Exact: true}) }

func (g *game) restoreIntoEmptyStore() { g.restoreOnly(Restore{}) }

// restoreOnly restores a backup in a way that keeps nothing newer.
func (g *game) restoreOnly(how Restore) {
	b := pick(g, g.backups)
	if b.archive == nil {
		return
	}
	g.tell("restore only the backup of action %d (--exact: %t)", g.number(b.at), how.Exact)
	how.Archive = b.archive
	check(g.node.Restore(how))
	g.goBack(b)
	g.addSettings(g.current())
	g.emptyContinuousBackup()
	g.startNewEpoch()
}

// move takes the board to an empty store, which changes nothing.
// Neither does losing a stopped server that has a continuous backup.
func (g *game) move() {
	g.tell("move to an empty store")
	archive := g.download() // also starts a node that has crashed
	if g.node.HasContinuousBackup() {
		archive = nil
	}
	if g.roll(2) == 1 { // the stopping node has to notice that, and send everything again
		g.emptyContinuousBackup()
	}
	check(g.node.Restore(Restore{Archive: archive}))
	g.addSettings(g.current())
	g.startNewEpoch()
}

// emptyContinuousBackup is also needed after the board has gone back by itself. It would be a second board there.
func (g *game) emptyContinuousBackup() {
	check(g.node.EmptyContinuousBackup())
	g.copies = nil
}

// protect notes that the current action is a protection.
func (g *game) protect() { g.protectedAt = g.now }

// awaitCopy gives the continuous backup the time to get all changes.
// They go with a protection, so the last one must be one.
func (g *game) awaitCopy() snapshot {
	if g.protectedAt != g.times[len(g.times)-2] {
		g.change(newTitle(g))
		g.nextMoment()
	}
	g.tell("wait for the continuous backup")
	for waits := true; waits; waits = g.recoverFromCrash() {
		time.Sleep(protectionDelay + g.pause)
	}
	s := g.snapshot()
	s.copyAt = time.Now().UnixMilli()
	return s
}

// noteCopy remembers a time for restore --at.
func (g *game) noteCopy() {
	if g.node.HasContinuousBackup() {
		g.copies = append(g.copies, g.awaitCopy())
	}
}

// restoreCopy restores an earlier copy, on a new server or over the board. Both keep the same.
func (g *game) restoreCopy() {
	c := pick(g, g.copies)
	if c.copyAt == 0 {
		return
	}
	how := Restore{At: time.UnixMilli(c.copyAt), OverBoard: g.roll(3) == 2}
	g.tell("restore the copy of action %d (over the board: %t)", g.number(c.at), how.OverBoard)
	check(g.node.Restore(how))
	g.restoreHistory(c, g.history)
	g.startNewEpoch()
	g.nextMoment()
	g.change(newTitle(g)) // until its first change, the board sends nothing
}

// loseServer loses a running server, with a tile that the continuous backup lacks.
func (g *game) loseServer() {
	if !g.node.HasContinuousBackup() {
		return
	}
	if g.crashIsComing { // a restart would send the tile
		g.tell("restart")
		g.start()
	}
	copied := g.awaitCopy()
	g.nextMoment()
	g.placeAs(g.somebody(), pick(g, g.openTiles()), g.colour())
	g.nextMoment()
	g.tell("lose the server, and restore the continuous backup")
	check(g.node.Restore(Restore{Unsent: true}))
	g.goBack(copied)
	g.addSettings(g.current())
	g.startNewEpoch()
}

func (g *game) copyDisk() {
	g.tell("stop, copy the disk, and start")
	d := g.snapshot()
	d.disk = must(g.node.CopyDisk())
	g.disks = append(g.disks, d)
	g.start()
}

// setDiskBack keeps even the epoch of that time. The derived files stay as they are now.
func (g *game) setDiskBack() {
	d := pick(g, g.disks)
	if d.disk == "" {
		return
	}
	g.tell("set the disk back to action %d", g.number(d.at))
	check(g.node.SetDiskBack(d.disk))
	g.goBack(d)
	g.emptyContinuousBackup()
	g.startNewEpoch()
}

// repairDisk restores a new backup over a disk that was set back. Here the replaced board is the older one.
func (g *game) repairDisk() {
	d := pick(g, g.disks)
	if d.disk == "" {
		return
	}
	g.tell("back up, set the disk back to action %d, and restore", g.number(d.at))
	archive := g.download()
	check(g.node.SetDiskBack(d.disk))
	check(g.node.Restore(Restore{Archive: archive, OverBoard: true}))
	g.restoreHistory(g.snapshot(), d.history)
	g.emptyContinuousBackup()
	g.startNewEpoch()
}

// reset keeps the settings, the people and their bans.
func (g *game) reset() {
	g.tell("reset the board")
	check(g.admin.Reset(g.ctx, must(g.admin.Status(g.ctx)).Epoch, ""))
	old := g.history
	g.history = history{created: g.now}
	g.addSettings(last(old.settings))
	g.settings[0] = g.keptSettings(g.current().decided, old) // the reset also remembers what was lifted
	g.startNewEpoch()
}

// startNewEpoch starts the node on a board that is new to listeners.
func (g *game) startNewEpoch() {
	g.loseReports()
	g.start()
	g.carryOutPlans()
	g.awaitJobs()
	g.listen()
}

// crash lets the node die in the middle of one of the next actions, or of the work that follows it.
func (g *game) crash() {
	g.crashIsComing = true
	g.node.CrashAfter(g.roll(8))
}
