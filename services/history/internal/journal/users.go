package journal

import "github.com/placed-board/placed/internal/worker"

// A job may name thousands of users, and the history of each needs several reads.
// So ForUsers starts one more goroutine for every UsersPerReader users, up to readersMax.
const (
	UsersPerReader = 10
	readersMax     = 32
)

// ForUsers calls read with the numbers from 0 to count-1, in parallel if there are many. It stops after an error.
func ForUsers(count int, read func(i int) error) error {
	readers := min(1+count/UsersPerReader, readersMax)
	return worker.InParallel(readers, count, read)
}
