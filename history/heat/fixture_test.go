package heat

import "github.com/placed-board/placed/history/historytest"

func must[T any](value T, err error) T { return historytest.Must(value, err) }
