package client

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// syncer keeps a mirror up to date. It subscribes, buffers frames while the board is fetched, applies them, requests
// what is missing and compares hashes. It does no I/O and reads no clock. The Session calls it under its mutex and then
// acts on takeActions.
type syncer struct {
	mirror        *Mirror // nil before the first hello
	sequencesOnly bool    // the mirror keeps no tiles
	whole         bool
	rect          wire.ChunkRect
	incarnation   uint64
	connected     bool

	pendingBases int // Subscribes without an answer
	resuming     bool
	helloTick    uint64 // after a resume from a time, the mirror must reach this tick to be current; otherwise 0
	positioned   bool   // the sequence at which each chunk's next frame starts is known, so frames can be applied
	loading      bool   // the board is being fetched
	unbuffered   bool   // while loading: the buffer was full, frames go straight to the mirror
	buffer       []buffered
	bufferSize   int
	hashQueue    []wire.ChunkRect // GetHashes to send; the first is in flight when hashesSent
	hashesSent   bool
	unanswered   int // heartbeats since the oldest unanswered Subscribe, Repair or GetHashes
	unsettled    int // heartbeats in a row at which the mirror was not settled

	actions actions // collected until takeActions

	fetches, repairs, divergences, resumes uint64
}

// buffered is a message held back while the board is fetched: a frame, or new settings.
type buffered struct {
	frame    []byte
	settings *wire.SettingsChanged
}

// Limits in heartbeats. An unanswered request closes the connection after unansweredHeartbeatsMax. Chunks that stay ahead
// of the frames cause a comparison of hashes after unsettledHeartbeatsMax.
const (
	unansweredHeartbeatsMax = 2
	unsettledHeartbeatsMax  = 3
)

// actions is what a session does after an event.
type actions struct {
	send        []wire.ClientMessage
	fetch       bool   // GET the board and call body
	closeReason string // if set, the reason to close the connection
}

func (y *syncer) takeActions() actions {
	a := y.actions
	y.actions = actions{}
	return a
}

// state derives the session's state from the mirror's.
func (y *syncer) state() State {
	switch {
	case !y.connected:
		return StateConnecting
	case y.pendingBases > 0 || y.tooLarge():
		return StateSubscribing
	case y.loading:
		return StateLoading
	case y.mirror.needsRepair > 0 || y.mirror.requested > 0 || y.mirror.unknown > 0 || y.hashesSent:
		return StateRepairing
	case y.mirror.tick < y.helloTick: // the missed frames are still arriving
		return StateRepairing
	}
	return StateLive
}

// hello begins a connection. missed is the time since the last message of the previous connection.
func (y *syncer) hello(h *wire.Hello, missed time.Duration) {
	sameEpoch := y.mirror != nil && y.mirror.Epoch() == h.Epoch
	// Missed settings may have shrunk and regrown the board, which frames do not show. So resume only under the same
	// version.
	y.positioned = y.positioned && sameEpoch && y.incarnation == h.Incarnation && h.Settings.Version == y.mirror.settings.Version
	if !sameEpoch {
		y.mirror = &Mirror{whole: y.whole, watched: y.rect, sequencesOnly: y.sequencesOnly}
		y.mirror.Reset(h.Epoch, &h.Settings)
	} else if h.Settings.Version > y.mirror.settings.Version {
		y.mirror.ApplySettings(&h.Settings)
	}
	y.connected, y.incarnation, y.helloTick = true, h.Incarnation, 0
	if !y.maySubscribe() {
		return
	}
	switch {
	case y.positioned:
		y.subscribe(&wire.Resume{Epoch: h.Epoch, Incarnation: h.Incarnation, Tick: y.mirror.ResumeTick()})
	case y.whole && y.mirror.loaded:
		y.subscribe(wire.ResumeAfter(h.Epoch, uint64(missed.Milliseconds())))
		y.helloTick = h.Tick
	default:
		y.subscribe(nil)
	}
}

// maySubscribe reports whether the subscription covers any tiles, and the node would accept it.
func (y *syncer) maySubscribe() bool { return subscribes(y.whole, y.rect) && !y.tooLarge() }

