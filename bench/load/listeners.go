package load

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// Limits of the listeners.
const (
	// fanoutSamplesMax limits how many placements are sampled for fan-out latency.
	fanoutSamplesMax = 20_000
	// listenWait is the timeout for all listeners to load the board.
	listenWait = 2 * time.Minute
	// settlePollEvery is how often Settle fetches the board.
	settlePollEvery = 100 * time.Millisecond
)

// Listeners mirror the whole board. The first, the witness, also records which tick carried each placement. Other listeners on its node
// then only need to record when each tick arrived. Ticks of different nodes are not comparable. On a board too large to send whole, each
// listener has one session per part.
type Listeners struct {
	nodes    int              // listener i is at node i%nodes, the witness at 0
	parts    []wire.ChunkRect // nil if the board is sent whole
	sessions []*listener      // ordered by listener, then by part
	witness  *witness
}

// perListener is how many sessions a listener has.
func (l *Listeners) perListener() int { return max(len(l.parts), 1) }

// parts splits a large board into bands of chunks that one session may subscribe to. It returns nil if the board is sent whole.
func parts(s *board.Settings) (out []wire.ChunkRect) {
	if s.Whole() {
		return nil
	}
	cols, rows := (s.Width+board.ChunkSize-1)/board.ChunkSize, (s.Height+board.ChunkSize-1)/board.ChunkSize
	rowsPerPart := wire.SubscribeChunksMax / cols
	for row := 0; row < rows; row += rowsPerPart {
		out = append(out, wire.ChunkRect{Row: row, Cols: cols, Rows: min(rowsPerPart, rows-row)})
	}
	return out
}

// listener is one session of a listener.
type listener struct {
	session *client.Session
	screen  screen
	mu      sync.Mutex
	ticks   []arrival // guarded by mu; ascending
}

// arrival is when a listener received a tick.
type arrival struct {
	tick uint64
	at   time.Time
}

// witness records the placements in frames.
type witness struct {
	mu       sync.Mutex
	sessions []*client.Session // by part; each is set before its first frame of interest
	seen     []ledger.Seen
	from     []frameRef // parallel to seen
}

// frameRef is where and when the witness saw a placement.
type frameRef struct {
	part int
	tick uint64
}

// DialFunc opens a connection.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// ListenOptions say how the listeners connect.
type ListenOptions struct {
	// Dial returns the dialer of listener i. If Dial or its result is nil, the listener uses the default dialer.
	Dial func(i int) DialFunc
	// Balancer moves the listeners of a dead node to the others.
	Balancer Balancer
	// Tokens, if set, has the token of each listener. A private board needs them.
	Tokens []string
	// Screens records what ShownAt needs, instead of what Seen and Fanout need.
	Screens bool
}

// Listen opens n listeners, spread over the nodes of urls, and waits until each has loaded the whole board.
func Listen(ctx context.Context, urls []string, settings *board.Settings, n int, o ListenOptions) (*Listeners, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, listenWait, fmt.Errorf("no board after %v", listenWait))
	defer cancel()
	l := &Listeners{nodes: len(urls), parts: parts(settings)}
	each := l.perListener()
	l.sessions, l.witness = make([]*listener, n*each), &witness{sessions: make([]*client.Session, each)}
	err := measure.Parallel(n*each, dialersAtOnce, func(k int) error {
		i, part := k/each, k%each
		one := &listener{screen: screen{shown: map[board.ChunkID][]shownSequence{}}}
		options := client.Options{Whole: l.parts == nil, Mirror: true, Hooks: client.Hooks{OnFrame: one.onFrame}, Backoff: quickBackoff}
		if l.parts != nil {
			options.Chunks = l.parts[part]
		}
		if o.Tokens != nil {
			options.Token = o.Tokens[i]
		}
		o.Balancer.route(&options)
		if o.Dial != nil {
			options.Dial = o.Dial(i)
		}
		if o.Screens {
			options.Hooks.OnSection = one.screen.onSection
		} else if i == 0 {
			options.Hooks.OnSection = func(f client.FrameInfo, s *wire.Section) { l.witness.onSection(part, f, s) }
		}
		var err error
		if one.session, err = client.Dial(ctx, urls[i%len(urls)], options); err != nil {
			return fmt.Errorf("listener %d: %w", i, err)
		}
		l.sessions[k] = one
		one.screen.attach(one.session)
		if i == 0 {
			l.witness.attach(part, one.session)
		}
		if err := one.session.Live(ctx); err != nil {
			if ctx.Err() != nil {
				err = context.Cause(ctx)
			}
			return fmt.Errorf("listener %d is %v: %w", i, one.session.State(), err)
		}
		return nil
	})
	if err != nil {
		l.Close()
		return nil, fmt.Errorf("open listeners: %w", err)
	}
	return l, nil
}

