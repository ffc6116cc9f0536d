package heat

import "github.com/placed-board/placed/services/history/historytest"

func must[T any](value T, err error) T { return historytest.Must(value, err) }
