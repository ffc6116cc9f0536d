package load

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// screen records when a listener's board first showed each sequence of each chunk. Unlike the witness, it also follows repairs and restarts.
type screen struct {
	mu      sync.Mutex // guards the fields below
	session *client.Session
	shown   map[board.ChunkID][]shownSequence // ascending
	frameAt time.Time                         // when the newest frame arrived
	changed []board.ChunkID                   // by that frame; they are not in shown yet
}

type shownSequence struct {
	sequence uint64
	at       time.Time
}

func (s *screen) attach(session *client.Session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.session = session
}

// onSection runs before the mirror gets the section. So a frame's sequences can be read only when the next frame begins.
func (s *screen) onSection(f client.FrameInfo, section *wire.Section) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !f.At.Equal(s.frameAt) {
		s.readSequences()
	}
	s.frameAt, s.changed = f.At, append(s.changed, section.Chunk)
}

// readSequences moves the changed chunks to shown. The caller holds mu.
func (s *screen) readSequences() {
	if s.session == nil {
		return
	}
	_ = s.session.View(func(m *client.Mirror) {
		var tiles board.Tiles
		for _, chunk := range s.changed {
			sequence, _ := m.Chunk(chunk, &tiles)
			if earlier := s.shown[chunk]; len(earlier) == 0 || sequence > earlier[len(earlier)-1].sequence {
				s.shown[chunk] = append(earlier, shownSequence{sequence, s.frameAt})
			}
		}
	})
	s.changed = s.changed[:0]
}

func (s *screen) shownAt(chunk board.ChunkID, sequence uint64) (_ time.Time, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.readSequences()
	shown := s.shown[chunk]
	i, _ := slices.BinarySearchFunc(shown, sequence, func(a shownSequence, b uint64) int { return cmp.Compare(a.sequence, b) })
	if i == len(shown) {
		return time.Time{}, false
	}
	return shown[i].at, true
}

// ShownAt returns when the slowest listener got a placement. ok is false if one has not got it in a frame.
// It needs ListenOptions.Screens, and a board that is sent whole. Call it after Settle.
func (l *Listeners) ShownAt(chunk board.ChunkID, sequence uint64) (latest time.Time, ok bool) {
	for _, one := range l.sessions {
		at, ok := one.screen.shownAt(chunk, sequence)
		if !ok {
			return time.Time{}, false
		}
		if at.After(latest) {
			latest = at
		}
	}
	return latest, true
}

// Screens is like Fanout, but covers the listeners of all nodes. It ignores c.User and c.Timeline, and needs what
// ShownAt needs. A placement that a listener has not got in a frame counts as arriving now.
func (l *Listeners) Screens(answers *ledger.Ledger, c FanoutConfig) measure.Summary {
	recorder, now := measure.NewRecorder(), time.Now()
	for _, p := range answers.All {
		if !p.Accepted() || p.Sent < c.From || p.Sent >= c.To {
			continue
		}
		for i, one := range l.sessions {
			if c.Listener != nil && !c.Listener(i) {
				continue
			}
			at, ok := one.screen.shownAt(p.At.Chunk(), p.Sequence)
			if !ok {
				at = now
			}
			recorder.Record(0, at.Sub(c.Start.Add(p.Sent)))
		}
	}
	return recorder.Summary()
}

// Shown returns the highest sequence of each chunk among the first listeners of all nodes.
// It needs a board that is sent whole, and ListenOptions.Screens.
func (l *Listeners) Shown() map[board.ChunkID]uint64 {
	sequences := map[board.ChunkID]uint64{}
	for _, one := range l.sessions[:min(l.nodes, len(l.sessions))] {
		one.screen.mu.Lock()
		for chunk, shown := range one.screen.shown {
			sequences[chunk] = max(sequences[chunk], shown[len(shown)-1].sequence)
		}
		one.screen.mu.Unlock()
	}
	return sequences
}
