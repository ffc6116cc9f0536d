package main

import "fmt"

// reservedFiles is how many open files a node keeps free of sessions: for the store, HTTP requests and other nodes. Under a small limit, it
// keeps half.
const reservedFiles = 1000

// sessionsWithin returns how many of the wanted sessions fit a limit of open files. 0 means that there is no limit.
func sessionsWithin(wanted, fileLimit int) int {
	if fileLimit == 0 {
		return wanted
	}
	return min(wanted, fileLimit-min(reservedFiles, fileLimit/2))
}

// describeSessionLimit tells the operator how many sessions the node accepts, and how to get more.
func describeSessionLimit(wanted, fileLimit int) string {
	if sessions := sessionsWithin(wanted, fileLimit); sessions < wanted {
		return fmt.Sprintf("at most %d, because this process may open only %d files (raise ulimit -n, or add nodes)", sessions, fileLimit)
	}
	return fmt.Sprintf("at most %d (--sessions-max)", wanted)
}