// tooLarge reports whether the node refuses the subscription.
func (y *syncer) tooLarge() bool { return tooLarge(y.whole, y.rect, &y.mirror.settings) }

// watch changes the subscription.
func (y *syncer) watch(whole bool, rect wire.ChunkRect) {
	y.whole, y.rect = whole, rect
	if y.mirror != nil {
		y.mirror.Watch(whole, rect)
	}
	if y.connected {
		y.subscribe(nil)
	}
}

func (y *syncer) subscribe(resume *wire.Resume) {
	y.pendingBases++
	y.resuming = resume != nil && y.positioned // a resume from a time gets an ordinary Base
	y.unanswered = 0
	y.hashQueue = nil
	y.actions.send = append(y.actions.send, &wire.Subscribe{Whole: y.whole, Chunks: y.rect, Resume: resume})
}

// disconnected handles the end of a connection. The mirror keeps its content.
func (y *syncer) disconnected() {
	if y.pendingBases > 0 && !y.resuming {
		y.positioned = false // the last Base may have covered another rectangle
	}
	y.connected, y.loading, y.unbuffered, y.resuming = false, false, false, false
	y.pendingBases, y.unanswered, y.unsettled = 0, 0, 0
	y.dropBuffer()
	y.hashQueue, y.hashesSent = nil, false
	y.actions = actions{}
}

// base handles the reply to a Subscribe. Frames continue from each Base, even while a newer Subscribe is unanswered.
func (y *syncer) base(b *wire.Base) {
	if y.pendingBases == 0 {
		return
	}
	y.pendingBases--
	if y.pendingBases > 0 {
		y.positioned = true
		y.mirror.ApplyBase(b)
		return
	}
	if b.Resumed && y.resuming {
		y.resumes++
	}
	y.resuming, y.positioned, y.unanswered = false, true, 0
	y.mirror.ApplyBase(b)
	chunks, _, behind := y.mirror.Counts()
	if y.loading {
		return // resubscribed during the fetch
	}
	if !y.mirror.loaded && y.mirror.settings.Whole() && behind >= fetchInsteadChunksMin && 4*behind >= chunks {
		y.loading, y.actions.fetch = true, true
		y.fetches++
		return
	}
	y.mirror.loaded = true
	y.requestMissing()
}

// frame handles a frame, and does not retain b.
func (y *syncer) frame(b []byte) error {
	switch {
	case !y.positioned:
		return nil // its start sequences are unknown
	case y.loading && !y.unbuffered:
		y.addToBuffer(buffered{frame: slices.Clone(b)}, len(b))
		return nil
	}
	err := y.applyFrame(b)
	y.requestMissing()
	return err
}

// trimToNew is Mirror.trimToNew, but drops the section while positions are unknown.
func (y *syncer) trimToNew(f FrameInfo, s *wire.Section) bool {
	return y.positioned && y.mirror.trimToNew(f.Tick, f.Repair, s)
}

func (y *syncer) applyFrame(b []byte) error {
	err := y.mirror.Apply(b)
	if err != nil {
		y.positioned = false
		y.actions.closeReason = "malformed frame: " + err.Error()
	}
	return err
}

// addToBuffer buffers a message. When the buffer is full, all messages go straight to the mirror. Chunks that fall behind as a
// result are repaired after the fetch.
func (y *syncer) addToBuffer(m buffered, size int) {
	y.buffer = append(y.buffer, m)
	y.bufferSize += size
	if y.bufferSize > loadBufferBytesMax {
		y.unbuffered = true
		y.replay()
	}
}

func (y *syncer) replay() {
	buffer := y.buffer
	y.dropBuffer()
	for _, m := range buffer {
		if m.settings != nil {
			y.newSettings(m.settings)
		} else if y.applyFrame(m.frame) != nil {
			return
		}
	}
}

func (y *syncer) dropBuffer() { y.buffer, y.bufferSize = nil, 0 }

// body applies the fetched board. After an error, it should be fetched again.
func (y *syncer) body(b *wire.BoardBody) error {
	if !y.loading {
		return nil
	}
	if err := y.mirror.ApplyBody(b); err != nil {
		return err
	}
	y.finishLoading()
	return nil
}

