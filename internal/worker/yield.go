package worker

import "runtime"

// Yield lets other goroutines run. Call it about once a millisecond during a long computation.
//
// Go interrupts a goroutine only after 10 ms. A placement waits for a processor at each step of its way, so a few
// computations that never yield can delay it by a quarter of a second.
func Yield() { runtime.Gosched() }
