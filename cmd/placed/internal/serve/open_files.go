package serve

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

// spareStoreFiles returns how many further files the embedded store may keep open. It gets half of what the sessions leave.
func spareStoreFiles(sessions, fileLimit int) int {
	const enough = 8000 // for the tables of the largest boards
	return max(0, min((fileLimit-sessions-reservedFiles)/2, enough))
}

// describeSessionLimit tells the operator how many sessions the node accepts, and how to get more.
func describeSessionLimit(wanted, fileLimit int) string {
	if sessions := sessionsWithin(wanted, fileLimit); sessions < wanted {
		return fmt.Sprintf("at most %d, because this process may open only %d files (raise ulimit -n, or add nodes)", sessions, fileLimit)
	}
	return fmt.Sprintf("at most %d (--sessions-max)", wanted)
}
