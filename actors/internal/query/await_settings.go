package query

import (
	"context"
	"time"

	"github.com/placed-board/placed/internal/worker"
)

// AwaitSettings checks every settingsPollEvery, and gives up after settingsWaitMax.
const (
	settingsPollEvery = 20 * time.Millisecond
	settingsWaitMax   = 3 * time.Second
)

// AwaitSettings waits while a peer has settings that this node has yet to read, because they may make the board
// private. It returns false if that takes too long, or ctx ends.
func (r *Reader) AwaitSettings(ctx context.Context) bool {
	for waited := time.Duration(0); r.peers.HaveNewerSettings(); waited += settingsPollEvery {
		if waited >= settingsWaitMax || !worker.Sleep(ctx, settingsPollEvery) {
			return false
		}
	}
	return true
}
