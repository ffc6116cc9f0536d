package event

import "github.com/placed-board/placed/board"

// This file has the events about the whole board.

// RoomSet says that the room code was replaced or turned off.
type RoomSet struct {
	Seed    string // nodes derive the code from it; "" turns the code off
	By, Why string
}

func (RoomSet) validate() error { return nil }

// Upgraded says that the board's format has risen. Package migrate writes and reads these events.
type Upgraded struct{}

func (Upgraded) validate() error { return nil }

// Corrected says that a host has changed a finished event. Here, "event" means a period of play on the board.
type Corrected struct {
	// EndJob is the ID of the job that ended the event.
	// So the correction applies to a restored board that has this event, and to no event after a reset.
	EndJob string
	Number int // of the event, for the moderators' log
	// StartMs is when the board was created, or when the event before this one ended. 0.4.0 does not store it.
	// By this time, a restore recognises the event in a backup from before its end.
	StartMs int64
	board.EventCorrection
	By, Why string
}

func (Corrected) validate() error { return nil }
