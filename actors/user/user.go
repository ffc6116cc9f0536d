package user

import (
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
)

// Bounds of a user.
const (
	// waitingRequestsMax limits User.waitingRequests. More requests are refused as busy.
	waitingRequestsMax = 8
	// waitersMax limits placing.waiters: the sessions that wait for the answer to one placement. More are refused as
	// busy.
	waitersMax = 32
	// SessionsMax is how many sessions of a user get status updates. A further session replaces the oldest session.
	SessionsMax = 64
	// MaxClockSkewMs is how far the clocks of nodes may differ. It is added to a cooldown that another node started.
	MaxClockSkewMs = 250
	// bansMax is how many bans of one user can wait for their commit. More are refused as busy.
	bansMax = 8
	// BusyRetryMs is how long a client is told to wait after the answers "busy" and "unknown".
	BusyRetryMs = 250
	// StoreRetryMs is how long a refused client is told to wait if the store or this node is unavailable.
	StoreRetryMs = 1000
)

// User decides whether one person may place. It is the core of the user actor.
//
// Requests arrive as PlaceTile, through the user's shard. User answers retries from memory. If nothing forbids a new
// placement, User asks the shard to record the placement, and answers when the shard reports the result.
type User struct {
	id         board.UserID
	node       partition.Node
	generation uint64 // the shard's generation; see Shard.Generation
	instance   uint64 // identifies this core, so that it can ignore answers to an earlier core of the same user

	loaded            bool // row is valid
	rowRequested      bool // RequestRow was sent, and the row has not arrived yet
	wantsFreshRow     bool // a refusal waits for the row, so the row must come from the store
	waitingBeforeRead int  // how many of the waitingRequests arrived before the read of the row began
	row               store.UserRow
	placing           *placing  // nil if no placement is unfinished
	waitingRequests   []Message // requests that wait for the row, or for the confirmation of an inherited placement
	sessions          []SessionRef
	// waitEndsMs is when the user may place again, as of the last accepted placement or sendStatusToAll.
	waitEndsMs int64
	bans       []unrecordedBan // bans that wait for BanRecorded, in order
	out        []Effect        // the effects that the current call will return
}

// placing is the user's unfinished placement.
type placing struct {
	// inherited says that an earlier core or owner began the placement, and that the placement was recorded before this
	// core learned of it.
	inherited       bool
	turn            uint64
	nonce           uint64
	at              board.Point
	colour          board.Colour
	recorded        bool         // the placement is in the shard's committed outbox
	answeredUnknown bool         // clients were told "unknown"
	answeredCharged bool         // clients were told "charged"
	waiters         []SessionRef // the sessions that wait for the answer
}

// hasTurn reports whether p is the placement of this turn. p may be nil.
func (p *placing) hasTurn(turn uint64) bool { return p != nil && p.turn == turn }

// New returns the core of a user that still has to load its row. Each call on a node must pass a greater instance.
func New(id board.UserID, node partition.Node, generation, instance uint64) *User {
	return &User{id: id, node: node, generation: generation, instance: instance}
}

// ID returns the user's ID.
func (u *User) ID() board.UserID { return u.id }

// Busy reports whether a placement or a ban of the user is unfinished.
func (u *User) Busy() bool { return u.placing != nil || len(u.waitingRequests) > 0 || len(u.bans) > 0 }

// Receive handles one message, and returns what to do.
func (u *User) Receive(wallMs int64, message Message) []Effect {
	u.out = u.out[:0]
	switch m := message.(type) {
	case PlaceTile, SetBan, RegisterSession:
		if u.loaded {
			const rowIsFresh = false // the row was read before this request arrived
			u.serve(wallMs, m, rowIsFresh)
		} else {
			u.waitForRow(m)
		}
	case ForgetSession:
		u.sessions = slices.DeleteFunc(u.sessions, func(s SessionRef) bool { return s == m.Session })
	case RowLoaded:
		u.rowLoaded(wallMs, m)
	case PlacementRefused:
		u.placementRefused(m)
	case PlacementRecorded:
		u.placementRecorded(m)
	case PlacementApplied:
		u.placementApplied(wallMs, m)
		u.serveWaitingForInherited(wallMs, m.Rules)
	case RecordingIsSlow:
		if p := u.placing; p.hasTurn(m.Turn) && !p.recorded && !p.answeredUnknown {
			p.answeredUnknown = true
			u.answerAll(p.unknown())
		}
	case ApplyingIsSlow:
		if p := u.placing; p.hasTurn(m.Turn) && p.recorded && !p.answeredCharged {
			p.answeredCharged = true
			u.answerAll(u.chargedOutcome(wallMs, m.Rules))
			u.serveWaitingForInherited(wallMs, m.Rules)
		}
	case BanRecorded:
		u.banRecorded(wallMs, m)
	case BanRefused:
		u.answerBan(m.To, board.PlaceOutcome{Verdict: board.VerdictRefused, Code: m.Code, WaitMs: m.WaitMs})
	case SettingsChanged:
		if u.loaded {
			u.sendStatusToAll(wallMs, m.Rules)
		}
	case Reload:
		u.reload(m.Generation)
	case CheckIdle:
		u.checkIdle(wallMs, m)
	}
	return u.out
}

