package problem

import (
	"fmt"
	"io/fs"
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/board"
)

// The page gives other refusals a reason of its own, such as too many groups.
func TestOnlyAWaitForTheFormatIsBlamedOnTheUpgrade(t *testing.T) {
	waits := From(fmt.Errorf("%w: this %w", board.ErrRefused, board.ErrUpgrading))
	if !Is(waits, Refused) || !waits.Upgrading || waits.Detail != "this waits until all nodes are upgraded" {
		t.Errorf("got %+v", waits)
	}
	if mistake := From(fmt.Errorf("%w: no such user", board.ErrRefused)); mistake.Upgrading {
		t.Errorf("got %+v", mistake)
	}
}

// When this fails, operators search Cassandra for a fault of the node's own disk, or the other way round.
func TestStoreBlamesTheDiskOnlyForFiles(t *testing.T) {
	for cause, want := range map[error]string{
		&fs.PathError{Op: "write", Path: "atlas.zip", Err: syscall.ENOSPC}: "cannot use its disk",
		&net.OpError{Op: "read", Err: syscall.ECONNRESET}:                  "store does not answer",
	} {
		if got := Store(fmt.Errorf("build: %w", cause)); !strings.Contains(got.Title, want) || got.Status != 503 {
			t.Errorf("%v: got %+v, want 503 and %q", cause, got, want)
		}
	}
}
