package user

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// SessionRef is the address for an answer: a session or a waiting HTTP request on a node.
type SessionRef struct {
	Node    string // the node's address
	Session wire.SessionID
}

// Message is a message for a user actor. Every Message comes from the user's shard, or passes through it. The shard
// fills the Rules fields with its newest rules.
//
//sumtype:decl
type Message interface{ userMessage() }

// PlaceTile asks for a placement. From: a session. Answer: Answer to ReplyTo. Can come from another node.
type PlaceTile struct {
	Request   board.PlaceRequest
	ReplyTo   SessionRef
	NoForward bool             // the message was forwarded once already; see MarkNoForward
	Rules     *partition.Rules // set by the shard
	Facts     player.Facts     // what the sign-in says about the person
	// OnTurn gives the transport the turn and the previous placement's time, for its record of players' networks.
	// OnTurn is called after the user's checks pass. It may be nil. Package router carries the call between nodes.
	OnTurn player.OnTurn
	// Budget is the address's, or nil. The router of the session's node turns it into Facts.AddressWaitMs.
	Budget player.Budget
}

// RegisterSession subscribes a session to the user's status. From: a subscriber, again after each membership change.
// Answer: TellStatus. Can come from another node.
type RegisterSession struct {
	User      board.UserID
	Session   SessionRef
	NoForward bool
	Rules     *partition.Rules
}

// ForgetSession cancels a registration. From: a subscriber. Can come from another node.
type ForgetSession struct {
	User      board.UserID
	Session   SessionRef
	NoForward bool
}

// SetBan bans a user until UntilMs (Unix milliseconds), or lifts the ban if UntilMs is 0. From: the admin API. Answer:
// an Answer with VerdictAccepted once the ban is durable. Can come from another node.
type SetBan struct {
	User      board.UserID
	UntilMs   int64
	Note      *store.BanNote
	ReplyTo   SessionRef
	NoForward bool
	// Upkeep says that the ban only carries out a moderator's decision that is stored already. Such a ban does not make
	// a restored board start its backup. This field is not sent to other nodes.
	Upkeep bool
}

// RowLoaded contains the user's current row. The shard's later messages report changes to this row. From: the shard.
type RowLoaded struct {
	Generation uint64
	// Instance is copied from RequestRow. A restarted actor keeps its mailbox, which may hold answers for its previous
	// core.
	Instance    uint64
	Row         store.UserRow // zero for a new user; includes bans that are being recorded
	Cached      bool          // the row comes from the shard's memory, so it is not fresh
	AwaitsBlock bool          // the row's placement is recorded, but not on the board yet
	// UnrecordedPlacement is a queued or sealed placement that an earlier actor of this user asked for, or nil.
	UnrecordedPlacement *store.OutboxRecord
	Failed              bool // the store could not be read; the shard tries again
	Rules               *partition.Rules
}

// PlacementRefused says that the shard refused the placement. From: the shard.
type PlacementRefused struct {
	Turn   uint64
	Code   board.Code
	WaitMs int64
}

// PlacementRecorded says that the placement is in the outbox. Row is the user's new row. From: the shard.
type PlacementRecorded struct{ Row store.UserRow }

// PlacementApplied says that the placement is on the board. From: the shard.
type PlacementApplied struct {
	Turn     uint64
	Sequence uint64 // the placement's number in its chunk
	Version  uint64 // the version of the block's commit that contains the placement
	Rules    *partition.Rules
}

// RecordingIsSlow says that the placement is still not recorded after unknownAfterMs. From: the shard.
// PlacementRecorded, PlacementRefused or Reload follows.
type RecordingIsSlow struct{ Turn uint64 }

// ApplyingIsSlow says that the placement is recorded, but not on the board after chargedAfterMs. From: the shard.
type ApplyingIsSlow struct {
	Turn  uint64
	Rules *partition.Rules
}

// BanRecorded says that the user's ban is recorded. From: the shard.
type BanRecorded struct {
	UntilMs int64
	Note    *store.BanNote
	To      SessionRef // copied from RequestBan
	Rules   *partition.Rules
}

// BanRefused says that the shard refused a ban. From: the shard.
type BanRefused struct {
	To     SessionRef // copied from RequestBan
	Code   board.Code
	WaitMs int64
}

// SettingsChanged contains newer settings. From: the shard, after its first commit under these settings.
type SettingsChanged struct{ Rules *partition.Rules }

// Reload says that the shard has unloaded, so the user actor's row may be outdated. From: the shard.
type Reload struct{ Generation uint64 }

