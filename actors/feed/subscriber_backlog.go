package feed

// The backlog holds the frames and settings that a subscriber has not written to all sessions yet. A subscriber with few sessions writes it at
// once. In a crowd it waits for a write slot (see Fanout), and then gives each session all its frames in one write.
//
// Repairs, heartbeats and answers refer to the newest frame. So a session always gets its backlog before any of them.

import (
	"slices"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/wire"
)

// backlogMax is how many updates can wait for a write slot. A subscriber with more writes them without a slot.
const backlogMax = 64

// update is an entry of the backlog: a frame, or new settings.
type update struct {
	frame    FrameMade
	settings *SettingsPublished
	added    []ChunkMark // chunks that the settings add to the board
}

// span names consecutive frames of the backlog, and says whether a heartbeat follows them.
type span struct {
	from, to  int
	heartbeat bool
}

func (s *Subscriber) crowded() bool { return s.viewers > s.crowd }

func (s *Subscriber) addToBacklog(wallMs int64, u update) {
	s.backlog = append(s.backlog, u)
	if s.crowded() && len(s.backlog) < backlogMax {
		s.emit(AskWriteSlot{})
		return
	}
	s.writeBacklog(wallMs)
}

// writeBacklog brings all sessions up to date. In a crowd, a heartbeat goes early if it can share this write.
func (s *Subscriber) writeBacklog(wallMs int64) {
	s.each(func(x *session) {
		heartbeat := s.crowded() && x.whole && partition.Elapsed(wallMs, x.beatMs, HeartbeatMs/2)
		s.flush(wallMs, x, heartbeat)
		x.written = 0
	})
	s.backlog = nil
	clear(s.joined)
}

// flushSession brings one session up to date and returns it. It returns nil if the session has ended.
func (s *Subscriber) flushSession(wallMs int64, id wire.SessionID) *session {
	x := s.sessions[id]
	if x != nil {
		s.flush(wallMs, x, false)
	}
	return x
}

// flush writes a session's part of the backlog.
func (s *Subscriber) flush(wallMs int64, x *session, heartbeat bool) {
	if x.lagging && x.owedNothing() && x.conn.Flush() == wire.WriteDone {
		// The last write was only larger than the socket's buffer. The session needs no repair.
		x.lagging = false
		s.counters.Recoveries++
	}
	retry := x.lagging && x.written < len(s.backlog)
	for x.written < len(s.backlog) {
		from := x.written
		x.written++
		if u := &s.backlog[from]; u.settings != nil {
			s.writeSettings(x, u)
			retry = retry || len(x.missed) > 0
			continue
		}
		for x.written < len(s.backlog) && s.backlog[x.written].settings == nil {
			x.written++
		}
		s.writeFrames(wallMs, x, span{from, x.written, heartbeat && x.written == len(s.backlog)})
	}
	if retry {
		s.catchUp(wallMs, x)
	}
}

// writeFrames sends frames in one write. If the socket is full, it notes which chunks the session misses.
func (s *Subscriber) writeFrames(wallMs int64, x *session, frames span) {
	if x.state != sessionLive {
		return
	}
	if !x.lagging {
		if sealed := s.join(wallMs, x, frames); sealed == nil || s.write(x, sealed) != wire.WriteBusy {
			if frames.heartbeat {
				x.beatMs = wallMs
			}
			return
		}
	}
	for _, u := range s.backlog[frames.from:frames.to] {
		x.miss(u.frame.Marks)
	}
}

// join concatenates what a session gets of some frames. Sessions of the whole board share the bytes.
func (s *Subscriber) join(wallMs int64, x *session, frames span) wire.Sealed {
	if sealed, ok := s.joined[frames]; ok && x.whole {
		return sealed
	}
	sealed := slices.Clip(x.part(s.backlog[frames.from].frame)) // appending must not change the shared frame
	for _, u := range s.backlog[frames.from+1 : frames.to] {
		sealed = append(sealed, x.part(u.frame)...)
	}
	if frames.heartbeat {
		sealed = append(sealed, s.heartbeat(wallMs, s.hashes)...)
	}
	if x.whole {
		s.joined[frames] = sealed
	}
	return sealed
}

// writeSettings sends new settings. It marks chunks that a larger board shows as missing, so that the next repair contains them.
func (s *Subscriber) writeSettings(x *session, u *update) {
	if x.lagging || s.write(x, u.settings.Sealed) == wire.WriteBusy {
		x.settingsOwed = true
	}
	if x.state != sessionLive || x.whole && !u.settings.Rules.Settings().Whole() {
		return
	}
	for _, mark := range u.added {
		if x.sees(mark.Chunk) {
			x.want([]wire.ChunkAt{{Chunk: mark.Chunk}})
			s.lag(x)
		}
	}
}