// fetchFailed gives up fetching: everything that is behind is repaired instead.
func (y *syncer) fetchFailed() {
	if y.loading {
		y.mirror.loaded = true
		y.finishLoading()
	}
}

func (y *syncer) finishLoading() {
	y.loading, y.unbuffered = false, false
	y.replay()
	y.requestMissing()
}

// settingsChanged handles new settings. A node sends them between the frames up to their tick and those after it, so
// they apply on arrival.
func (y *syncer) settingsChanged(s *wire.SettingsChanged) {
	if y.mirror == nil {
		return
	}
	if y.loading && !y.unbuffered {
		y.addToBuffer(buffered{settings: s}, 256)
		return
	}
	y.newSettings(s)
	y.requestMissing()
}

// newSettings adopts settings. If versions were skipped, the board may have shrunk and regrown unnoticed, so it
// resubscribes to get a new Base. It also subscribes when a board that was too large has shrunk.
func (y *syncer) newSettings(s *wire.SettingsChanged) {
	previous, wasTooLarge := y.mirror.settings.Version, y.tooLarge()
	if s.Settings.Version <= previous {
		return
	}
	y.mirror.ApplySettings(&s.Settings)
	if (s.Settings.Version > previous+1 || wasTooLarge) && y.maySubscribe() {
		y.subscribe(nil)
	}
}

// heartbeat compares hashes, and detects unanswered requests. It returns the mirror's hashes and whether they differ.
func (y *syncer) heartbeat(h *wire.Heartbeat) (have board.Hashes, diverged bool) {
	if y.mirror == nil {
		return have, false
	}
	if y.pendingBases > 0 || y.mirror.requested > 0 || y.hashesSent {
		if y.unanswered++; y.unanswered > unansweredHeartbeatsMax {
			y.actions.closeReason = "the node did not answer a request"
		}
		return have, false
	}
	y.unanswered = 0
	if y.loading {
		return have, false
	}
	y.mirror.Reached(h.Tick)
	y.mirror.Retry()
	if !y.mirror.Settled() {
		if y.unsettled++; y.unsettled >= unsettledHeartbeatsMax && y.mirror.needsRepair == 0 {
			y.recheckHashes()
		}
		y.requestMissing()
		return have, false
	}
	y.unsettled = 0
	have = y.mirror.Hashes()
	if have == h.Hashes || y.sequencesOnly && have.Sequences == h.Hashes.Sequences {
		return have, false
	}
	y.recheckHashes()
	y.requestMissing()
	return have, true
}

// recheckHashes asks for the hashes of everything mirrored.
func (y *syncer) recheckHashes() {
	y.divergences++
	y.unsettled = 0
	y.mirror.rehash()
	y.hashQueue = append(y.hashQueue, split(y.mirror.area, wire.HashesChunksMax)...)
}

// hashes handles the answer to GetHashes.
func (y *syncer) hashes(h *wire.ChunkHashes) {
	if !y.hashesSent {
		return
	}
	y.hashesSent, y.unanswered = false, 0
	if len(y.hashQueue) == 0 {
		return // resubscribed meanwhile
	}
	rect := y.hashQueue[0]
	y.hashQueue = y.hashQueue[1:]
	y.mirror.ApplyHashes(rect, h)
	y.requestMissing()
}

// requestMissing sends the next Repair and GetHashes; one of each may be in flight.
func (y *syncer) requestMissing() {
	if !y.connected || y.pendingBases > 0 || y.loading {
		return
	}
	if y.mirror.unknown > 0 && len(y.hashQueue) == 0 {
		y.hashQueue = y.mirror.Unknown(wire.HashesChunksMax)
	}
	if len(y.hashQueue) > 0 && !y.hashesSent {
		y.hashesSent, y.unanswered = true, 0
		y.actions.send = append(y.actions.send, &wire.GetHashes{Chunks: y.hashQueue[0]})
	}
	if y.mirror.requested == 0 && y.mirror.needsRepair > 0 && !y.hashesSent {
		list := y.mirror.Behind(wire.RepairChunksMax)
		y.repairs += uint64(len(list))
		y.unanswered = 0
		y.actions.send = append(y.actions.send, &wire.Repair{Chunks: list})
	}
}
