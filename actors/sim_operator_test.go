package actors

import (
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// simBanSession is the first of the sessions that stand for a waiting ban.
const simBanSession wire.SessionID = 1 << 41

// isBanSession reports whether a session stands for a waiting ban.
func isBanSession(id wire.SessionID) bool { return id >= simBanSession && id < simBanSession+1<<20 }

// simBan is an operator's ban of a user.
type simBan struct {
	user    board.UserID
	untilMs int64
	applied bool // durable
	// copies counts deliveries to a user actor; each may be written once. The simulated network repeats messages; nodes never resend a ban.
	copies       int
	writesBefore int // how often the user's row had been written before the request
}

// simJob is an operator's job.
type simJob struct {
	rect    board.Rect
	id      string
	durable bool
}

// simSavedTurnsEvery makes every third seed a board with saved turns.
const simSavedTurnsEvery = 3

func (w *world) drawSavedTurns() int {
	if w.seed%simSavedTurnsEvery != 0 {
		return 0
	}
	return []int{1, 2, 3, 6}[w.rand.IntN(4)]
}

// changeSettings asks for a change, sometimes on top of an old version.
func (w *world) changeSettings(n *simNode) {
	base := n.rules()
	next := *base.Settings()
	switch w.rand.IntN(11) {
	case 0:
		next.SavedTurns = w.drawSavedTurns()
		fallthrough
	case 1, 2:
		next.CooldownMs = []int64{0, 20, 100, 400, 1500, 4000}[w.rand.IntN(6)]
	case 3:
		next.Width, next.Height = 30+w.rand.IntN(150), 30+w.rand.IntN(150)
	case 4, 5:
		next.Frozen = !next.Frozen
	case 6:
		next.RegionSize, next.Regions = 100*(1+w.rand.IntN(3)), nil
	case 8, 9, 10:
		next, _ = w.drawRegionChange().Apply(next) // an impossible change leaves the settings as they are
	case 7:
		next.Protected = nil
		if w.chance(0.6) {
			next.Protected = []board.Rect{{X: w.rand.IntN(100), Y: w.rand.IntN(100), Width: 40, Height: 40}}
		}
	}
	w.submitSettings(n, base.Version(), next)
}

// drawRegionChange returns a split, a merge or a move. The node of a move may die later.
func (w *world) drawRegionChange() board.RegionChange {
	change := board.RegionChange{
		Action: []board.RegionAction{board.RegionSplit, board.RegionMerge, board.RegionMove}[w.rand.IntN(3)],
		Area:   board.Rect{X: w.rand.IntN(110), Y: w.rand.IntN(110), Width: 1 + w.rand.IntN(110), Height: 1 + w.rand.IntN(110)},
	}
	if w.chance(0.8) {
		change.Node = w.someNode().node.Address
	}
	return change
}

func (w *world) submitSettings(n *simNode, base uint64, next board.Settings) {
	n.writer.mailbox.put(settings.Change{Base: base, Next: next, By: "op", Why: "sim", Reply: func(r board.SettingsRecord, err error) {
		if err == nil {
			w.check.settingsAnswered(base, r)
		}
	}})
}

func (w *world) ban() {
	c := w.clients[w.rand.IntN(len(w.clients))]
	b := &simBan{user: c.id, writesBefore: w.check.written[c.id]}
	if w.chance(0.5) {
		b.untilMs = w.nowMs + w.between(50, 6000)
	}
	w.bans = append(w.bans, b)
	n := w.someNode()
	note := &store.BanNote{By: "op", AtMs: int64(len(w.bans))}
	n.sys.router.ToUser(c.id, user.SetBan{
		User: b.user, UntilMs: b.untilMs, Note: note, ReplyTo: user.SessionRef{Node: n.node.Address, Session: simBanSession + wire.SessionID(len(w.bans)-1)},
	})
}

// banAnswered checks that an accepted ban was durable.
func (w *world) banAnswered(a subscriber.Answered) {
	b := w.bans[a.Session-simBanSession]
	if a.Outcome.Verdict == board.VerdictAccepted && !b.applied && !w.check.mayHaveWrittenBan(b) {
		w.fail("I8", "ban of %s until %d answered, but not durable", b.user, b.untilMs)
	}
}

func (w *world) startJob() {
	j := &simJob{rect: board.Rect{X: w.rand.IntN(110), Y: w.rand.IntN(110), Width: 1 + w.rand.IntN(60), Height: 1 + w.rand.IntN(60)}}
	job := board.Job{Kind: "clear", By: "op", Why: "sim", Rect: j.rect, AtMs: w.nowMs}
	if w.chance(0.5) {
		job.Kind, job.SinceMs = "rollback", w.nowMs-w.rand.Int64N(5000)
		if w.chance(0.5) {
			job.User = w.clients[w.rand.IntN(len(w.clients))].id
		}
		if n := len(w.jobs); n > 0 && w.chance(0.4) && w.jobs[n-1].durable {
			job.Undoes = w.jobs[n-1].id
		}
	}
	w.jobs = append(w.jobs, j)
	w.someNode().sys.router.ToShard(board.OpsShard, shard.StartJob{
		Job: job,
		Reply: func(job board.Job, err error) {
			if err == nil {
				j.id, j.durable = job.ID, true
				w.check.jobDurable(j)
			}
		},
	})
}