func (l *listener) onFrame(f client.FrameInfo) {
	if f.Repair {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.ticks); n == 0 || f.Tick > l.ticks[n-1].tick {
		l.ticks = append(l.ticks, arrival{f.Tick, f.At})
	}
}

// arrivalOf returns when the listener had the tick: the arrival of the first frame that is not older.
func (l *listener) arrivalOf(tick uint64) (time.Time, bool) {
	i, _ := slices.BinarySearchFunc(l.ticks, tick, func(a arrival, tick uint64) int { return cmp.Compare(a.tick, tick) })
	if i == len(l.ticks) {
		return time.Time{}, false
	}
	return l.ticks[i].at, true
}

func (w *witness) attach(part int, session *client.Session) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sessions[part] = session
}

// onSection records the placements in a section. It skips them unless the mirror is settled, since only then are their sequences known.
func (w *witness) onSection(part int, f client.FrameInfo, s *wire.Section) {
	w.mu.Lock()
	defer w.mu.Unlock()
	session := w.sessions[part]
	if session == nil || f.Repair || s.Kind != wire.SectionRun {
		return
	}
	sequence, certain := uint64(0), false
	_ = session.View(func(m *client.Mirror) {
		var tiles board.Tiles
		if m.Settled() {
			sequence, certain = m.Chunk(s.Chunk, &tiles)
		}
	})
	if !certain {
		return
	}
	for i, tile := range s.Tiles {
		w.seen = append(w.seen, ledger.Seen{Chunk: s.Chunk, Sequence: sequence + 1 + uint64(i), Tile: int(tile.Index), Colour: tile.Colour})
		w.from = append(w.from, frameRef{part, f.Tick})
	}
}

// Seen returns the placements as the witness received them.
func (l *Listeners) Seen() []ledger.Seen {
	l.witness.mu.Lock()
	defer l.witness.mu.Unlock()
	return l.witness.seen
}

// FanoutConfig says which arrivals count.
type FanoutConfig struct {
	Start    time.Time           // of the run
	From, To time.Duration       // placements first sent within this time after the start
	User     func(user int) bool // placements of these users; nil: of all
	Listener func(i int) bool    // at these listeners; nil: at all
	Timeline *measure.Timeline   // also records each latency at its send time; may be nil
}

// Fanout returns the latency from sending a placement to its arrival at the listeners. It samples about fanoutSamplesMax placements at most.
func (l *Listeners) Fanout(answers *ledger.Ledger, c FanoutConfig) measure.Summary {
	type key struct {
		chunk    board.ChunkID
		sequence uint64
	}
	sent := map[key]time.Duration{}
	for user, p := range answers.All {
		number, _ := strconv.Atoi(string(user))
		if p.Accepted() && p.Sent >= c.From && p.Sent < c.To && (c.User == nil || c.User(number)) {
			sent[key{p.At.Chunk(), p.Sequence}] = p.Sent
		}
	}
	l.witness.mu.Lock()
	defer l.witness.mu.Unlock()
	recorder := measure.NewRecorder()
	every := len(sent)/fanoutSamplesMax + 1
	taken := 0
	for i, seen := range l.witness.seen {
		at, ok := sent[key{seen.Chunk, seen.Sequence}]
		if !ok {
			continue
		}
		if taken++; taken%every != 0 {
			continue
		}
		from := l.witness.from[i]
		for k := from.part; k < len(l.sessions); k += l.perListener() { // those that mirror the same part
			n, one := k/l.perListener(), l.sessions[k]
			if n%l.nodes != 0 || c.Listener != nil && !c.Listener(n) {
				continue
			}
			one.mu.Lock()
			arrived, ok := one.arrivalOf(from.tick)
			one.mu.Unlock()
			if ok {
				recorder.Record(n, arrived.Sub(c.Start.Add(at)))
				c.Timeline.Add(at, arrived.Sub(c.Start.Add(at)))
			}
		}
	}
	return recorder.Summary()
}

