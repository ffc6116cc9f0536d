package history_test

import "github.com/placed-board/placed/services/history/historytest"

var stage = historytest.Stage

const hourMs = 3600 * 1000

func must[T any](value T, err error) T { return historytest.Must(value, err) }
