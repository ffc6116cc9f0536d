package feed

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Bounds of a session.
const (
	// SubscriberTickMs is the time between two SubscriberTick messages.
	SubscriberTickMs = 250
	// HeartbeatMs is the time between heartbeats of a session.
	HeartbeatMs = 10_000
	// sessionRepliesMax is how many answers can wait for a full socket. Beyond that, the oldest one is dropped and counted; its client retries.
	sessionRepliesMax = 16
	// feedAnswerMs is how long a session waits for an answer of the feed before it asks again or continues without it.
	feedAnswerMs = 1000
	// SubscriberCrowd is the default number of sessions above which a subscriber waits for write slots and spreads registrations.
	SubscriberCrowd = 32
)

// NodeHello is the part of Hello that is the same for all sessions of a node.
type NodeHello struct {
	Epoch       uint64
	Incarnation uint64
}

// Subscriber writes frames and answers to a part of the node's sessions. It is the core of a subscriber actor. It calls wire.Conn, which never
// blocks.
//
// A session whose socket is full queues no frames. It notes which chunks it misses, and gets one repair when the socket accepts bytes again.
type Subscriber struct {
	index        int
	node         partition.Node
	hello        NodeHello
	rules        *partition.Rules
	ready        bool  // the sequences of all chunks have arrived
	tableMs      int64 // when GetTable was last retried
	tick         uint64
	hashes       board.Hashes
	table        map[board.ChunkID]ChunkMark // every chunk on the board that has placements
	wholeBase    wire.Sealed                 // table as a wire.Base; nil until a session needs it
	sessions     map[wire.SessionID]*session
	order        []*session // the same sessions, in the order of writing
	firstSession int        // where a round of writes begins; it rotates, so that nobody is always last
	backlog      []update
	joined       map[span]wire.Sealed // frames of the backlog, concatenated
	viewers      int                  // sessions that have subscribed
	crowd        int                  // see SubscriberCrowd
	online       int                  // people connected to all nodes, for heartbeats
	asks         uint64               // repair requests sent to the feed so far
	counters     SubscriberCounters
	out          []SubscriberEffect
}

// NewSubscriber returns the core of the subscriber with the given index on its node. The caller must send GetTable to the feed.
// Subscriptions wait until TableMade or SettingsPublished has brought the sequence of every chunk.
func NewSubscriber(index int, node partition.Node, hello NodeHello, rules *partition.Rules, crowd int) *Subscriber {
	return &Subscriber{
		index: index, node: node, hello: hello, rules: rules, crowd: crowd,
		table: map[board.ChunkID]ChunkMark{}, sessions: map[wire.SessionID]*session{}, joined: map[span]wire.Sealed{},
	}
}

// Receive handles one message at wall time wallMs (Unix milliseconds) and returns what to do. The result is valid until the
// next call.
func (s *Subscriber) Receive(wallMs int64, message SubscriberMessage) []SubscriberEffect {
	s.out = s.out[:0]
	switch m := message.(type) {
	case SessionOpened:
		s.open(wallMs, m)
	case SessionClosed:
		s.closed(m.Session)
	case SessionSent:
		if x := s.flushSession(wallMs, m.Session); x != nil {
			s.handleClientMessage(wallMs, x, m.Message)
		}
	case FrameMade:
		s.frame(wallMs, m)
	case SettingsPublished:
		s.settings(wallMs, m)
	case WriteSlotGranted:
		s.writeBacklog(wallMs)
	case TableMade:
		s.start(wallMs, m)
	case RepairMade:
		s.repaired(wallMs, m)
	case ResumeMade:
		s.resumed(wallMs, m)
	case Answered:
		if x := s.flushSession(wallMs, m.Session); x != nil {
			s.answered(x, m)
		}
	case StatusChanged:
		if x := s.sessions[m.Session]; x != nil {
			x.registration.sentMs, x.registration.answered = 0, true
			s.reply(x, wire.SealServer(&wire.Me{Turn: m.Status.Turn, WaitMs: m.Status.WaitMs, BannedUntilMs: m.Status.BannedUntil}))
		}
	case RegisterAgain:
		s.registerAgain(wallMs, m.Shard)
	case SubscriberTick:
		s.online = m.Online
		s.timePassed(wallMs)
	}
	return s.out
}

func (s *Subscriber) emit(e SubscriberEffect) { s.out = append(s.out, e) }

// start stores the sequence of every chunk, and lets waiting sessions begin.
func (s *Subscriber) start(wallMs int64, m TableMade) {
	s.writeBacklog(wallMs)
	s.setTable(m)
	s.each(func(x *session) {
		if x.lagging {
			s.catchUp(wallMs, x)
		}
	})
}

