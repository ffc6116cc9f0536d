// Package board defines the values and rules that all other packages share. Read it in this order:
//
//   - geometry.go divides the board into tiles, chunks, blocks and regions.
//   - request.go has a user's request to place a tile, and the reply. refusal.go lists the reasons to refuse it.
//   - placement.go has the event that an accepted request becomes.
//   - settings.go and throttle.go decide where and when a user may place. plan.go schedules changes of the settings.
//
// Most other files declare data that the HTTP APIs exchange.
//
// The package does no I/O, reads no clock and imports only the standard library. Times are Unix milliseconds, and durations are milliseconds.
// Fields named By and Why record who made a change and for what reason. I1 to I10 are the invariants in ARCHITECTURE.md.
package board