func (u *User) emit(e Effect) { u.out = append(u.out, e) }

// checkIdle tells the shard whether the actor may be stopped. A running cooldown needs no actor, because the next actor
// computes the cooldown from the stored row.
func (u *User) checkIdle(wallMs int64, m CheckIdle) {
	u.emit(IdleReply{
		User: u.id, MessageCount: m.MessageCount, Idle: !u.Busy() && !u.rowRequested,
		Sessions: slices.Clone(u.sessions), InCooldown: u.waitEndsMs > wallMs,
	})
}

// serve handles a request once the row is loaded. rowIsFresh says that the store was read after the request arrived.
func (u *User) serve(wallMs int64, m Message, rowIsFresh bool) {
	switch m := m.(type) {
	case PlaceTile:
		u.place(wallMs, m, rowIsFresh)
	case RegisterSession:
		u.addSession(m.Session)
		u.emit(TellStatus{To: m.Session, Status: u.status(wallMs, m.Rules)})
	case SetBan:
		if len(u.bans) >= bansMax {
			u.refuse(m, board.CodeBusy, BusyRetryMs)
			return
		}
		ban := store.Ban{BannedUntilMs: m.UntilMs, BanNote: m.Note}
		u.bans = append(u.bans, unrecordedBan{to: m.ReplyTo, ban: ban, isUpkeep: m.Upkeep})
		u.requestBans()
	default: // everything else is handled whether the row is loaded or not
	}
}

// endPlacing forgets the finished placement and continues with waiting bans.
func (u *User) endPlacing() {
	u.placing = nil
	u.requestBans()
}

func (u *User) addSession(s SessionRef) {
	if slices.Contains(u.sessions, s) {
		return
	}
	if len(u.sessions) >= SessionsMax {
		u.sessions = slices.Delete(u.sessions, 0, 1)
	}
	u.sessions = append(u.sessions, s)
}

// place handles a request for a placement. It answers retries, refuses what the rules forbid, and asks the shard to
// record the rest.
//
// Turns count from 1. A request with Turn 0 names no turn: it takes the next one, and only its nonce identifies a
// retry. A row with Turn 0 belongs to a user who has never placed.
func (u *User) place(wallMs int64, m PlaceTile, rowIsFresh bool) {
	r := m.Request
	if p := u.placing; p != nil && isRetry(r, p.turn, p.nonce) {
		u.joinPlacing(wallMs, m)
		return
	}
	if u.row.Turn > 0 && isRetry(r, u.row.Turn, u.row.Nonce) {
		// A retry of the last placement is accepted again, without placing a second tile.
		u.answer(m.ReplyTo, u.acceptedOutcome(wallMs, m.Rules))
		return
	}
	code, wait := u.check(wallMs, r, m.Facts, m.Rules)
	switch {
	case code == board.CodeOK:
		u.beginPlacing(m)
	case code == board.CodeBusy && u.mayWaitForInherited():
		u.waitingRequests = append(u.waitingRequests, m) // for serveWaitingForInherited
	case needsFreshRow(code) && !rowIsFresh && u.node.Shared:
		// Other nodes commit to the same store, and may have changed the row before this request arrived.
		u.rereadRowOrAnswerBusy(m)
	default:
		u.answer(m.ReplyTo, u.refusal(r, code, wait))
	}
}

// beginPlacing asks the shard to record a placement that has passed the checks.
func (u *User) beginPlacing(m PlaceTile) {
	r := m.Request
	u.placing = &placing{
		turn: u.nextTurn(), nonce: r.Nonce, at: r.At, colour: r.Colour, waiters: []SessionRef{m.ReplyTo},
	}
	u.emit(RequestPlacement{
		User: u.id, Generation: u.generation, Turn: u.nextTurn(), Nonce: r.Nonce, At: r.At, Colour: r.Colour,
		RowBefore: u.row, Facts: m.Facts, OnTurn: m.OnTurn,
	})
}