func (s *Subscriber) setTable(m TableMade) {
	s.ready = true
	s.tick, s.rules, s.hashes = m.Tick, m.Rules, m.Hashes
	s.wholeBase = nil
	s.table = make(map[board.ChunkID]ChunkMark, len(m.Table))
	for _, mark := range m.Table {
		s.table[mark.Chunk] = mark
	}
}

func (s *Subscriber) open(wallMs int64, m SessionOpened) {
	x := &session{id: m.Session, conn: m.Conn, user: m.User, beatMs: wallMs, orderIndex: len(s.order), written: len(s.backlog)}
	s.sessions[m.Session] = x
	s.order = append(s.order, x)
	s.reply(x, wire.SealServer(&wire.Hello{
		Protocol: wire.Protocol, Epoch: s.hello.Epoch, Incarnation: s.hello.Incarnation, Tick: s.tick, ServerTimeMs: wallMs,
		HeartbeatMs: HeartbeatMs, Settings: s.rules.Record.Public(), User: m.User,
	}))
	if m.User != "" {
		s.register(wallMs, x)
	}
}

// answered sends an answer to its session. For a refusal, it first asks the feed for the colour of the tile.
func (s *Subscriber) answered(x *session, m Answered) {
	o := &m.Outcome
	if o.Verdict == board.VerdictRefused && !m.Coloured && s.rules.Settings().Bounds().Contains(o.At) {
		s.emit(ToFeed{GetColour{Subscriber: s.index, Answered: m}})
		return
	}
	s.reply(x, wire.SealServer(&wire.Placed{PlaceOutcome: *o}))
}

func (s *Subscriber) ref(x *session) user.SessionRef {
	return user.SessionRef{Node: s.node.Address, Session: x.id}
}

func (s *Subscriber) closed(id wire.SessionID) {
	x := s.sessions[id]
	if x == nil {
		return
	}
	delete(s.sessions, id)
	if x.state != sessionIdle {
		s.viewers--
	}
	last := s.order[len(s.order)-1]
	s.order[x.orderIndex], last.orderIndex = last, x.orderIndex
	s.order[len(s.order)-1] = nil
	s.order = s.order[:len(s.order)-1]
	if x.user != "" {
		s.emit(ToShard{User: x.user, Message: user.ForgetSession{User: x.user, Session: s.ref(x)}})
	}
}

// handleClientMessage handles every message of a client but wire.Place.
func (s *Subscriber) handleClientMessage(wallMs int64, x *session, message wire.ClientMessage) {
	switch m := message.(type) {
	case *wire.Subscribe:
		s.subscribe(wallMs, x, m)
	case *wire.Repair:
		s.counters.Repairs++
		chunks := slices.DeleteFunc(slices.Clone(m.Chunks), func(c wire.ChunkAt) bool { return !x.sees(c.Chunk) })
		if x.lagging {
			x.want(chunks)
		} else {
			s.emit(ToFeed{GetRepair{Subscriber: s.index, Session: x.id, Chunks: chunks}})
		}
	case *wire.GetHashes:
		s.reply(x, wire.SealServer(s.chunkHashes(m.Chunks)))
	case *wire.Place: // goes to the shard, never here
	}
}

func (s *Subscriber) subscribe(wallMs int64, x *session, m *wire.Subscribe) {
	switch {
	case m.Whole && !s.rules.Settings().Whole():
		s.reply(x, wire.SealServer(&wire.Notice{Code: board.CodeBadMessage, Detail: "the board is too large to be sent whole: subscribe to chunks"}))
		return
	case !m.Whole && m.Chunks.Cols*m.Chunks.Rows > wire.SubscribeChunksMax:
		s.reply(x, wire.SealServer(&wire.Notice{Code: board.CodeBadMessage, Detail: "too many chunks in one subscription"}))
		return
	}
	if x.state == sessionIdle {
		s.viewers++
	}
	x.whole, x.chunks = m.Whole, m.Chunks
	x.basesOwed = min(x.basesOwed+1, sessionRepliesMax)
	x.missed, x.ask = nil, 0
	r := m.Resume
	if m.Whole && r != nil && r.Epoch == s.hello.Epoch && r.Incarnation == s.hello.Incarnation && r.Tick <= s.tick {
		s.counters.Resumes++
		x.state, x.askMs = sessionResuming, wallMs
		s.emit(ToFeed{GetResume{Subscriber: s.index, Session: x.id, Tick: r.Tick}})
		return
	}
	s.sendBase(x)
}

// sendBase starts a session at the newest tick, as soon as its socket accepts bytes.
func (s *Subscriber) sendBase(x *session) {
	x.state = sessionLive
	x.missed, x.ask = nil, 0
	if !s.ready {
		s.lag(x)
		return
	}
	sealed := s.sealBase(x)
	for x.basesOwed > 0 && s.write(x, sealed) != wire.WriteBusy {
		x.basesOwed--
	}
}

