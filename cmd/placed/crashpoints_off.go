//go:build !crashpoints

package main

import (
	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/store"
)

// crashPoint returns nil: only test builds have crash points.
func crashPoint() func(point string) { return nil }

// testClock returns nil: only test builds can shift the clock.
func testClock() actors.Clock { return nil }

func withPeopleCrashPoint(st store.Store) store.Store { return st }
