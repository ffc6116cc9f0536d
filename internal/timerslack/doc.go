// Package timerslack lets the kernel wake this process slightly late from timed sleeps, so that it wakes less often.
//
// Go's monitor thread sleeps for only 20 us at a time after the process was idle. At a few hundred placements a
// second, a node is idle between any two, so those sleeps cause about half of its context switches.
// Sockets and the disk still wake the process at once.
package timerslack
