package client

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/placed-board/placed/wire"
)

// receive handles one message and must not retain b. An error ends the connection.
func (s *Session) receive(b []byte) error {
	s.mu.Lock()
	s.heardAt = time.Now()
	s.stats.Messages++
	s.stats.Bytes += uint64(len(b))
	isFrame := wire.IsFrame(b)
	if isFrame {
		s.stats.Frames++
	}
	s.mu.Unlock()
	if isFrame {
		return s.receiveFrame(b)
	}
	m, err := wire.DecodeServer(b)
	if err != nil {
		s.mu.Lock()
		s.stats.Undecodable++
		s.mu.Unlock()
		s.log.Warn("undecodable message", "err", err)
		return nil // a newer node may know messages that this client does not
	}
	switch m := m.(type) {
	case *wire.Hello:
		return errors.New("client: a second hello")
	case *wire.Base:
		if s.sync == nil {
			s.setState(StateLive)
			return nil
		}
		return s.withSyncer(func(y *syncer) { y.base(m) })
	case *wire.Heartbeat:
		return s.receiveHeartbeat(m)
	case *wire.Me:
		s.receiveMe(m)
	case *wire.Placed:
		s.receivePlaced(m)
	case *wire.SettingsChanged:
		return s.receiveSettings(m)
	case *wire.ChunkHashes:
		if s.sync != nil {
			return s.withSyncer(func(y *syncer) { y.hashes(m) })
		}
	case *wire.Notice:
		s.receiveNotice(m)
	case *wire.Move:
		s.mu.Lock()
		s.moveAt = time.Now().Add(time.Duration(rand.Int64N(max(m.WithinMs, 1))) * time.Millisecond)
		s.mu.Unlock()
	case *wire.Groups:
		if f := s.options.Hooks.OnGroups; f != nil {
			f(*m)
		}
	case *wire.Outage: // this client does not ask for it
	case *wire.Frame: // handled above
	}
	return nil
}

func (s *Session) receiveFrame(b []byte) error {
	h := &s.options.Hooks
	if h.OnFrame != nil || h.OnSection != nil {
		f := FrameInfo{Bytes: len(b), At: time.Now()}
		var err error
		if f.Tick, f.Repair, err = frameTick(b); err == nil && h.OnFrame != nil {
			h.OnFrame(f)
		}
		if err == nil && h.OnSection != nil {
			_, _, _ = wire.DecodeFrame(b, func(section *wire.Section) error {
				if s.options.Mirror || s.trimToNew(f, section) {
					h.OnSection(f, section)
				}
				return nil
			})
		}
	}
	if s.sync == nil {
		return nil
	}
	return s.withSyncer(func(y *syncer) { _ = y.frame(b) })
}

// trimToNew removes the placements that OnSection has already seen from a section, and reports whether any are left.
func (s *Session) trimToNew(f FrameInfo, section *wire.Section) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sync.trimToNew(f, section)
}

func (s *Session) receiveHeartbeat(m *wire.Heartbeat) error {
	if f := s.options.Hooks.OnHeartbeat; f != nil {
		f(*m)
	}
	s.mu.Lock()
	s.online = m.Online
	s.mu.Unlock()
	if s.sync == nil {
		return nil
	}
	diverged, have := false, m.Hashes
	err := s.withSyncer(func(y *syncer) { have, diverged = y.heartbeat(m) })
	if diverged && s.options.Mirror {
		s.log.Warn("the mirror differs from the node's board", "tick", m.Tick, "want", m.Hashes, "have", have)
		if f := s.options.Hooks.OnDivergence; f != nil {
			f(m.Hashes, have)
		}
	}
	return err
}

func (s *Session) receiveSettings(m *wire.SettingsChanged) error {
	s.mu.Lock()
	wasTooLarge := s.tooLarge()
	if m.Settings.Version > s.settings.Version {
		s.settings = m.Settings
	}
	fitsNow := wasTooLarge && !s.tooLarge()
	s.mu.Unlock()
	var err error
	if s.sync != nil {
		err = s.withSyncer(func(y *syncer) { y.settingsChanged(m) })
	} else if fitsNow {
		err = s.Subscribe(true, wire.ChunkRect{}) // settings affect only subscriptions to the whole board
	}
	if f := s.options.Hooks.OnSettings; f != nil {
		f(m.Settings)
	}
	return err
}

// withSyncer passes an event to the syncer and performs the resulting actions. An error ends the connection.
func (s *Session) withSyncer(event func(*syncer)) error {
	s.mu.Lock()
	event(s.sync)
	a := s.sync.takeActions()
	state, previous := s.sync.state(), s.state
	if s.conn == nil {
		state = previous
	}
	if state != previous {
		s.state = state
		s.wakeWaiters()
	}
	var ctx context.Context
	if a.fetch {
		ctx, s.cancelFetch = context.WithCancel(s.ctx)
	}
	id := s.connID
	s.mu.Unlock()
	for _, m := range a.send {
		_ = s.send(m)
	}
	if f := s.options.Hooks.OnState; f != nil && state != previous {
		f(state)
	}
	if a.fetch {
		go s.fetch(ctx, id) // after the hook, so that StateLoading is reported before StateLive
	}
	if a.closeReason != "" {
		return errors.New("client: " + a.closeReason)
	}
	return nil
}

// fetchAttemptsMax is how often the board is asked for before its chunks are repaired instead.
const fetchAttemptsMax = 4

// fetch gets the board over HTTP and hands it to the mirror, unless the connection that needed it has ended.
func (s *Session) fetch(ctx context.Context, id uint64) {
	for attempt := range fetchAttemptsMax {
		began := time.Now()
		buffer := boardBuffers.Get().(*[]byte)
		b, body, err := s.api.board(ctx, (*buffer)[:0], attempt > 0)
		if err == nil {
			_ = s.withSyncer(func(y *syncer) {
				if s.connID == id {
					err = y.body(body)
				}
			})
		}
		*buffer = b
		boardBuffers.Put(buffer)
		if err == nil || ctx.Err() != nil {
			return
		}
		s.log.Debug("cannot fetch the board", "err", err)
		pause := s.options.Backoff.delay(attempt, time.Since(began))
		if p, ok := errors.AsType[*Problem](err); ok {
			pause = max(pause, p.RetryAfter())
		}
		if sleep(ctx, pause) != nil {
			return
		}
	}
	_ = s.withSyncer(func(y *syncer) {
		if s.connID == id {
			y.fetchFailed()
		}
	})
}

// boardBuffers pools buffers for board bodies.
var boardBuffers = sync.Pool{New: func() any { return new([]byte) }}
