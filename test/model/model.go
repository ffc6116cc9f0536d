// Package model tests that the features of a node keep their promises in combination.
//
// It sends random actions to a whole node, and applies the same actions to a naive model: a few lists of what has happened.
// Each reader of the node must then show what the model computes from these lists. The package knows the node only through HTTP.
//
// Begin with the type model. Then read the tables in actions.go, scenes.go and readers.go.
// restores.go says what a restore keeps.
// run.go plays them, and cmd/placed/model_test.go starts the node.
package model

import (
	"cmp"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// The board is small, so that actions meet. Its tiles lie in three chunks of two blocks, and a smaller size hides some.
var (
	tiles = []board.Point{{X: 0}, {X: 50}, {X: 100}, {X: 101}, {X: 0, Y: 1}, {X: 100, Y: 1}}
	sizes = []board.Rect{
		{Width: 101, Height: 2}, {Width: 51, Height: 2}, {Width: 102, Height: 1}, {Width: 102, Height: 2}, {Width: 51, Height: 1},
	}
	// openAreas has one that no size can hold. The zero Rect opens the whole board.
	openAreas = []board.Rect{
		{X: 100, Width: 3, Height: 1}, {Width: 51, Height: 1}, {X: 100, Y: 1, Width: 1, Height: 1}, {}, {X: 50, Width: 51, Height: 2},
	}
	// FirstSize is the size with which the node must create its board.
	FirstSize  = sizes[0]
	everywhere = board.Rect{Width: board.SideMax, Height: board.SideMax}
)

// forever is later than all times. A time is in Unix milliseconds, and names the action that began then.
const forever = math.MaxInt64

// model is all that has happened. Nothing in it is cached or counted ahead.
type model struct {
	history

	players  []*player
	guests   []*guest
	cards    []*card
	bans     []ban
	removals []*removal
	reports  []*report

	corrections []correction
}

// history is the part of the model that a restore takes from the backup. Its lists only grow, except waiting.
type history struct {
	created      int64 // when a reset made the board, or 0
	settings     []settings
	writes       []write
	waiting      []write // the tiles of stamps that lie outside the open area
	decisions    []decision
	finished     []event
	groupChanges []groupChange
}

// clone returns a copy that later actions do not change.
func (h history) clone() history {
	h.settings, h.writes, h.decisions = slices.Clone(h.settings), slices.Clone(h.writes), slices.Clone(h.decisions)
	h.finished, h.groupChanges = slices.Clone(h.finished), slices.Clone(h.groupChanges)
	h.waiting = slices.Clone(h.waiting)
	return h
}

// write is a player's placement, or one tile of a stamp or a clear.
type write struct {
	at     int64
	tile   board.Point
	colour board.Colour
	player *player // nil for a stamp or a clear
	job    string  // the ID of that stamp or clear
	clears bool

	stampedAt int64 // if the tile has waited for its area to open: the time of its stamp
}

// decision is a job of the staff: a stamp, a clear, a rollback or an undo.
type decision struct {
	at     int64
	id     string
	hides  *selection // of a rollback
	undoes string     // of an undo
}

// selection is what a rollback hides.
type selection struct {
	player       *player // nil: everybody, with stamps and clears
	rect         board.Rect
	since, until int64
}

func (s *selection) contains(w write) bool {
	at := cmp.Or(w.stampedAt, w.at)
	return (s.player == nil || s.player == w.player) && s.rect.Contains(w.tile) && s.since <= at && at <= s.until
}

type player struct {
	name   string // the current one
	token  string
	joined int64 // when
	erased int64 // when, or forever
}

// existsAt reports whether the player was not yet erased at a time.
func (p *player) existsAt(at int64) bool { return p.erased == forever || p.erased > at }

// ban is a ban for ever, or its lifting.
type ban struct {
	at      int64
	player  *player
	lifts   bool
	removal *removal // if the ban belongs to one
}

// removal is a request to remove a player. Several requests can have one ID, and are then undone together.
type removal struct {
	selection
	id     string
	undone bool
}

// filter returns the items for which keep is true.
func filter[T any](list []T, keep func(T) bool) (kept []T) {
	for _, item := range list {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// last returns the last item, or the zero value.
func last[T any](list []T) (item T) {
	if len(list) > 0 {
		item = list[len(list)-1]
	}
	return item
}

// settingsAt returns the settings of a time, or else the first ones.
func (m *model) settingsAt(at int64) settings {
	return last(filter(m.settings, func(s settings) bool { return s.at <= max(at, m.settings[0].at) }))
}

func (m *model) current() settings { return last(m.settings) }

func (m *model) visibleTiles() []board.Point { return filter(tiles, m.current().size.Contains) }

// openTiles returns the tiles that players may paint while the board is open.
func (m *model) openTiles() []board.Point {
	s := m.current()
	return filter(tiles, func(tile board.Point) bool { return s.shown().Contains(tile) && !s.protected.has(tile) })
}

// eventStart returns when the event began that was under way at a time.
func (h *history) eventStart(at int64) int64 {
	return last(filter(h.finished, func(e event) bool { return e.end <= at })).end
}

// undone reports whether an undo names a job, and is not undone itself.
func (m *model) undone(job string) bool {
	return job != "" && slices.ContainsFunc(m.decisions, func(d decision) bool { return d.undoes == job && !m.undone(d.id) })
}

// public reports whether everybody may see a write.
func (m *model) public(w write) bool {
	rollsBack := func(d decision) bool { return d.hides != nil && d.hides.contains(w) && !m.undone(d.id) }
	return !m.undone(w.job) && !slices.ContainsFunc(m.decisions, rollsBack) && !m.removed(w.player, w.at)
}

// eventWrites returns the public writes of the event that was under way at a time, up to that time.
func (m *model) eventWrites(at int64) []write {
	return filter(m.writes, func(w write) bool { return m.eventStart(at) < w.at && w.at <= at && m.public(w) })
}

// shown returns the write that a tile shows at a time. It is the zero write if the tile is blank.
func (m *model) shown(tile board.Point, at int64) write {
	return last(onTile(m.eventWrites(at), tile))
}

func onTile(writes []write, tile board.Point) []write {
	return filter(writes, func(w write) bool { return w.tile == tile })
}

func byPlayer(writes []write, p *player) []write {
	return filter(writes, func(w write) bool { return w.player == p })
}

func byPlayers(writes []write) []write {
	return filter(writes, func(w write) bool { return w.player != nil })
}

// newestBan returns a player's last ban or lifting that is not undone, or the zero value.
func (m *model) newestBan(p *player) ban {
	return last(filter(m.bans, func(b ban) bool { return b.player == p && (b.removal == nil || !b.removal.undone) }))
}

func (m *model) banned(p *player) bool {
	newest := m.newestBan(p)
	return newest.player != nil && !newest.lifts
}

// removed reports whether a removal hides what a player has made at a time.
func (m *model) removed(p *player, madeAt int64) bool {
	return slices.ContainsFunc(m.removals, func(r *removal) bool { return !r.undone && r.contains(write{at: madeAt, player: p}) })
}

// removedSince reports whether a player has been removed since a time, whatever the removal's period.
func (m *model) removedSince(p *player, at int64) bool {
	return slices.ContainsFunc(m.removals, func(r *removal) bool { return !r.undone && r.player == p && at <= r.until })
}

// artist returns the player for whom a tile stands, or nil. Repeating the tile's colour does not take it over.
func (m *model) artist(tile board.Point) *player {
	var standing write
	for _, w := range onTile(m.eventWrites(forever), tile) {
		if w.player == nil || w.colour != standing.colour {
			standing = w
		}
	}
	return standing.player
}

// closing returns when the board closed, or forever unless it stays closed.
func (m *model) closing() int64 {
	at := int64(forever)
	for _, s := range slices.Backward(m.settings) {
		if !s.closed || !m.current().staysClosed() {
			break
		}
		if s.staysClosed() {
			at = s.at
		}
	}
	return at
}

// hasOpened reports whether the board has been open during the current event.
func (m *model) hasOpened() bool {
	return slices.ContainsFunc(m.settings, func(s settings) bool { return !s.closed && s.at >= m.eventStart(forever) })
}

// resultIsFinal reports whether the current event has opened, and is closed now.
func (m *model) resultIsFinal() bool { return m.hasOpened() && m.current().staysClosed() }

// record returns the title and the size of a finished event. What a host sets after the closing is for the next event.
func (m *model) record(e event) (title string, size board.Rect) {
	start := m.eventStart(e.end - 1)
	closing := last(filter(m.settings, func(s settings) bool { return !s.closed && start <= s.at && s.at < e.end }))
	if !closing.size.Valid() { // it has never opened
		closing = m.settingsAt(e.end)
	}
	size = closing.shown()
	painted := filter(m.writes, func(w write) bool { return w.at > start && w.at <= closing.at && !w.clears })
	for _, s := range m.settings {
		if len(painted) > 0 && m.settingsAt(painted[0].at).at <= s.at && s.at <= closing.at {
			size = size.Union(s.shown())
		}
	}
	return cmp.Or(m.corrected(e).title, closing.title), size
}

// hiddenAt reports whether a time belongs to a hidden event. That lasts until the board opens again.
func (m *model) hiddenAt(at int64) bool {
	return slices.ContainsFunc(m.finished, func(e event) bool {
		reopens := func(s settings) bool { return !s.closed && e.end < s.at && s.at <= at }
		return m.corrected(e).hidden && m.eventStart(e.end-1) <= at && !slices.ContainsFunc(m.settings, reopens)
	})
}