// Settle waits up to timeout until the fetched board includes every acceptance and all mirrors equal it. It returns the last board fetched,
// and the differences of listeners that did not converge.
func (l *Listeners) Settle(ctx context.Context, api *client.API, answers *ledger.Ledger, timeout time.Duration) (after *wire.BoardBody, divergent []string, err error) {
	deadline := time.Now().Add(timeout)
	for {
		after, err = api.Board(ctx)
		if err != nil {
			return nil, nil, fmt.Errorf("fetch the board: %w", err)
		}
		divergent = l.compare(after)
		if len(divergent) == 0 && hasAllAccepted(after, answers) || time.Now().After(deadline) {
			return after, divergent, nil
		}
		if err := Sleep(ctx, settlePollEvery); err != nil {
			return nil, nil, err
		}
	}
}

// hasAllAccepted reports whether the board has reached the sequence of every acceptance.
func hasAllAccepted(body *wire.BoardBody, answers *ledger.Ledger) bool {
	sequences := make(map[board.ChunkID]uint64, len(body.Chunks))
	for i := range body.Chunks {
		sequences[body.Chunks[i].Chunk] = body.Chunks[i].Sequence
	}
	for _, p := range answers.All {
		if p.Sequence > sequences[p.At.Chunk()] {
			return false
		}
	}
	return true
}

// compare describes each mirror that differs from body or still waits for a repair.
func (l *Listeners) compare(body *wire.BoardBody) (divergent []string) {
	for k, one := range l.sessions {
		diff := MirrorDiff(one.session, body)
		if _, _, settled := one.session.Hashes(); diff != "" || !settled {
			divergent = append(divergent, fmt.Sprintf("listener %d: %s", k/l.perListener(), cmp.Or(diff, "not settled")))
		}
	}
	return divergent
}

// MirrorDiff describes how a session's mirror differs from a fetched board. It returns "" if they are equal.
func MirrorDiff(session *client.Session, body *wire.BoardBody) (diff string) {
	state := session.State()
	err := session.View(func(m *client.Mirror) {
		switch settings, chunks := m.Settings(), m.Diff(body); {
		case m.Epoch() != body.Epoch:
			diff = fmt.Sprintf("epoch %x, want %x", m.Epoch(), body.Epoch)
		case settings.Width != body.Width || settings.Height != body.Height:
			diff = fmt.Sprintf("size %dx%d, want %dx%d", settings.Width, settings.Height, body.Width, body.Height)
		case len(chunks) > 0:
			diff = fmt.Sprintf("%d chunks differ, starting with chunk %d; the session is %v", len(chunks), chunks[0], state)
		}
	})
	if err != nil {
		return err.Error()
	}
	return diff
}

// ListenerStats are the sums of the listeners' session statistics.
type ListenerStats struct {
	Frames, Bytes, Repairs, Fetches, Divergences, Losses, Undecodable uint64
}

// Stats returns the sums over all listeners.
func (l *Listeners) Stats() ListenerStats {
	var sum ListenerStats
	for _, one := range l.sessions {
		s := one.session.Stats()
		sum.Frames += s.Frames
		sum.Bytes += s.Bytes
		sum.Repairs += s.Repairs
		sum.Fetches += s.Fetches
		sum.Divergences += s.Divergences
		sum.Losses += s.Losses
		sum.Undecodable += s.Undecodable
	}
	return sum
}

// Close ends all listeners.
func (l *Listeners) Close() {
	_ = measure.Parallel(len(l.sessions), dialersAtOnce, func(k int) error {
		if one := l.sessions[k]; one != nil && one.session != nil {
			return one.session.Close()
		}
		return nil
	})
}

// Board turns a fetched body into the ledger's view of a board.
func Board(body *wire.BoardBody) (ledger.Board, error) {
	view := make(ledger.Board, len(body.Chunks))
	for i := range body.Chunks {
		from := &body.Chunks[i]
		chunk := &ledger.Chunk{Sequence: from.Sequence}
		if err := chunk.Tiles.SetImage(from.Image, body.ColourWidth); err != nil {
			return nil, fmt.Errorf("chunk %d of the board: %w", from.Chunk, err)
		}
		view[from.Chunk] = chunk
	}
	return view, nil
}