// needsFreshRow reports whether a refusal with this code must be based on a fresh row. A second owner of the shard may
// have accepted this very placement, and a retry of an accepted placement must never be refused (I3).
// Two refusals are right with any row: "busy" only asks for a retry, and a superseded turn stays superseded.
func needsFreshRow(code board.Code) bool {
	return code != board.CodeBusy && code != board.CodeSuperseded
}

// nextTurn returns the number of the user's next placement. Answers carry this number, so that a client knows which
// turn to send.
func (u *User) nextTurn() uint64 { return u.row.Turn + 1 }

// isRetry reports whether a request repeats the placement with the given turn and nonce.
func isRetry(r board.PlaceRequest, turn, nonce uint64) bool {
	return r.Nonce == nonce && (r.Turn == 0 || r.Turn == turn)
}

// check returns why a new placement is refused and how long the client should wait, or CodeOK.
// It checks that the request names the user's next turn, and that no placement or ban is unfinished. It leaves the rest
// to Attempt.Check.
func (u *User) check(
	wallMs int64, r board.PlaceRequest, facts player.Facts, rules *partition.Rules,
) (code board.Code, waitMs int64) {
	placement := Attempt{At: r.At, Colour: r.Colour, Facts: facts, Row: &u.row}
	switch {
	case r.Turn != 0 && r.Turn < u.nextTurn(): // another placement has used this turn
		return board.CodeSuperseded, placement.waitForTurnMs(wallMs, rules, u.node)
	case r.Turn > u.nextTurn(): // the request skips a turn
		return board.CodeTurn, placement.waitForTurnMs(wallMs, rules, u.node)
	case u.placing != nil || len(u.bans) > 0:
		return board.CodeBusy, BusyRetryMs // another placement or a ban of this user is unfinished
	}
	return placement.Check(wallMs, rules, u.node)
}

// joinPlacing lets a retry wait for the unfinished placement. If the waiting sessions were told "charged" or "unknown",
// the retry gets that answer too.
func (u *User) joinPlacing(wallMs int64, m PlaceTile) {
	p := u.placing
	switch {
	case p.answeredCharged:
		u.answer(m.ReplyTo, u.chargedOutcome(wallMs, m.Rules))
	case p.answeredUnknown && !p.recorded:
		u.answer(m.ReplyTo, p.unknown())
	}
	switch {
	case slices.Contains(p.waiters, m.ReplyTo): // this session waits already
	case len(p.waiters) >= waitersMax: // this refuses only the retry; the placement goes on
		u.answer(m.ReplyTo, u.refusal(m.Request, board.CodeBusy, BusyRetryMs))
	default:
		p.waiters = append(p.waiters, m.ReplyTo)
	}
}

// inheritedPlacing returns the placing for a row whose placement is recorded, but not on the board yet.
func inheritedPlacing(row *store.UserRow) *placing {
	return &placing{turn: row.Turn, nonce: row.Nonce, at: row.At, colour: row.Colour, recorded: true, inherited: true}
}

func (u *User) placementRefused(m PlacementRefused) {
	p := u.placing
	if !p.hasTurn(m.Turn) || p.recorded {
		return
	}
	u.answerAll(board.PlaceOutcome{
		Verdict: board.VerdictRefused, Code: m.Code, Turn: p.turn, Nonce: p.nonce, At: p.at, Colour: p.colour,
		WaitMs: m.WaitMs, NextTurn: u.nextTurn(),
	})
	u.endPlacing()
}

func (u *User) placementRecorded(m PlacementRecorded) {
	if !u.loaded {
		return // the row that is being read will include the placement
	}
	u.row = m.Row
	if p := u.placing; p.hasTurn(m.Row.Turn) {
		p.recorded = true
	} else {
		u.placing = inheritedPlacing(&u.row) // an earlier core of this user asked for the placement
	}
}

// placementApplied answers "accepted", because the placement is on the board.
func (u *User) placementApplied(wallMs int64, m PlacementApplied) {
	if !u.loaded || u.row.Turn != m.Turn {
		return
	}
	u.row.Sequence = m.Sequence
	u.row.LastApplied = board.CommitRef{Block: u.row.At.Block(), Version: m.Version}
	p := u.placing
	if !p.hasTurn(m.Turn) {
		return
	}
	outcome := u.acceptedOutcome(wallMs, m.Rules)
	u.waitEndsMs = wallMs + outcome.WaitMs
	u.answerAll(outcome)
	for _, s := range u.sessions { // the user's other sessions are told too
		if !slices.Contains(p.waiters, s) {
			u.answer(s, outcome)
		}
	}
	u.endPlacing()
}
