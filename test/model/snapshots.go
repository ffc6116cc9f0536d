package model

import "slices"

// This file takes the model back in time.

// snapshot is the whole model at one time, and what can take the node back to it.
type snapshot struct {
	model

	at      int64
	undo    []func() // set back what the model's pointers lead to
	archive []byte   // of a backup
	copyAt  int64    // the time of a copy in the continuous backup
	disk    string   // a copy of the board's folder
}

func (g *game) snapshot() snapshot {
	s := snapshot{model: g.model, at: g.now}
	s.history = g.clone()
	s.undo = slices.Concat(
		remember(g.players), remember(g.guests), remember(g.cards), remember(g.removals), remember(g.reports),
	)
	return s
}

// remember returns functions that give the items their present values again.
func remember[T any](items []*T) (undo []func()) {
	for _, item := range items {
		value := *item
		undo = append(undo, func() { *item = value })
	}
	return undo
}

// goBack makes the model exactly as it was. It forgets all later snapshots, so that the people have only one past.
func (g *game) goBack(s snapshot) {
	g.model = s.model
	g.history = s.clone()
	for _, undo := range s.undo {
		undo()
	}
	isEarlier := func(other snapshot) bool { return other.at <= s.at }
	g.backups = filter(g.backups, isEarlier)
	g.copies = filter(g.copies, isEarlier)
	g.disks = filter(g.disks, isEarlier)
	g.lastCrash = g.now // the snapshot may lack what the node stores in the background
}