// resumed sends a returning client the frames that it missed. If they are not available, the client starts like a new one.
func (s *Subscriber) resumed(wallMs int64, m ResumeMade) {
	x := s.flushSession(wallMs, m.Session)
	if x == nil || x.state != sessionResuming {
		return
	}
	if !m.OK {
		s.sendBase(x)
		return
	}
	x.state = sessionLive
	for _, sealed := range m.Messages {
		if x.lagging || s.write(x, sealed) == wire.WriteBusy {
			s.sendBase(x) // the socket filled up, so the client gets a base and requests a repair
			return
		}
	}
	if s.write(x, wire.SealServer(&wire.Base{Tick: m.Tick, Resumed: true})) != wire.WriteBusy {
		x.basesOwed--
	}
	if x.basesOwed > 0 {
		s.sendBase(x)
	}
}

func (s *Subscriber) chunkHashes(r wire.ChunkRect) *wire.ChunkHashes {
	h := &wire.ChunkHashes{Tick: s.tick}
	view := session{chunks: r}
	for id, mark := range s.table {
		if view.sees(id) && len(h.Chunks) < wire.HashesChunksMax {
			h.Chunks = append(h.Chunks, wire.ChunkHash{Chunk: id, Sequence: mark.Sequence, Tiles: mark.TilesHash})
		}
	}
	slices.SortFunc(h.Chunks, func(p, q wire.ChunkHash) int { return cmp.Compare(p.Chunk, q.Chunk) })
	return h
}

// frame updates the table and queues a new frame for the sessions.
func (s *Subscriber) frame(wallMs int64, m FrameMade) {
	s.tick, s.hashes, s.wholeBase = m.Tick, m.Hashes, nil
	for _, mark := range m.Marks {
		s.table[mark.Chunk] = mark
	}
	s.addToBacklog(wallMs, update{frame: m})
}

// each visits all sessions, starting at a different one each time.
func (s *Subscriber) each(visit func(*session)) {
	n := len(s.order)
	if n == 0 {
		return
	}
	s.firstSession = (s.firstSession + n/7 + 1) % n
	for i := range n {
		visit(s.order[(s.firstSession+i)%n])
	}
}

// settings applies new settings to the following frames.
func (s *Subscriber) settings(wallMs int64, m SettingsPublished) {
	var added []ChunkMark
	for _, mark := range m.Table {
		if _, ok := s.table[mark.Chunk]; !ok {
			added = append(added, mark)
		}
	}
	s.setTable(TableMade{Tick: m.Tick, Rules: m.Rules, Table: m.Table, Hashes: m.Hashes})
	s.addToBacklog(wallMs, update{settings: &m, added: added})
}

// timePassed retries lagging sessions and sends heartbeats. transport sends the pings.
func (s *Subscriber) timePassed(wallMs int64) {
	if !s.ready && partition.Elapsed(wallMs, s.tableMs, feedAnswerMs) {
		s.tableMs = wallMs
		s.emit(ToFeed{GetTable{Subscriber: s.index}})
	}
	s.registerDue(wallMs)
	var shared wire.Sealed
	s.each(func(x *session) {
		if x.lagging || x.state == sessionResuming || partition.Elapsed(wallMs, x.beatMs, HeartbeatMs) {
			s.flush(wallMs, x, false)
		}
		if x.lagging {
			s.catchUp(wallMs, x)
		}
		if x.state == sessionResuming && partition.Elapsed(wallMs, x.askMs, feedAnswerMs) {
			s.sendBase(x)
		}
		if x.lagging || x.state != sessionLive || !partition.Elapsed(wallMs, x.beatMs, HeartbeatMs) {
			return
		}
		x.beatMs = wallMs
		if !x.whole {
			s.write(x, s.heartbeat(wallMs, s.partHashes(x)))
			return
		}
		if shared == nil {
			shared = s.heartbeat(wallMs, s.hashes)
		}
		s.write(x, shared)
	})
}

func (s *Subscriber) heartbeat(wallMs int64, h board.Hashes) wire.Sealed {
	return wire.SealServer(&wire.Heartbeat{Tick: s.tick, ServerTimeMs: wallMs, Online: uint64(s.online), Hashes: h})
}

func (s *Subscriber) partHashes(x *session) board.Hashes {
	var h board.Hashes
	for id, mark := range s.table {
		if x.sees(id) {
			h.Tiles ^= mark.TilesHash
			h.Sequences ^= board.SequenceHash(id, mark.Sequence)
		}
	}
	return h
}
