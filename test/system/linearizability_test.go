//go:build integration && unix

package system

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/placed-board/placed/board"
)

// linearizeTimeout is the timeout for checking all histories of a trial.
const linearizeTimeout = 60 * time.Second

// turnTaken is a placement that took a turn of its user.
type turnTaken struct {
	turn      uint64
	version   uint64 // of the settings; 0: not known
	wait      int64  // ns, from the turn before
	call, ret int64  // ns
}

// turnNamed is an answer that named the user's next turn.
type turnNamed uint64

// turnsAtEnd is how many turns the journals show.
type turnsAtEnd uint64

// userState is a user: the next turn, and the earliest time at which the last one can have been taken.
type userState struct {
	next uint64
	at   int64 // ns
}

// userModel is a counter: each turn follows the one before, and not sooner than the cooldown (I1, I2, I3).
var userModel = porcupine.Model{
	Init: func() any { return userState{next: 1} },
	Step: func(state, input, _ any) (bool, any) {
		s := state.(userState)
		switch o := input.(type) {
		case turnTaken:
			earliest := o.call
			if s.next > 1 {
				earliest = max(earliest, s.at+o.wait)
			}
			return o.turn == s.next && o.ret >= earliest, userState{next: s.next + 1, at: earliest}
		case turnNamed:
			return s.next >= uint64(o), s
		case turnsAtEnd:
			return s.next == uint64(o)+1, s
		}
		return false, s
	},
}

// tileWrite is a placement on a tile. writes counts the earlier writes, and reads counts the reads that saw the previous one.
type tileWrite struct {
	sequence      uint64
	colour        board.Colour
	writes, reads int
	call, ret     int64 // ns
}

// tileSeen is a read that showed the tile after so many writes; rank is its position among the reads that saw the same write.
type tileSeen struct {
	colour       board.Colour
	unknownWrite bool // it names a placement that is not on the board
	writes, rank int
	call, ret    int64 // ns
}

// tileAtEnd is how many writes the journals show.
type tileAtEnd int

// tileState is a tile: how often it was written, how many reads have seen that, what it shows.
type tileState struct {
	writes, reads int
	sequence      uint64
	colour        board.Colour
}

// tileModel is a register: each read shows a write that had begun when the read returned, and none that was overwritten by
// another before the read was allowed to begin (I2, I4, I6).
var tileModel = porcupine.Model{
	Init: func() any { return tileState{} },
	Step: func(state, input, _ any) (bool, any) {
		s := state.(tileState)
		switch o := input.(type) {
		case tileWrite:
			ok := o.writes == s.writes && o.reads == s.reads && o.sequence > s.sequence
			return ok, tileState{writes: s.writes + 1, sequence: o.sequence, colour: o.colour}
		case tileSeen:
			ok := !o.unknownWrite && o.writes == s.writes && o.rank == s.reads && o.colour == s.colour
			s.reads++
			return ok, s
		case tileAtEnd:
			return s.writes == int(o), s
		}
		return false, s
	},
}

// check verifies each user and tile against its model. It returns the violations and the number of operations. A timeout counts as a
// violation.
func (h *histories) check(timeout time.Duration) (violations []violation, operations int) {
	end := time.Now().Add(timeout)
	for user, ops := range h.users {
		operations += len(ops)
		if why := linearize(userModel, ops, time.Until(end)); why != "" {
			violations = append(violations, violation{"I3", fmt.Sprintf("history of user %s: %s", user, why)})
		}
	}
	for at, ops := range h.tiles {
		operations += len(ops)
		if why := linearize(tileModel, ops, time.Until(end)); why != "" {
			violations = append(violations, violation{"I6", fmt.Sprintf("history of tile %v: %s", at, why)})
		}
	}
	return violations, operations
}

// violation is a history that is not linearizable.
type violation struct{ invariant, why string }

// linearize returns why the operations are not linearizable, or "" if they are.
func linearize(model porcupine.Model, ops []porcupine.Operation, timeout time.Duration) string {
	if timeout <= 0 {
		return "not checked in time"
	}
	result, info := porcupine.CheckOperationsVerbose(model, ops, timeout)
	switch result {
	case porcupine.Ok:
		return ""
	case porcupine.Unknown:
		return fmt.Sprintf("the check of %d operations did not end in time", len(ops))
	case porcupine.Illegal:
	}
	longest := 0
	var inOrder []porcupine.Operation
	for _, partition := range info.PartialLinearizationsOperations() {
		for _, p := range partition {
			if len(p) >= longest {
				longest, inOrder = len(p), p
			}
		}
	}
	left := slices.DeleteFunc(slices.Clone(ops), func(o porcupine.Operation) bool { return slices.Contains(inOrder, o) })
	slices.SortFunc(left, func(a, b porcupine.Operation) int { return cmp.Compare(a.Return, b.Return) })
	if len(left) == 0 || len(inOrder) == 0 {
		return "no operation can be linearized first"
	}
	return fmt.Sprintf("%d of %d operations are linearizable, ending with %T%+v; %T%+v cannot follow", longest, len(ops),
		inOrder[longest-1].Input, inOrder[longest-1].Input, left[0].Input, left[0].Input)
}
