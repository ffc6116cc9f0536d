//go:build integration

package system

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/placed-board/placed/test/kit/smalldisk"
)

// Sizes of the small disk. With less than 256 MiB free, a node accepts no new placements.
const (
	smallDiskBytes = 512 << 20
	leaveBytes     = 200 << 20 // free space when the disk is nearly full
)

// TestFullDisk fills a node's disk under load, first nearly and then completely. New placements must be refused with the reason,
// recorded ones must not be lost, and the board must stay readable. The node must recover once there is space (I2, I8).
func TestFullDisk(t *testing.T) {
	disk, ok := smalldisk.Mount(t, smallDiskBytes)
	if !ok {
		t.Skip("no permission to mount a small disk: TestShortagesHeal of store/pebble has a simulated one")
	}
	t.Parallel()
	n := newNode(t, "--width", "300", "--height", "250", "--cooldown", "50ms")
	n.dir = filepath.Join(disk, "data")
	n.start()
	l := singleNodeLoad()
	l.attack = 0 // transient refusals would hide those of this test
	s := startStorm(t, n, l)
	s.awaitEveryone()
	filler := filepath.Join(disk, "filler")
	freeSpace := func() {
		if err := os.Remove(filler); err != nil {
			t.Fatal(err)
		}
	}
	for _, leave := range []int64{leaveBytes, 0} {
		fillDisk(t, filler, leave)
		s.awaitStoreRefusals()
		n.awaitNotReady("store: ")
		freeSpace()
		s.awaitEveryone()
		n.awaitReady()
	}
	fillDisk(t, filler, 0)
	s.awaitStoreRefusals()
	n.signal(syscall.SIGTERM) // even if cleanup fails, it must not hang or lose data
	t.Logf("SIGTERM on a full disk: code %d", n.awaitExit(stopTimeout))
	n.launch()
	if code := n.awaitExit(refusedTimeout); code != 1 || !n.logged("no space left") {
		t.Errorf("a start on a full disk ended with code %d:\n%s", code, n.log())
	}
	freeSpace()
	n.start()
	s.awaitEveryone()
	s.finish()
}

// fillDisk grows the file filler until only leave bytes are free.
func fillDisk(t *testing.T, filler string, leave int64) {
	t.Helper()
	var stat unix.Statfs_t
	if err := unix.Statfs(filepath.Dir(filler), &stat); err != nil {
		t.Fatal(err)
	}
	f, err := os.Create(filler)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if leave > 0 {
		if err := unix.Fallocate(int(f.Fd()), 0, 0, int64(stat.Bavail)*stat.Bsize-leave); err != nil {
			t.Fatalf("take space: %v", err)
		}
		return
	}
	for at, piece := int64(0), int64(smallDiskBytes); piece >= stat.Bsize; {
		switch err := unix.Fallocate(int(f.Fd()), 0, at, piece); {
		case err == nil:
			at += piece
		case errors.Is(err, unix.ENOSPC):
			piece /= 2
		case !errors.Is(err, unix.EINTR):
			t.Fatalf("take all space: %v", err)
		}
	}
}

// awaitStoreRefusals waits until every user gets a store refusal, or "unknown" for a commit that waits for space. It checks that acceptances
// stop and that the board stays readable.
func (s *storm) awaitStoreRefusals() {
	s.t.Helper()
	refused := func() int { return s.recorder.answerCount("store") + s.recorder.answerCount("unknown") }
	was := refused()
	eventually(s.t, waitTimeout, "placements to be refused", func() bool { return refused() >= was+len(s.users) })
	accepted := s.recorder.acceptances()
	was = refused()
	eventually(s.t, waitTimeout, "more to be refused", func() bool { return refused() >= was+len(s.users) })
	if now := s.recorder.acceptances(); now > accepted+len(s.users) { // pending placements land
		s.t.Errorf("%d placements were accepted while the store had no space", now-accepted)
	}
	if _, err := s.node.api().Board(s.t.Context()); err != nil {
		s.t.Errorf("the board of a node without space: %v", err)
	}
	for at, key := range s.recorder.newest() {
		tile, err := s.node.api().Tile(s.t.Context(), at.X, at.Y)
		if err != nil || tile.User != key.user {
			s.t.Errorf("a tile of a node without space: %+v, %v", tile, err)
		}
		break
	}
}

// awaitNotReady waits until readyz says why placements are refused.
func (n *node) awaitNotReady(words string) {
	n.t.Helper()
	eventually(n.t, waitTimeout, "readyz to mention "+words, func() bool {
		a := n.fetch(http.MethodGet, "/readyz", "")
		return a.status == http.StatusServiceUnavailable && strings.Contains(string(a.body), words)
	})
}
