package sequencer

import "github.com/placed-board/placed/services/history/historytest"

var stage = historytest.Stage

func must[T any](value T, err error) T { return historytest.Must(value, err) }
