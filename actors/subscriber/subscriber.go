package subscriber

import (
	"slices"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Bounds of a session.
const (
	// TickMs is the time between two Tick messages.
	TickMs = 250
	// sessionRepliesMax is how many replies of a session can wait for a full socket. Beyond that, the oldest reply is
	// dropped and counted, and the client retries its request.
	sessionRepliesMax = 16
	// feedTimeoutMs is how long a session waits for the feed. The session then asks again, or continues without the
	// result.
	feedTimeoutMs = 1000
	// PaceAboveViewers is the default number of viewers above which a subscriber has a crowd. In a crowd, the
	// subscriber waits for write permits. The same number limits the sessions, subscribed or not, that may all register
	// with their user actors at once (see register.go).
	PaceAboveViewers = 32
)

// NodeHello is the part of wire.Hello, a session's first message, that is the same for all sessions of a node.
type NodeHello struct {
	Epoch       uint64
	Incarnation uint64
}

// Subscriber writes frames and answers to its share of the node's sessions. It is the core of a subscriber actor. It
// calls wire.Conn, which never blocks.
//
// A session lags while it cannot take the next frame. Usually its socket is full. It also lags while its base waits for
// the table, or while it lacks chunks that new settings have added. The subscriber queues no frames for a lagging
// session, but notes which chunks the session misses. When the socket accepts bytes again, the session gets one repair.
type Subscriber struct {
	index            int // among the node's subscribers
	node             partition.Node
	hello            NodeHello
	rules            *partition.Rules
	paceAboveViewers int

	// The board as of the newest frame.
	frameNumber      uint64
	hashes           board.Hashes
	table            feed.Table
	hasTable         bool          // the feed has sent the complete table
	tableRequestedMs int64         // when GetSequences was last retried
	wholeBase        wire.Prepared // table as a wire.Base; nil until a session needs it

	sessions    map[wire.SessionID]*session
	order       []*session // the same sessions, in the order of writing
	unsettled   []*session // the sessions that may need a retry, oldest first; see session.isUnsettled
	lastRetried int        // the index in unsettled at which the last tick stopped
	viewers     int        // how many sessions have subscribed

	repairs repairQueue
	backlog []update               // frames and settings that are not written to all sessions yet
	joined  map[span]wire.Prepared // caches concatenated updates of the backlog; see join

	online             int    // people connected to all nodes, for heartbeats
	outage             bool   // as of the last Tick
	heartbeatAtMs      int64  // when the sessions got their last heartbeat
	firstRegistrations int    // first registrations since the last Tick; see firstRegistrationsMax
	lastRepairID       uint64 // the newest GetRepair.RepairID
	counters           Counters
	out                []Effect // the effects of the current call
}

// New returns the core of the subscriber with the given index on its node. The caller must send GetSequences
// to the feed.
// Subscriptions wait until SequencesReply or SettingsPublished has brought the sequence of every chunk.
func New(
	index int, node partition.Node, hello NodeHello, rules *partition.Rules, paceAboveViewers int,
) *Subscriber {
	return &Subscriber{
		index:            index,
		node:             node,
		hello:            hello,
		rules:            rules,
		paceAboveViewers: paceAboveViewers,
		sessions:         map[wire.SessionID]*session{},
		joined:           map[span]wire.Prepared{},
	}
}

// Receive handles one message at wall time wallMs (Unix milliseconds) and returns what to do. The result is valid until
// the next call.
func (s *Subscriber) Receive(wallMs int64, message Message) []Effect {
	s.out = s.out[:0]
	switch m := message.(type) {
	case SessionOpened:
		s.sessionOpened(wallMs, m)
	case SessionClosed:
		s.sessionClosed(m.Session)
	case FromClient:
		sess := s.findAndWriteBacklog(wallMs, m.Session)
		if sess != nil {
			s.handleClientMessage(wallMs, sess, m.Message)
		}
	case FromFeed:
		s.handleFeedOutput(wallMs, m.Message)
	case WritePermitGranted:
		s.writeBacklog(wallMs)
	case Answered:
		sess := s.findAndWriteBacklog(wallMs, m.Session)
		if sess != nil {
			s.answered(wallMs, sess, m)
		}
	case StatusChanged:
		if sess := s.sessions[m.Session]; sess != nil {
			s.sendStatus(wallMs, sess, m.Status)
		}
	case RegisterAgain:
		s.registerAgain(wallMs, m.Shard)
	case Tick:
		s.online = m.Online
		s.setOutage(m.Outage)
		s.onTick(wallMs)
	}
	return s.out
}

func (s *Subscriber) emit(e Effect) { s.out = append(s.out, e) }

func (s *Subscriber) handleFeedOutput(wallMs int64, output feed.Output) {
	switch m := output.(type) {
	case feed.FramePublished:
		s.framePublished(wallMs, m)
	case feed.SettingsPublished:
		s.settingsPublished(wallMs, m)
	case feed.SequencesReply:
		s.sequencesArrived(wallMs, m)
	case feed.RepairReply:
		s.sendRepair(wallMs, m)
	case feed.ResumeReply:
		s.sendResume(wallMs, m)
	case feed.ColourReply:
		sess := s.findAndWriteBacklog(wallMs, m.Session)
		if sess != nil {
			s.colourArrived(wallMs, sess, m)
		}
	}
}

// sequencesArrived stores the feed's table of chunks, and sends a base to the sessions that have waited for the table.
func (s *Subscriber) sequencesArrived(wallMs int64, m feed.SequencesReply) {
	if m.Rules.Version() < s.rules.Version() {
		// The feed still uses older settings than the sessions got in wire.Hello, so its table may be for another board
		// size. SettingsPublished will bring the right table.
		return
	}
	s.writeBacklog(wallMs)
	s.setTable(m)
	for _, sess := range s.order {
		if sess.lagging {
			s.catchUp(wallMs, sess)
		}
	}
}

func (s *Subscriber) setTable(m feed.SequencesReply) {
	s.hasTable = true
	s.frameNumber = m.Tick
	s.rules = m.Rules
	s.hashes = m.Hashes
	s.wholeBase = nil
	s.table = m.Table
}

func (s *Subscriber) sessionOpened(wallMs int64, m SessionOpened) {
	sess := &session{
		id:              m.Session,
		conn:            m.Conn,
		openedAtMs:      wallMs,
		user:            m.Person.User,
		shard:           uint8(m.Person.User.Shard()),
		newcomer:        newcomerOf(wallMs, m.Person),
		wantsOutage:     m.Person.WantsOutage,
		orderIndex:      len(s.order),
		backlogPosition: len(s.backlog), // wire.Hello and the base already include the backlog
	}
	if len(s.order) == 0 {
		s.heartbeatAtMs = wallMs
	}
	s.sessions[m.Session] = sess
	s.order = append(s.order, sess)
	s.sendOrQueue(sess, wire.Prepare(&wire.Hello{
		Protocol:     wire.Protocol,
		Epoch:        s.hello.Epoch,
		Incarnation:  s.hello.Incarnation,
		Tick:         s.frameNumber,
		ServerTimeMs: wallMs,
		HeartbeatMs:  HeartbeatMs,
		Settings:     s.rules.Record.Public(),
		User:         m.Person.Name.Short(),
	}))
	if s.outage {
		s.sendOutage(sess)
	}
	if sess.user != "" {
		s.requestRegistration(wallMs, sess)
	}
}

func (s *Subscriber) sessionRef(sess *session) user.SessionRef {
	return user.SessionRef{Node: s.node.Address, Session: sess.id}
}

func (s *Subscriber) sessionClosed(id wire.SessionID) {
	sess := s.sessions[id]
	if sess == nil {
		return
	}
	delete(s.sessions, id)
	if sess.state != sessionIdle {
		s.viewers--
	}
	// Move the last session into the closed session's place.
	last := s.order[len(s.order)-1]
	last.orderIndex = sess.orderIndex
	s.order[sess.orderIndex] = last
	s.order[len(s.order)-1] = nil
	s.order = s.order[:len(s.order)-1]
	if sess.user != "" {
		s.emit(ToShard{User: sess.user, Message: user.ForgetSession{User: sess.user, Session: s.sessionRef(sess)}})
	}
}

// handleClientMessage handles every message of a client but wire.Place.
func (s *Subscriber) handleClientMessage(wallMs int64, sess *session, message wire.ClientMessage) {
	switch m := message.(type) {
	case *wire.Subscribe:
		s.subscribe(wallMs, sess, m)
	case *wire.Repair:
		s.counters.Repairs++
		chunks := slices.DeleteFunc(slices.Clone(m.Chunks), func(c wire.ChunkAt) bool { return !sess.follows(c.Chunk) })
		if sess.lagging {
			sess.markChunksMissed(chunks)
		} else {
			s.queueRepair(wallMs, sess, chunks)
		}
	case *wire.GetHashes:
		s.sendOrQueue(sess, wire.Prepare(s.chunkHashes(m.Chunks)))
	case *wire.Place: // goes to the shard, never here
	}
}

func (s *Subscriber) subscribe(wallMs int64, sess *session, m *wire.Subscribe) {
	boardIsTooLarge := !s.rules.Settings().Whole()
	switch {
	case m.Whole && boardIsTooLarge:
		s.sendBadMessage(sess, "the board is too large to be sent whole: subscribe to chunks")
		return
	case !m.Whole && m.Chunks.Cols*m.Chunks.Rows > wire.SubscribeChunksMax:
		s.sendBadMessage(sess, "too many chunks in one subscription")
		return
	}
	if sess.state == sessionIdle {
		s.viewers++
	}
	sess.whole, sess.chunks = m.Whole, m.Chunks
	// Each subscription gets its own base. Waiting bases have the same limit as other replies.
	sess.basesUnsent = min(sess.basesUnsent+1, sessionRepliesMax)
	sess.cancelRepair()
	if s.mayResume(m) {
		s.counters.Resumes++
		sess.state = sessionResuming
		sess.requestedAtMs = wallMs
		s.markUnsettled(sess)
		request := feed.GetResume{Subscriber: s.index, Session: sess.id, From: *m.Resume, OpenedAtMs: sess.openedAtMs}
		s.emit(ToFeed{request})
		return
	}
	s.sendBase(sess)
}

// sendBadMessage tells a client that its message was invalid.
func (s *Subscriber) sendBadMessage(sess *session, detail string) {
	s.sendOrQueue(sess, wire.Prepare(&wire.Notice{Code: board.CodeBadMessage, Detail: detail}))
}

// mayResume reports whether a subscription to the whole board asks to resume from a time, or from a frame of this
// process. Nobody may resume before the table has arrived, because the feed may still use older settings than those in
// wire.Hello.
func (s *Subscriber) mayResume(m *wire.Subscribe) bool {
	r := m.Resume
	if !s.hasTable || !m.Whole || r == nil || r.Epoch != s.hello.Epoch {
		return false
	}
	_, fromTime := r.MissedMs()
	return fromTime || r.Incarnation == s.hello.Incarnation && r.Tick <= s.frameNumber
}

// sendBase starts a session at the newest frame, and sends a base for each unanswered subscription. If the table is
// missing or the socket is full, the session lags, and catchUp calls sendBase again.
func (s *Subscriber) sendBase(sess *session) {
	sess.state = sessionLive
	sess.cancelRepair()
	if !s.hasTable {
		s.markLagging(sess)
		return
	}
	prepared := s.prepareBase(sess)
	for sess.basesUnsent > 0 {
		sent := s.write(sess, prepared)
		if !sent {
			return
		}
		sess.basesUnsent--
	}
}

// sendResume sends a returning client the frames that it missed. If the feed no longer has those frames, the client
// gets a base, like a new client.
func (s *Subscriber) sendResume(wallMs int64, m feed.ResumeReply) {
	sess := s.findAndWriteBacklog(wallMs, m.Session)
	if sess == nil || sess.state != sessionResuming {
		return
	}
	if m.Messages == nil {
		s.sendBase(sess)
		return
	}
	sess.state = sessionLive
	for _, prepared := range m.Messages {
		sent := s.writeUnlessLagging(sess, prepared)
		if !sent {
			s.sendBase(sess) // the socket filled up, so the client gets a base and requests a repair
			return
		}
	}
	sess.basesUnsent-- // the messages included a base
	if sess.basesUnsent > 0 {
		s.sendBase(sess)
	}
}

func (s *Subscriber) chunkHashes(r wire.ChunkRect) *wire.ChunkHashes {
	h := &wire.ChunkHashes{Tick: s.frameNumber}
	if r.Cols*r.Rows == 0 { // a page only checks that the node answers; an overloaded node gets many such probes
		return h
	}
	for version := range s.table.All() {
		id := version.Chunk
		if containsChunk(r, id) && len(h.Chunks) < wire.HashesChunksMax {
			h.Chunks = append(h.Chunks, wire.ChunkHash{Chunk: id, Sequence: version.Sequence, Tiles: version.TilesHash})
		}
	}
	return h
}

// framePublished updates the table and queues a new frame for the sessions.
func (s *Subscriber) framePublished(wallMs int64, m feed.FramePublished) {
	s.frameNumber = m.Tick
	s.hashes = m.Hashes
	s.wholeBase = nil
	s.table = m.Table
	s.addToBacklog(wallMs, update{frame: m})
}

// settingsPublished adopts new settings and their table of chunks, and queues the settings for the sessions.
func (s *Subscriber) settingsPublished(wallMs int64, m feed.SettingsPublished) {
	var added []feed.ChunkVersion
	for version := range m.Table.All() {
		if s.table.At(version.Chunk).Sequence == 0 {
			added = append(added, version)
		}
	}
	if m.Rules.Settings().NewcomerWaitMs != s.rules.Settings().NewcomerWaitMs {
		s.refreshNewcomers(wallMs)
	}
	s.setTable(feed.SequencesReply{Tick: m.Tick, Rules: m.Rules, Table: m.Table, Hashes: m.Hashes})
	s.addToBacklog(wallMs, update{settings: &m, added: added})
}