// CheckIdle asks whether the user actor could be stopped. Answer: IdleReply.
type CheckIdle struct {
	MessageCount uint64 // how many messages the shard has sent to this user actor
}

func (PlaceTile) userMessage()         {}
func (RegisterSession) userMessage()   {}
func (ForgetSession) userMessage()     {}
func (SetBan) userMessage()            {}
func (RowLoaded) userMessage()         {}
func (PlacementRefused) userMessage()  {}
func (PlacementRecorded) userMessage() {}
func (PlacementApplied) userMessage()  {}
func (RecordingIsSlow) userMessage()   {}
func (ApplyingIsSlow) userMessage()    {}
func (BanRecorded) userMessage()       {}
func (BanRefused) userMessage()        {}
func (SettingsChanged) userMessage()   {}
func (Reload) userMessage()            {}
func (CheckIdle) userMessage()         {}

// Effect is an action that a user core asks its shell to carry out.
//
//sumtype:decl
type Effect interface{ userEffect() }

// Answer sends an outcome to one session.
type Answer struct {
	To      SessionRef
	Outcome board.PlaceOutcome
}

// TellStatus sends the user's status to one session.
type TellStatus struct {
	To     SessionRef
	Status board.UserStatus
}

// RequestRow asks for the user's row. To: the shard.
type RequestRow struct {
	User       board.UserID
	Generation uint64
	Instance   uint64 // identifies the user core that asks
	Fresh      bool   // the shard must read the store, and not use its cache
}

// RequestPlacement asks the shard to record a placement. RowBefore is the user's row as the user actor knows it. To:
// the shard.
type RequestPlacement struct {
	User       board.UserID
	Generation uint64
	Turn       uint64
	Nonce      uint64
	At         board.Point
	Colour     board.Colour
	RowBefore  store.UserRow
	Facts      player.Facts  // copied from PlaceTile
	OnTurn     player.OnTurn // copied from PlaceTile; the shell calls it before it sends this request
}

// RequestBan asks the shard to record a ban. To: the shard.
type RequestBan struct {
	User       board.UserID
	Generation uint64
	UntilMs    int64
	Note       *store.BanNote
	To         SessionRef // who waits for the answer
	RowBefore  store.UserRow
	Upkeep     bool // see SetBan
}

// Ban returns the ban as the user's row stores it.
func (e *RequestBan) Ban() store.Ban { return store.Ban{BannedUntilMs: e.UntilMs, BanNote: e.Note} }

// IdleReply answers CheckIdle. To: the shard. The shard stops an idle actor, unless it has sent the actor another
// message since CheckIdle. The shard keeps Sessions for the user's next actor.
type IdleReply struct {
	User         board.UserID
	MessageCount uint64
	Idle         bool
	Sessions     []SessionRef
	InCooldown   bool // the user may not place yet
}

func (Answer) userEffect()           {}
func (TellStatus) userEffect()       {}
func (RequestRow) userEffect()       {}
func (RequestPlacement) userEffect() {}
func (RequestBan) userEffect()       {}
func (IdleReply) userEffect()        {}

// WithRules returns the message with the newest settings.
func WithRules(m Message, rules *partition.Rules) Message {
	switch m := m.(type) {
	case PlaceTile:
		m.Rules = rules
		return m
	case RegisterSession:
		m.Rules = rules
		return m
	default:
		return m
	}
}

// MarkNoForward prepares a message for another node: it sets NoForward and drops the Rules. If alreadyForwarded is
// true, the caller must not forward the message. So nodes that disagree about a shard's owner cannot pass a message
// back and forth.
func MarkNoForward(m Message) (marked Message, alreadyForwarded bool) {
	switch m := m.(type) {
	case PlaceTile:
		alreadyForwarded = m.NoForward
		m.NoForward = true
		m.Rules = nil
		return m, alreadyForwarded
	case RegisterSession:
		alreadyForwarded = m.NoForward
		m.NoForward = true
		m.Rules = nil
		return m, alreadyForwarded
	case ForgetSession:
		alreadyForwarded = m.NoForward
		m.NoForward = true
		return m, alreadyForwarded
	case SetBan:
		alreadyForwarded = m.NoForward
		m.NoForward = true
		return m, alreadyForwarded
	default:
		return m, true // other messages never leave their node
	}
}

// Addressed is a message for a user actor on its way through the shard.
type Addressed struct {
	User    board.UserID
	Message Message
}
