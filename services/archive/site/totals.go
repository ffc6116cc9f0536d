package site

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"io"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
)

// totals is the file totals.json. It counts as the rankings do: without rolled-back placements, banned players,
// imported pictures and imported areas. Times are Unix milliseconds, and 0 if nobody has painted.
type totals struct {
	Title      string `json:"title"`
	Width      int    `json:"width"`
	Height     int    `json:"height"`
	Placements int    `json:"placements"`
	Painters   int    `json:"painters"`
	FirstMs    int64  `json:"first_ms"`
	LastMs     int64  `json:"last_ms"`
}

// The file playersName has each player's hash and count of placements. With it, a ban needs no new replay.
// Visitors must not get it.
const (
	playersName = "players.bin"
	playerBytes = 8 + 4
)

// playerHash stands for a user's ID, and takes a fifth of its memory.
type playerHash uint64

func hashOf(user board.UserID) playerHash { return playerHash(xxhash.Sum64String(string(user))) }

// counts is what a replay has counted of an event.
type counts struct {
	byPlayer        map[playerHash]uint32
	firstMs, lastMs int64 // of players' and imported placements
	changedMs       int64 // of the last change, which may be a stamp or a clear
}

// add counts a placement of the event. It returns the player who has made it, or "".
func (c *counts) add(p *board.Placement) board.UserID {
	c.changedMs = max(c.changedMs, p.AtMs)
	if history.InUserHistory(p) {
		c.firstMs, c.lastMs = cmp.Or(c.firstMs, p.AtMs), max(c.lastMs, p.AtMs)
	}
	if !history.ByPlayer(p) {
		return ""
	}
	c.byPlayer[hashOf(p.User)]++
	return p.User
}

// totals returns the totals of all players, banned or not.
func (c *counts) totals(event record) totals {
	t := totals{
		Title: event.Title, Width: event.Width, Height: event.Height,
		Painters: len(c.byPlayer), FirstMs: c.firstMs, LastMs: c.lastMs,
	}
	for _, placements := range c.byPlayer {
		t.Placements += int(placements)
	}
	return t
}

// writePlayers writes the file playersName.
func (c *counts) writePlayers(w io.Writer) error {
	buffered := bufio.NewWriter(w)
	var entry [playerBytes]byte
	for player, placements := range c.byPlayer {
		binary.LittleEndian.PutUint64(entry[:8], uint64(player))
		binary.LittleEndian.PutUint32(entry[8:], placements)
		_, _ = buffered.Write(entry[:]) // Flush returns the error
	}
	return buffered.Flush()
}

// without returns the totals without some players. file has the content of playersName.
func (t totals) without(players map[playerHash]bool, file io.Reader) (totals, error) {
	buffered := bufio.NewReader(file)
	var entry [playerBytes]byte
	for {
		_, err := io.ReadFull(buffered, entry[:])
		if errors.Is(err, io.EOF) {
			return t, nil
		}
		if err != nil {
			return t, err
		}
		if players[playerHash(binary.LittleEndian.Uint64(entry[:8]))] {
			t.Painters--
			t.Placements -= int(binary.LittleEndian.Uint32(entry[8:]))
		}
	}
}
